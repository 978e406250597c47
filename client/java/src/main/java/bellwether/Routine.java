package bellwether;

import bellwether.internal.Platform;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** The thread behind a {@link Call}. Other threads only set flags, and wake it. */
abstract class Routine {
    /** An attempt right now would fail in the same way, and would disturb the other hosts. */
    static final class Later extends IOException {
        private static final long serialVersionUID = 1;

        Later(String message) {
            super(message);
        }
    }

    static final long RETRY_AFTER = 200_000_000; // Nanoseconds.
    private static final long RETRY_LATER = 5_000_000_000L;
    private static volatile boolean hasUsedLogger;

    final Options options;
    volatile Grace grace;
    volatile boolean isLeaving;
    volatile boolean isUnasked; // The JVM ends, and no signal has asked for that.
    volatile Connection stream;
    private volatile Thread thread;
    private volatile Throwable fault;
    private String logged = "";

    Routine(Options options, Grace grace) {
        this.options = options;
        this.grace = grace;
    }

    /** Returns or throws when the call has ended. */
    abstract void run();

    /** Interrupts all work, however run() has ended. It needs no memory. */
    void stopWork() { }

    /** Leaves nothing behind, however run() has ended. It may be called again. */
    void cleanUp() { }

    /** Whether this thread must not wait for the end of the call. */
    abstract boolean isOwnThread();

    /** Whether all that keeps the call from ending has called System.exit(). */
    abstract boolean waitsOnlyForExit();

    /** Whether a failure is sure to reach the caller. Otherwise it is logged. */
    boolean isAwaited() {
        return false;
    }

    final void start(Consumer<Throwable> atEnd) {
        thread = new Thread(() -> {
            Throwable failure = null;
            try {
                run();
            } catch (RuntimeException | Error e) {
                failure = e;
            } finally {
                atEnd.accept(failure);
            }
        }, "bellwether " + options.name);
        thread.setDaemon(false);
        thread.start();
    }

    final void leave() {
        isLeaving = true;
        wake();
    }

    final void leaveAtExit() {
        boolean isBySignal = Exit.isBySignal();
        if (!isBySignal) grace = Grace.NONE;
        isUnasked = !isBySignal && !isLeaving;
        leave();
    }

    /** Another thread of the library has failed, as on a full heap. Without it, the call might lead and not work. */
    final void abort(Throwable cause) {
        fault = cause; // The next look sees it, as no wait is longer than 200 ms.
    }

    final void throwIfAborted() {
        if (fault instanceof Error error) throw error;
        if (fault != null) throw new BellwetherException("failed", "the library has failed with " + fault, fault);
    }

    final void wake() {
        Connection open = stream;
        if (open != null) open.wake();
        LockSupport.unpark(thread);
    }

    final boolean isCurrentThread() {
        return Thread.currentThread() == thread;
    }

    /** Logs why an attempt has failed, if that is new. Returns the nanoseconds to wait before the next. */
    long pauseAfter(IOException obstacle) {
        if (!isLeaving && !logged.equals(obstacle.getMessage())) {
            logged = obstacle.getMessage();
            log(Level.WARNING, "waiting: " + logged, null);
        }
        return obstacle instanceof Later ? RETRY_LATER : RETRY_AFTER;
    }

    final void log(Level level, String text, Throwable cause) {
        try {
            String line = options.name + ": " + text;
            // The JDK's own logger is closed by a shutdown hook.
            if (!passToLogger(level, line, cause) || Exit.hasBegun()) {
                System.err.println("bellwether: " + line + (cause == null ? "" : ": " + cause));
            }
        } catch (RuntimeException | Error e) {
            // A logger that fails, as it may when memory is short, must not keep a leadership from ending.
        }
    }

    // For its first line, the JDK's logger loads the time zones. If no descriptor is free then, the logger and the time
    // zones stay broken for the whole program.
    private static boolean passToLogger(Level level, String line, Throwable cause) {
        if (!hasUsedLogger && Platform.lacksDescriptor()) return false;
        try {
            System.getLogger("bellwether").log(level, line, cause);
            hasUsedLogger = true;
            return true;
        } catch (RuntimeException | Error e) {
            return false;
        }
    }
}
