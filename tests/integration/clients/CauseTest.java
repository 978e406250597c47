package bellwether;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A cause is logged after a minute and when it changes, but not by a job, nor in the first 5 s of a stream. */
final class CauseTest {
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
    }

    private static void expect(List<String> wanted, List<String> logged) {
        if (!logged.equals(wanted)) throw new AssertionError("the log has " + logged + ", and not " + wanted);
    }

    private static List<String> logOf(List<String> story, boolean isJob, boolean isLock) {
        List<String> logged = new ArrayList<>();
        String[] second = {""};
        Cause cause = new Cause(isJob, isLock, 0, text -> logged.add(second[0] + " " + text));
        for (String line : story) {
            String[] words = line.split(" ");
            second[0] = words[0];
            cause.hear(new Line(Map.of("event", words[1], "reason", words[2], "text", words[2])),
                    Long.parseLong(words[0]) * 1_000_000_000);
        }
        return logged;
    }
}
