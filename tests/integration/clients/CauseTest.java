package bellwether;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A cause is logged after a minute and when it changes, but not by a job. */
final class CauseTest {
    private static final List<String> STORY = List.of("0 joined -", "1 pending no_majority", "2 pending drained",
            "59 alive -", "60 alive -", "61 alive -", "62 pending of_a_later_version", "63 pending not_leading",
            "64 pending drained", "65 granted -");

    private CauseTest() { }

    public static void main(String[] args) {
        List<String> wanted = List.of("60 waiting to lead: drained", "62 waiting to lead: of_a_later_version",
                "63 the cause of the wait has ended", "64 waiting to lead: drained",
                "65 the cause of the wait has ended");
        if (!logOf(false).equals(wanted) || !logOf(true).isEmpty()) {
            throw new AssertionError("a service has logged " + logOf(false) + ", and a job " + logOf(true));
        }
    }

    private static List<String> logOf(boolean isJob) {
        List<String> logged = new ArrayList<>();
        String[] second = {""};
        Cause cause = new Cause(isJob, 0, text -> logged.add(second[0] + " " + text));
        for (String line : STORY) {
            String[] words = line.split(" ");
            second[0] = words[0];
            cause.hear(new Line(Map.of("event", words[1], "reason", words[2], "text", words[2])),
                    Long.parseLong(words[0]) * 1_000_000_000);
        }
        return logged;
    }
}
