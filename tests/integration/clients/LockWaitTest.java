package bellwether;

import java.util.Map;

/** The end of the wait for a lock moves with what the daemon says, and the pause after a limit grows. */
final class LockWaitTest {
    private static final long MS = 1_000_000;

    private LockWaitTest() { }

    public static void main(String[] args) {
        expectEnd(0, 5000);
        expectEnd(0, 200, "pending held");
        expectEnd(0, 500, "joined -", "pending of_a_later_version", "alive -");
        expectEnd(0, 5000, "pending held", "pending not_leading");
        expectEnd(0, 200, "pending held", "pending not_leading", "pending held");
        expectEnd(0, 5000, "lost limit");
        expectEnd(0, 800, "lost limit", "joined -", "pending held");
        expectEnd(400, 1000, "lost limit", "joined -");
        expectEnd(400, 400, "pending held");
        expectEnd(3000, 3000, "pending held", "pending not_leading");
        LockWait wait = new LockWait(Options.FOR_EVER);
        Map.of(0, 200, 1000, 500, 3_600_000, 2000).forEach((waitedMs, pauseMs) ->
                expect(wait.pauseAfterLimit(wait.start + waitedMs * MS), pauseMs, "the pause after " + waitedMs));
        wait.hear(new Line(Map.of("event", "pending", "reason", "held", "text", "a holder")), wait.start);
        wait.hear(new Line(Map.of("event", "pending", "reason", "not_leading")), wait.start);
        if (!wait.failure("held", "").getMessage().endsWith(": a holder")
                || wait.failure("", "").getMessage().contains("a holder")) {
            throw new AssertionError("the text of a timeout does not agree with its reason");
        }
    }

    // A line comes every 300 ms, from the start on.
    private static void expectEnd(long timeoutMs, long endMs, String... lines) {
        LockWait wait = new LockWait(timeoutMs * MS);
        for (int i = 0; i < lines.length; i++) {
            String[] words = lines[i].split(" ");
            wait.hear(new Line(Map.of("event", words[0], "reason", words[1])), wait.start + i * 300 * MS);
        }
        expect(wait.left(wait.start), endMs, "the wait with " + String.join(", ", lines));
    }

    private static void expect(long nanos, long wantedMs, String what) {
        if (nanos != wantedMs * MS) throw new AssertionError(what + " is " + nanos / MS + " ms, not " + wantedMs);
    }
}
