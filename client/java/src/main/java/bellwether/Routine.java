package bellwether;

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

    final Options options;
    volatile boolean isLeaving;
    volatile Connection stream;
    private volatile Thread thread;
    private String logged = "";

    Routine(Options options) {
        this.options = options;
    }

    /** Returns or throws when the call has ended. */
    abstract void run();

    /** Leaves nothing behind, however run() has ended. */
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
                try {
                    run();
                } finally {
                    cleanUp();
                }
            } catch (RuntimeException | Error e) {
                failure = e;
                if (!isAwaited()) log(Level.ERROR, "the call has ended: " + e.getMessage(), null);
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

    final void wake() {
        Connection open = stream;
        if (open != null) open.wake();
        LockSupport.unpark(thread);
    }

    final boolean isCurrentThread() {
        return Thread.currentThread() == thread;
    }

    /** Logs why an attempt has failed, if that is new. Returns the nanoseconds to wait before the next. */
    final long pauseAfter(IOException obstacle) {
        if (!isLeaving && !logged.equals(obstacle.getMessage())) {
            logged = obstacle.getMessage();
            log(Level.WARNING, "waiting: " + logged, null);
        }
        return obstacle instanceof Later ? RETRY_LATER : RETRY_AFTER;
    }

    final void log(Level level, String text, Throwable cause) {
        try {
            System.getLogger("bellwether").log(level, options.name + ": " + text, cause);
        } catch (RuntimeException | Error e) {
            // A logger that fails, as it may when memory is short, must not keep a leadership from ending.
        }
    }
}
