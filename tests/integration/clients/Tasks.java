// Work whose steps take $SECONDS, for tests/integration/java_test.py. The arguments name the kinds of work.
import bellwether.Call;
import bellwether.Election;
import bellwether.Leadership;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

public class Tasks {
    private static final Duration STEP = Duration.ofSeconds(Long.parseLong(System.getenv("SECONDS")));

    public static void main(String[] args) {
        List<String> kinds = List.of(args);
        CountDownLatch saidAll = new CountDownLatch(kinds.contains("once") ? 1 : 0);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> await(saidAll)));
        if (kinds.contains("lead")) {
            Call call = patient("tasks").lead(Tasks::serve);
            Runtime.getRuntime().addShutdownHook(new Thread(call::close)); // As a framework does.
        }
        if (kinds.contains("shards")) patient("orders").leadShards(1, Tasks::serve);
        try {
            if (kinds.contains("once")) {
                System.out.println("ran " + Election.named("report").once(Duration.ofDays(1), job -> {
                    step("report");
                    System.out.println("may act " + job.mayAct());
                }));
            }
        } catch (RuntimeException e) {
            System.out.println(e);
        } finally {
            saidAll.countDown();
        }
    }

    private static Election patient(String name) {
        boolean isHasty = System.getenv("HASTY") != null;
        return Election.named(name).grace(isHasty ? Duration.ofSeconds(1) : STEP.plusSeconds(30));
    }

    private static void serve(Leadership lead) throws InterruptedException {
        while (lead.mayAct()) step(lead.shards() == 0 ? "tasks" : "orders");
    }

    private static void step(String name) throws InterruptedException {
        System.out.println("begun " + name);
        Thread.sleep(STEP.toMillis());
        System.out.println("finished " + name);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
