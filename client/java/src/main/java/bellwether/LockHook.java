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
    private static final long NEXT_CALL = 200_000_000; // Nanoseconds in which a thread comes to its next task.
    private static final long WARN_AFTER = 5_000_000_000L; // Docker kills after 10 s, before this hook gives up.

    private static final Map<Lock<?>, Call> CALLS = new HashMap<>();
    private static final Map<String, Long> FREE_AT = new HashMap<>(); // Of the locks that this process has just held.
    private static Thread hook; // The JVM has it only while there are calls, so that the library can be unloaded.
    private static long releasedAt = System.nanoTime() - LockWait.LEAST_WAIT; // When a holder's call has last ended.
    private static Lock<?> lateCall; // The last one after the signal that follows a release, as in a loop.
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
        boolean followsRelease = System.nanoTime() - releasedAt < LockWait.LEAST_WAIT;
        if (mayGoOn(lock) && followsRelease && !isInsideWork()) lateCall = lock;
    }

    // The work around such a lock has an end of its own, so the lock needs no remedy.
    private static boolean isInsideWork() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(Term.class.getName())));
    }

    /** May be called again for the same lock. */
    static synchronized void remove(Lock<?> lock) {
        if (CALLS.remove(lock) == null) return;
        if (lock.term != null) noteRelease(lock);
        try {
            if (CALLS.isEmpty()) Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM ends, and the hook finds nothing to wait for.
        }
    }

    private static void noteRelease(Lock<?> lock) {
        Moment now = Moment.now();
        releasedAt = now.monotonic();
        FREE_AT.values().removeIf(freeAt -> releasedAt - freeAt >= LockWait.LEAST_WAIT);
        FREE_AT.put(lock.options.name, releasedAt + lock.keptFor(now));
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
        boolean hasWarned = false;
        for (long start = System.nanoTime(); isAnyLockInUse(start); Thread.sleep(LOOK_EVERY)) {
            long waited = System.nanoTime() - start;
            if (waited >= LONGEST_WAIT) return false;
            if (!hasWarned && waited >= WARN_AFTER) hasWarned = warnOfLateCall();
        }
        return true;
    }

    // Returns whether such a call keeps the JVM alive now.
    private static synchronized boolean warnOfLateCall() {
        if (lateCall == null || !CALLS.containsKey(lateCall) && !isPassedOn(lateCall, System.nanoTime())) return false;
        lateCall.log(Level.WARNING, "new calls of this lock keep the JVM alive, for up to " + Options.text(LONGEST_WAIT)
                + " after the signal to end. If a loop makes them, stop the loop in your own shutdown hook, or give a"
                + " grace to the outermost lock, but never to a lock inside other work", null);
        return true;
    }

    private static boolean mayGoOn(Lock<?> lock) {
        return Exit.isBySignal() && !lock.hasOwnGrace() && !isTimeUp;
    }

    // The daemon does not say who is next, so a call counts for the time of an election: after a release of its lock by
    // this process, and after its own start. A start after the signal counts only if it follows a release, because new
    // calls for a lock of another process may keep coming.
    private static synchronized boolean isAnyLockInUse(long signalAt) {
        long now = System.nanoTime();
        if (now - releasedAt < NEXT_CALL) return true;
        long begunBy = now - releasedAt < LockWait.LEAST_WAIT ? now : signalAt;
        return CALLS.keySet().stream()
                .anyMatch(lock -> lock.holds() || lock.awaitsElection(now, begunBy) || isPassedOn(lock, now));
    }

    private static boolean isPassedOn(Lock<?> lock, long now) {
        Long freeAt = FREE_AT.get(lock.options.name);
        return freeAt != null && now - freeAt < LockWait.LEAST_WAIT;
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
