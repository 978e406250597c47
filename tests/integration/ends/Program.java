// The program for Java. __init__.py describes it.
import bellwether.BellwetherException;
import bellwether.Election;
import bellwether.Leadership;
import java.io.File;
import java.io.FileWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

public class Program {
    private static final Map<String, String> ENV = System.getenv();

    public static void main(String[] args) throws InterruptedException {
        Election election = Election.named(ENV.get("ELECTION")).forks(ENV.containsKey("FORKS"));
        if (ENV.containsKey("RELEASE_ON_ERROR")) election = election.releaseOnError(true);
        if (ENV.containsKey("STUCK_AFTER")) {
            election = election.stuckAfter(Duration.ofSeconds(Long.parseLong(ENV.get("STUCK_AFTER"))));
        }
        int shards = Integer.parseInt(ENV.get("SHARDS"));
        while (true) {
            try {
                (shards > 0 ? election.leadShards(shards, Program::work) : election.lead(Program::work)).await();
                if (shards > 0 || number("STEPS") == 0) return;
            } catch (BellwetherException e) {
                if (!ENV.containsKey("CATCHES")) throw e;
                Thread.sleep(500);
            }
        }
    }

    private static void work(Leadership lead) throws IOException {
        if (has("hangs")) {
            step(lead);
            new Semaphore(0).acquireUninterruptibly();
        }
        take(number("START_TAKES"));
        for (int steps = 0; lead.mayAct(); LockSupport.parkNanos(250_000_000)) {
            if (has("fails")) throw new IOException("the work has failed");
            if (has("exits")) System.exit(143);
            step(lead);
            if (++steps == number("STEPS")) return;
        }
        take(number("STOP_TAKES"));
        if (has("fails-at-stop")) throw new IOException("the stop has failed");
    }

    private static boolean has(String fault) {
        String file = ENV.get("HOST") + "." + fault;
        return new File(file).exists() || new File(file + "-once").delete();
    }

    private static int number(String variable) {
        return Integer.parseInt(ENV.getOrDefault(variable, "0"));
    }

    /** Sleeps through an interrupt, too. */
    private static void take(int seconds) {
        if (seconds > 0) new CompletableFuture<>().completeOnTimeout(null, seconds, TimeUnit.SECONDS).join();
    }

    private static void step(Leadership lead) throws IOException {
        try (FileWriter journal = new FileWriter("journal", true)) {
            journal.write(System.currentTimeMillis() + " " + ENV.get("HOST") + " " + lead.shard() + " " + lead.token()
                    + " " + ProcessHandle.current().pid() + "\n");
        }
    }
}
