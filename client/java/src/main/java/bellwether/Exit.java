package bellwether;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;

/** The end of the JVM. A shutdown hook is not told its cause, so that is read from the stacks of the threads. */
final class Exit {
    private static final int STUCK = 121; // As `bellwether run` has it.
    private static final long LONGEST_FAREWELL = 500; // Milliseconds.
    private static final String IN_SHUTDOWN = "java.lang.Shutdown.exit(";
    private static final String IN_HANDLER = "jdk.internal.misc.Signal$";

    private static volatile Boolean isBySignal; // Null until the JVM is known to end.

    private Exit() { }

    /** Reads why the JVM ends. That is done once for all hooks, because each look at the stacks stops all threads. */
    static synchronized void noteBeginning() {
        if (hasBegun()) return;
        isBySignal = platformStacks().stream()
                .anyMatch(stack -> stack.contains(IN_SHUTDOWN) && stack.contains(IN_HANDLER));
    }

    static boolean hasBegun() {
        return isBySignal != null;
    }

    /** Whether a signal ends the JVM. That includes a handler of the program that calls System.exit(). */
    static boolean isBySignal() {
        return Boolean.TRUE.equals(isBySignal);
    }

    /** Whether any other thread has called System.exit(). */
    static boolean isCalledByProgram() {
        return allStacks().stream().anyMatch(stack -> stack.contains(IN_SHUTDOWN) && !stack.contains(IN_HANDLER));
    }

    /** Ends the process at once. It does not rely on standard error, which may be what the work hangs in. */
    static void haltAsStuck(String why) {
        try {
            String line = "bellwether: " + why + "\n";
            Thread writer = new Thread(() -> new PrintStream(new FileOutputStream(FileDescriptor.err)).print(line));
            writer.start();
            writer.join(LONGEST_FAREWELL);
        } catch (InterruptedException e) {
            // It ends all the sooner.
        } finally {
            Runtime.getRuntime().halt(STUCK);
        }
    }

    private static List<String> platformStacks() {
        return Thread.getAllStackTraces().values().stream().map(Arrays::toString).toList();
    }

    private static List<String> allStacks() {
        try {
            return Runtime.version().feature() < 21 ? platformStacks() : ThreadDump.stacks();
        } catch (IOException | LinkageError e) { // No file can be written, or the module java.management is missing.
            return platformStacks();
        }
    }
}
