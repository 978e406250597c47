package bellwether;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The one thread that tidies up after calls which have ended on a full heap. It starts with the first call, because a
 * full heap has no room for a new thread. It ends after the last one, so that the library can be unloaded.
 */
final class Tidier {
    private static final long TIDY_EVERY = 1000; // Milliseconds. Each attempt may cost a full garbage collection.

    private static final Set<Call> CALLS = new HashSet<>();
    private static boolean isRunning;

    private Tidier() { }

    static synchronized void add(Call call) {
        if (!isRunning) {
            Thread thread = new Thread(null, Tidier::run, "bellwether tidier", 0, false);
            thread.setDaemon(true);
            thread.start();
            isRunning = true;
        }
        CALLS.add(call);
    }

    static synchronized void remove(Call call) {
        CALLS.remove(call);
    }

    private static void run() {
        while (isNeeded()) {
            try {
                Thread.sleep(TIDY_EVERY);
                for (Call call : calls()) tidy(call);
            } catch (OutOfMemoryError | InterruptedException e) {
                // The calls of other threads still need this one.
            }
        }
    }

    private static void tidy(Call call) {
        try {
            call.tidyIfEnded();
        } catch (RuntimeException | Error e) {
            remove(call); // More memory would not help, and the other calls need this thread.
        }
    }

    private static synchronized boolean isNeeded() {
        isRunning = !CALLS.isEmpty();
        return isRunning;
    }

    private static synchronized List<Call> calls() {
        return new ArrayList<>(CALLS);
    }
}
