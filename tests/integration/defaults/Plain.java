// The program for Java. __init__.py describes it.
import bellwether.Election;
import bellwether.Leadership;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

public class Plain {
    private static final String HOST = System.getenv("HOST");
    private static final String NAME = System.getenv("ELECTION");

    public static void main(String[] args) throws InterruptedException {
        Election election = Election.named(NAME);
        switch (System.getenv("SHAPE")) {
            case "service" -> election.lead(Plain::steps).await();
            case "shard" -> election.leadShards(3, Plain::shard).await();
            case "job" -> election.once(Duration.ofDays(1), Plain::untilDone);
            case "lock" -> election.lock(Plain::untilDone);
            case "beside" -> election.lead(lead -> submit(() -> steps(lead)).get()).await();
            case "inner" -> election.lead(Plain::inner).await();
            case "flush" -> election.lead(Plain::flush).await();
            default -> throw new IllegalArgumentException("no such shape");
        }
    }

    private static void note(String event) {
        System.out.print(System.currentTimeMillis() + " " + HOST + " " + event + "\n");
    }

    private static void step() throws IOException, InterruptedException {
        note("begins");
        try {
            Thread.sleep(400);
            if (new File("blocks").delete()) new ProcessBuilder("sleep", System.getenv("BLOCKS")).start().waitFor();
            while (new File("slow").exists()) Thread.sleep(100);
        } catch (InterruptedException e) {
            note("cut");
            throw e;
        }
        note("ends");
    }

    private static Void steps(Leadership lead) throws IOException, InterruptedException {
        while (lead.mayAct()) step();
        return null;
    }

    private static void shard(Leadership lead) throws IOException, InterruptedException {
        new File(HOST + "." + lead.shard()).createNewFile();
        while (lead.mayAct() && !new File("chosen." + lead.shard()).exists()) Thread.sleep(200);
        steps(lead);
    }

    private static boolean untilDone(Leadership held) throws IOException, InterruptedException {
        while (held.mayAct()) {
            step();
            if (new File("done").exists()) return new File(HOST + ".whole").createNewFile();
        }
        return false;
    }

    private static <T> Future<T> submit(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    private static void inner(Leadership lead) throws Exception {
        Election lock = Election.named(NAME + "_lock").timeout(Duration.ofSeconds(3));
        Future<Boolean> lastWrite = submit(() -> {
            lead.ended().toCompletableFuture().join();
            return lock.lock(held -> new File("locked").createNewFile());
        });
        steps(lead);
        lastWrite.get();
    }

    private static void flush(Leadership lead) throws IOException {
        try {
            steps(lead);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // The last batch is written nonetheless.
        }
        throw new IOException("disk full");
    }
}
