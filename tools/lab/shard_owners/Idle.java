// Owns 240 shards that do nothing, and prints what that costs the JVM. tools/idle_java.sh runs it.
import bellwether.Election;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

public class Idle {
    private static final int SHARDS = 240;

    public static void main(String[] args) throws InterruptedException {
        long millis = 1000 * Long.parseLong(args[0]);
        AtomicInteger grants = new AtomicInteger();
        var call = Election.named("idle").leadShardsAsync(SHARDS, lead -> {
            grants.incrementAndGet();
            return lead.ended();
        });
        while (grants.get() < SHARDS) Thread.sleep(100);
        Thread.sleep(millis); // The compiler of the JVM settles.
        int grantsBefore = grants.get();
        Duration before = processorTime();
        Thread.sleep(millis);
        System.out.printf("%d shards: %.2f %% of a core, %d threads, %d shards granted again%n", SHARDS,
                100.0 * processorTime().minus(before).toMillis() / millis,
                ManagementFactory.getThreadMXBean().getThreadCount(), grants.get() - grantsBefore);
        call.close();
    }

    private static Duration processorTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }
}
