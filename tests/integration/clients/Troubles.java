// Work that fills the heap or ends the JVM, for tests/integration/java_test.py. The arguments are a kind of work and
// a trouble. A line of input frees the heap.
import bellwether.Call;
import bellwether.Election;
import bellwether.Work;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

public class Troubles {
    private static volatile Object[] hoard;
    private static volatile boolean isKeptFull;
    private static volatile boolean isFreed;

    public static void main(String[] args) throws Exception {
        hoard = new Object[] {new byte[3 << 20]}; // A collection takes less time than for as many small objects.
        Election election = Election.named(args[0] + "-" + args[1]);
        Work work = lead -> {
            System.out.println("leads");
            cause(args[1]);
        };
        try {
            switch (args[0]) {
                case "lead" -> election.lead(work).await();
                case "shards" -> election.leadShards(1, work).await();
                case "once" -> election.once(Duration.ofDays(1), work);
                default -> serve(election, work);
            }
        } catch (Throwable error) {
            // If main ends on a full heap, the launcher cannot stop the JVM, and exits under its running threads, which
            // at times abort. So either the shutdown hooks run on the full heap, or main ends with room on it.
            if (isKeptFull) System.exit(1);
            hoard = null;
            throw error;
        }
    }

    private static void serve(Election election, Work work) throws Exception {
        Call call = election.lead(work);
        call.completion().whenComplete((result, error) -> {
            System.out.println("ended with " + error);
            election.lead(lead -> System.out.println("leads again"));
        });
        System.in.read();
        isFreed = true;
        System.in.read();
    }

    private static void cause(String trouble) throws Exception {
        switch (trouble) {
            case "full" -> fillHeap();
            case "beside" -> {
                Thread filler = new Thread(Troubles::keepHeapFull);
                filler.setDaemon(true);
                filler.start();
                Thread.sleep(Long.MAX_VALUE);
            }
            case "exit" -> exitInVirtualThread();
            default -> {
                try {
                    Thread.sleep(Long.MAX_VALUE);
                } finally {
                    exitInVirtualThread();
                }
            }
        }
    }

    private static void fillHeap() {
        while (true) hoard = new Object[] {hoard};
    }

    // Otherwise the library may get by with the garbage that others leave.
    private static void keepHeapFull() {
        isKeptFull = true;
        while (!isFreed) {
            try {
                hoard = new Object[] {hoard};
            } catch (OutOfMemoryError e) {
                // It takes each byte that becomes free.
            }
        }
        hoard = null;
    }

    private static void exitInVirtualThread() throws Exception {
        var threads = (ExecutorService) Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
        var exit = CompletableFuture.runAsync(() -> System.exit(3), threads);
        exit.join(); // It ignores interrupts, as does the close() of an executor.
    }
}
