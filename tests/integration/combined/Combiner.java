// The program for Java. __init__.py describes it.
import bellwether.BellwetherException;
import bellwether.Call;
import bellwether.Election;
import bellwether.Leadership;
import bellwether.Work;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

public class Combiner {
    private static final String HOST = System.getenv("HOST");
    private static final String NAME = System.getenv("ELECTION");
    private static final Election OUTER = outermost(NAME);
    // The timeout is short, because a hand-over waits it out. A lock inside other work gets no grace.
    private static final Election INNER = Election.named(NAME + "_lock").timeout(Duration.ofMillis(1500));

    public static void main(String[] args) throws InterruptedException {
        switch (System.getenv("SHAPE")) {
            case "service" -> OUTER.lead(Combiner::steps).await();
            case "shard" -> OUTER.leadShards(1, Combiner::steps).await();
            case "job" -> job();
            case "late" -> OUTER.lead(Combiner::late).await();
            case "nested" -> nested();
            case "loop" -> loop();
            case "siblings" -> siblings();
            default -> throw new IllegalArgumentException("no such shape");
        }
    }

    private static Election outermost(String name) {
        return Election.named(name).grace(Duration.ofSeconds(20));
    }

    private static void note(String event) {
        System.out.print(System.currentTimeMillis() + " " + HOST + " " + event + "\n");
    }

    private static void step(Leadership lead) throws InterruptedException {
        if (!lead.mayAct()) return;
        note("begins");
        try {
            Thread.sleep(1000);
            while (!new File("finish").exists()) Thread.sleep(200);
        } catch (InterruptedException e) {
            note("cut");
            throw e;
        }
        note("ends");
    }

    /** Returns false after a timeout. */
    private static boolean ask(Election lock, Work work) {
        try {
            return lock.lock(held -> {
                if (held.mayAct()) work.run(held);
                return true;
            });
        } catch (BellwetherException e) {
            if (!e.code().equals("timeout")) throw e;
            return false;
        }
    }

    /** The same, but it also catches an interruption, at the call of the lock itself. */
    private static boolean hold(Election lock, Work work) {
        try {
            return ask(lock, work);
        } catch (BellwetherException e) {
            if (!e.code().equals("interrupted")) throw e;
            return true;
        }
    }

    private static void insist(Leadership job) {
        while (job.mayAct()) {
            if (ask(INNER, Combiner::step)) return;
        }
    }

    private static void lockedStep(Leadership lead) {
        while (lead.mayAct()) {
            if (hold(INNER, held -> step(lead))) return;
        }
    }

    private static void steps(Leadership lead) {
        while (lead.mayAct()) lockedStep(lead);
    }

    private static void late(Leadership lead) throws InterruptedException {
        while (lead.mayAct()) {
            step(lead);
            hold(INNER, held -> step(lead));
        }
    }

    private static void failing(Leadership lead) throws IOException, InterruptedException {
        while (lead.mayAct()) {
            if (new File(HOST + ".fails").exists()) throw new IOException("the sibling has failed");
            Thread.sleep(200);
        }
    }

    private static void job() throws InterruptedException {
        Instant planned = Instant.ofEpochSecond(Long.parseLong(System.getenv("PLANNED")));
        serve(() -> {
            if (!OUTER.once(Duration.ofDays(1), planned, Combiner::insist)) {
                hold(outermost(NAME + "_lock"), Combiner::step);
            }
        });
    }

    private static void nested() throws InterruptedException {
        serve(() -> hold(OUTER, Combiner::lockedStep));
    }

    /** Runs one task, and then waits for the end of the JVM, as a scheduler or a server would. */
    private static void serve(Runnable task) throws InterruptedException {
        try {
            task.run();
        } catch (BellwetherException e) {
            e.printStackTrace();
        }
        Thread.interrupted(); // The interrupt was meant for the task.
        Thread.sleep(Long.MAX_VALUE);
    }

    private static void loop() {
        try {
            while (true) hold(OUTER, Combiner::step);
        } catch (BellwetherException e) {
            if (!e.code().equals("cancelled")) throw e; // The JVM ends.
        }
    }

    private static void siblings() throws InterruptedException {
        Call service = OUTER.lead(Combiner::steps);
        try (service) {
            outermost(NAME + "_sibling").lead(Combiner::failing).await();
        }
    }
}
