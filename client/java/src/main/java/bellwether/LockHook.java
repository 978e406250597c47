package bellwether;

import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The one shutdown hook of all calls of locks. After a signal, the program's own hooks may still finish their tasks,
 * and those tasks need their locks. So the calls go on, and this hook only keeps the JVM from halting under a holder.
 * A lock with a grace of its own, and each lock after System.exit(), ends like any other call.
 */
final class LockHook {
    private static final long LONGEST_WAIT = Grace.OF_JOB.nanos();
    private static final long LOOK_EVERY = 50; // Milliseconds.

    private static final Map<Lock<?>, Call> CALLS = new HashMap<>();
    private static Thread hook; // The JVM has it only while there are calls, so that the library can be unloaded.
    private static boolean isTimeUp;

    private LockHook() { }

    static synchronized void add(Lock<?> lock, Call call) {
        try {
            if (CALLS.isEmpty()) {
                hook = new Thread(LockHook::run, "bellwether exit");
                Runtime.getRuntime().addShutdownHook(hook);
            }
        } catch (IllegalStateException e) {
            Exit.noteBeginning();
        }
        CALLS.put(lock, call);
        if (Exit.hasBegun() && !mayGoOn(lock)) lock.leave();
    }

    /** May be called again for the same lock. */
    static synchronized void remove(Lock<?> lock) {
        if (CALLS.remove(lock) == null) return;
        lock.passOnTo(CALLS.keySet());
        try {
            if (CALLS.isEmpty()) Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM ends, and the hook finds nothing to wait for.
        }
    }

    private static void run() {
        Exit.noteBeginning();
        try {
            List<Call> ending = endCalls();
            if (Exit.isBySignal() && !awaitLastRelease()) ending = endAllCalls();
            long endedAt = System.nanoTime();
            for (Call call : ending) call.awaitAtExit(endedAt);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    // Returns false if the time is up first.
    private static boolean awaitLastRelease() throws InterruptedException {
        for (long start = System.nanoTime(); isAnyLockInUse(); Thread.sleep(LOOK_EVERY)) {
            if (System.nanoTime() - start >= LONGEST_WAIT) return false;
        }
        return true;
    }

    private static boolean mayGoOn(Lock<?> lock) {
        return Exit.isBySignal() && !lock.hasOwnGrace() && !isTimeUp;
    }

    private static synchronized boolean isAnyLockInUse() {
        return CALLS.keySet().stream().anyMatch(Lock::isInUse);
    }

    // Tells the calls that may not go on to end, and returns them.
    private static synchronized List<Call> endCalls() {
        List<Lock<?>> locks = CALLS.keySet().stream().filter(lock -> !mayGoOn(lock)).toList();
        locks.forEach(Lock::leaveAtExit);
        return locks.stream().map(CALLS::get).toList();
    }

    private static synchronized List<Call> endAllCalls() {
        isTimeUp = true;
        for (Lock<?> lock : CALLS.keySet()) {
            if (lock.hasOwnGrace() || !lock.holds()) continue;
            lock.log(Level.WARNING, "the lock is still in use " + Options.text(LONGEST_WAIT)
                    + " after the signal to end, so its work is interrupted", null);
        }
        return endCalls();
    }
}
