package bellwether;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A cause is logged after a minute and when it changes, but not by a job, nor in the first 5 s of a stream. Its word is
 * that of the present cause, but "held" lasts for a second after the lock is free.
 */
final class CauseTest {
    private static final long SECOND = 1_000_000_000;
    private static final List<String> STORY = List.of("0 joined -", "1 pending no_majority", "2 pending drained",
            "59 alive -", "60 alive -", "61 alive -", "62 pending of_a_later_version", "63 pending not_leading",
            "64 pending drained", "65 granted -");
    private static final List<String> RESTART = List.of("100 joined -", "100 pending no_majority",
            "104 pending drained", "105 alive -");

    private CauseTest() { }

    public static void main(String[] args) {
        List<String> wanted = List.of("60 waiting to lead: drained", "62 waiting to lead: of_a_later_version",
                "63 the cause of the wait has ended", "64 waiting to lead: drained",
                "65 the cause of the wait has ended");
        expect(wanted, logOf(STORY, false, false));
        expect(List.of(), logOf(STORY, true, false));
        expect(List.of("105 waiting to lead: drained"), logOf(RESTART, false, false));
        expect(List.of("105 waiting for the lock: drained"), logOf(RESTART, false, true));
        expect(List.of("", "no_majority", "drained", "drained", "drained", "drained", "of_a_later_version", "",
                "drained", ""), reasonsOf(STORY, 0));
        expect(List.of("held", "limit", "paused", ""),
                reasonsOf(List.of("0 pending held", "1 lost limit", "2 lost paused", "3 lost silent"), 0));
        expect(List.of("no_daemon"), reasonsOf(List.of("0 pending held"), 4));
        String held = "pending held";
        String free = "pending not_leading";
        expectReason("held", 1099, held, free);
        expectReason("", 1100, held, free);
        expectReason("held", 1099, held, "granted -");
        expectReason("", 1100, held, free, free, "granted -");
        expectReason("held", 2000, held, free, held);
        expectReason("drained", 2000, held, free, "pending drained");
        expectReason("", 300, held, free, "pending drained", free);
        expectReason("limit", 300, held, free, "lost limit");
        expectReason("", 300, held, free, "lost unknown");
    }

    // A line comes every 100 ms, from 0 on.
    private static void expectReason(String wanted, long atMs, String... lines) {
        Cause cause = new Cause(false, true, 0, text -> { });
        for (int i = 0; i < lines.length; i++) {
            String[] words = lines[i].split(" ");
            cause.hear(new Line(Map.of("event", words[0], "reason", words[1])), i * SECOND / 10);
        }
        expect(List.of(wanted), List.of(cause.reason(atMs * SECOND / 1000)));
    }

    private static void expect(List<String> wanted, List<String> logged) {
        if (!logged.equals(wanted)) throw new AssertionError("the story gives " + logged + ", and not " + wanted);
    }

    private static List<String> logOf(List<String> story, boolean isJob, boolean isLock) {
        List<String> logged = new ArrayList<>();
        String[] second = {""};
        Cause cause = new Cause(isJob, isLock, 0, text -> logged.add(second[0] + " " + text));
        for (String line : story) {
            second[0] = line.split(" ")[0];
            tell(cause, line);
        }
        return logged;
    }

    private static List<String> reasonsOf(List<String> story, long secondsLater) {
        Cause cause = new Cause(false, true, 0, text -> { });
        return story.stream().map(line -> cause.reason(tell(cause, line) + secondsLater * SECOND)).toList();
    }

    // Returns the time of the line.
    private static long tell(Cause cause, String line) {
        String[] words = line.split(" ");
        long now = Long.parseLong(words[0]) * SECOND;
        cause.hear(new Line(Map.of("event", words[1], "reason", words[2], "text", words[2])), now);
        return now;
    }
}
