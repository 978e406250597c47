// The program for Java. __init__.py describes it.
import bellwether.BellwetherException;
import bellwether.Election;
import bellwether.Work;
import java.time.Duration;
import java.util.Map;

public class Waiter {
    private static final Map<String, String> ENV = System.getenv();

    public static void main(String[] args) throws InterruptedException {
        while (ENV.get("KIND").equals("server")) {
            new Thread(Waiter::ask).start();
            Thread.sleep(200);
        }
        boolean hasTimedOut = ask();
        while (hasTimedOut && ENV.containsKey("LOOP")) hasTimedOut = ask();
    }

    /** Returns whether the call has timed out. */
    private static boolean ask() {
        Election election = Election.named(ENV.get("ELECTION"));
        if (ENV.containsKey("TIMEOUT")) {
            election = election.timeout(Duration.ofMillis((long) (1000 * Double.parseDouble(ENV.get("TIMEOUT")))));
        }
        Work work = lead -> System.out.println("begins");
        try {
            switch (ENV.get("KIND")) {
                case "job" -> election.once(Duration.ofDays(1), work);
                case "set" -> election.leadShards(1, work).await();
                default -> election.lead(work).await();
            }
        } catch (BellwetherException e) {
            if (!e.code().equals("timeout")) throw e;
            System.out.println("timeout: " + e.getMessage());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }
}
