// A job and two locks that work until their input ends, for tests/integration/go_java_stalls_test.py. The lock "watch"
// obeys only its interrupt. Each step prints the time before it has asked. The argument is stuckAfter in seconds.
import bellwether.BellwetherException;
import bellwether.Election;
import bellwether.Leadership;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

public class Steps {
    private static volatile boolean isEnough;

    public static void main(String[] args) throws IOException {
        Duration stuckAfter = Duration.ofSeconds(Long.parseLong(args[0]));
        for (String name : List.of("job", "lock", "watch")) new Thread(() -> work(name, stuckAfter)).start();
        System.in.readAllBytes();
        isEnough = true;
    }

    private static void work(String name, Duration stuckAfter) {
        Election election = stuckAfter.isZero() ? Election.named(name) : Election.named(name).stuckAfter(stuckAfter);
        try {
            if (name.equals("job")) {
                election.once(Duration.ofDays(1), job -> steps(name, job));
            } else {
                election.lock(lock -> steps(name, lock));
            }
            System.out.println(name + " succeeded");
        } catch (BellwetherException e) {
            System.out.println(name + " " + e.code() + ": " + e.getMessage());
        }
    }

    private static Void steps(String name, Leadership lead) throws InterruptedException {
        for (; !isEnough; Thread.sleep(20)) {
            long asked = System.currentTimeMillis();
            if (!name.equals("watch") && !lead.mayAct()) break;
            System.out.println(name + " step " + asked);
        }
        return null;
    }
}
