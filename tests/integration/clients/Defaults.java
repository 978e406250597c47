// Services and shards that name no grace, for tests/integration/java_test.py. Each line has the time of day.
import bellwether.Election;
import bellwether.Leadership;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

public class Defaults {
    private static final long SECONDS = 3; // Of the last task, and of a clean-up.

    public static void main(String[] args) {
        Election.named("task").lead(lead -> awaitTask("task", lead));
        Election.named("tasks").leadShards(1, lead -> awaitTask("tasks-0", lead));
        Election.named("idle").lead(lead -> idle("idle", lead));
        Election.named("watched").stuckAfter(Duration.ofSeconds(7)).exitWhenStuck(true).lead(lead -> {
            new Thread(() -> showLife(lead)).start();
            idle("watched", lead);
        });
    }

    // An interrupt would end the wait for the latch, and leave the task running.
    private static void awaitTask(String name, Leadership lead) throws InterruptedException {
        note(name, "begins");
        CountDownLatch done = new CountDownLatch(1);
        lead.ended().thenRun(() -> CompletableFuture.delayedExecutor(SECONDS, TimeUnit.SECONDS).execute(() -> {
            note(name, "ends");
            done.countDown();
        }));
        done.await();
    }

    // Only an interrupt ends this work, and it then cleans up.
    private static void idle(String name, Leadership lead) throws InterruptedException {
        note(name, "begins");
        lead.ended().thenRun(() -> note(name, "asked"));
        try {
            new CountDownLatch(1).await();
        } finally {
            note(name, "interrupted");
            TimeUnit.SECONDS.sleep(SECONDS);
            note(name, "ends");
        }
    }

    private static void showLife(Leadership lead) {
        while (lead.mayAct()) new CompletableFuture<>().completeOnTimeout(null, 100, TimeUnit.MILLISECONDS).join();
    }

    private static void note(String name, String event) {
        System.out.println(name + " " + event + " " + System.currentTimeMillis());
    }
}
