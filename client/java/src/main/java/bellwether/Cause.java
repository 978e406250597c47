package bellwether;

import java.util.Set;
import java.util.function.Consumer;

/** Why a process does not lead yet. It follows the lines of one stream, which has one every second. */
final class Cause {
    static final String NO_DAEMON = "no_daemon";

    private static final long QUIET = 60_000_000_000L; // Nanoseconds. Most causes pass sooner, as at a mesh's start.
    private static final long QUIET_AFTER_JOIN = 5_000_000_000L; // A new daemon has not heard its peers yet.
    private static final long LONGEST_GAP = 1_000_000_000; // Between two holders, a busy lock still counts as held.
    private static final Set<String> ORDINARY = Set.of("not_leading", "held");
    private static final Set<String> TELLING_REFUSALS = Set.of("limit", "paused"); // Others only end a session.

    private final boolean isJob;
    private final String goal;
    private final Consumer<String> log;
    private long quietUntil;
    private String text = "the daemon does not answer";
    private String reason = NO_DAEMON;
    private Long freeSince; // Null unless the reason is "held", and the daemon has said that the lock is free.
    private long heardAt;
    private String logged = "";

    Cause(boolean isJob, boolean isLock, long waitsSince, Consumer<String> log) {
        this.isJob = isJob;
        this.goal = isLock ? "for the lock" : "to lead";
        this.log = log;
        this.quietUntil = waitsSince + QUIET;
    }

    /** Empty if the daemon names nothing that is wrong. */
    String text() {
        return text;
    }

    /** The present cause as a word for programs. Unlike the text, the word also names the holder of a lock. */
    String reason(long now) {
        if (now - heardAt > Connection.SILENCE) return NO_DAEMON; // A daemon that hangs ends no cause.
        return freeSince != null && now - freeSince >= LONGEST_GAP ? "" : reason;
    }

    private void name(String word) {
        reason = word;
        freeSince = null;
    }

    private void endCause(long now) {
        if (!reason.equals("held")) {
            name("");
        } else if (freeSince == null) {
            freeSince = now;
        }
    }

    void hear(Line line, long now) {
        String event = line.text("event");
        String word = line.text("reason");
        heardAt = now;
        switch (word.equals("not_leading") && event.equals("pending") ? word : event) {
            case "joined" -> name("");
            case "not_leading", "granted" -> endCause(now);
            case "pending" -> name(word);
            case "lost" -> name(TELLING_REFUSALS.contains(word) ? word : "");
            default -> { }
        }
        boolean namesCause = isJob || line.is("circle") || !ORDINARY.contains(word);
        if (event.equals("pending")) text = namesCause ? line.text("text") : "";
        if (event.equals("joined") || event.equals("granted")) text = "";
        if (event.equals("joined")) quietUntil = now + Math.max(quietUntil - now, QUIET_AFTER_JOIN);
        if (line.is("circle")) quietUntil = now;
        // A job is silent until it gives up, because cron mails each line.
        if (event.equals("lost") || text.equals(logged) || isJob || now - quietUntil < 0) return;
        logged = text;
        log.accept(text.isEmpty() ? "the cause of the wait has ended" : "waiting " + goal + ": " + text);
    }
}
