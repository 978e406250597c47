package bellwether;

import java.math.BigDecimal;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Executor;

/** The settings of an {@link Election}. Only its own methods change them, on a fresh copy. Times are nanoseconds. */
final class Options {
    static final long FOR_EVER = Long.MAX_VALUE;

    final String name;
    Path runDir;
    String metadata = "";
    Integer priority;
    boolean forks;
    long timeout; // 0: that of the call.
    long stuckAfter = FOR_EVER;
    boolean exitWhenStuck;
    boolean releaseOnError;
    Grace grace; // Null: that of the call.
    Executor executor;

    Options(String name) {
        this.name = name;
    }

    Options copy() {
        Options copy = new Options(name);
        copy.runDir = runDir;
        copy.metadata = metadata;
        copy.priority = priority;
        copy.forks = forks;
        copy.timeout = timeout;
        copy.stuckAfter = stuckAfter;
        copy.exitWhenStuck = exitWhenStuck;
        copy.releaseOnError = releaseOnError;
        copy.grace = grace;
        copy.executor = executor;
        return copy;
    }

    String path(String route) {
        return route + URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    String query() {
        return (forks ? "forks=1" : "forks=0") + (priority == null ? "" : "&priority=" + priority);
    }

    /** The parameters with which a service or a set says what it reports of each run. */
    String promises() {
        return "&reports_end=1" + (stuckAfter == FOR_EVER ? "" : "&reports_start=1");
    }

    /** Tells the daemon that a blocked process keeps its job or lock for as long as work that hangs. */
    String stuckAfterHeader() {
        return "Stuck-After-Ms: " + (stuckAfter == FOR_EVER ? "never" : (stuckAfter - 1) / 1_000_000 + 1) + "\r\n";
    }

    static String seconds(long nanos) {
        return BigDecimal.valueOf(nanos, 9).stripTrailingZeros().toPlainString();
    }

    static String text(long nanos) {
        return seconds(nanos) + " s";
    }

    static String roughly(long nanos) {
        return String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }
}
