package bellwether;

import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A call that goes on in the background, and keeps the JVM alive. When the JVM ends, as after SIGTERM, it is closed,
 * so that the mesh sees a clean stop.
 */
public final class Call implements AutoCloseable {
    private static final int ROOM_TO_TIDY = 1 << 20; // Bytes.

    private final Routine routine;
    private final CompletableFuture<Void> result = new CompletableFuture<>();
    private final CountDownLatch ended = new CountDownLatch(1); // It needs no memory to count down.
    private final CountDownLatch released = new CountDownLatch(1); // It has ended, or the JVM ends without the work.
    private final Thread hook = new Thread(this::closeAtExit, "bellwether exit");
    private volatile Throwable failure;
    private volatile boolean isTidy;

    Call(Routine routine) {
        this.routine = routine;
        try {
            addHook();
        } catch (IllegalStateException e) {
            routine.leave(); // The JVM ends already.
        }
        try {
            Tidier.add(this);
            routine.start(this::finish);
        } catch (OutOfMemoryError e) { // There is no further thread, and the hook must not wait for one.
            finish(e);
            throw e;
        }
    }

    /**
     * Waits until the call has ended. If an unchecked exception or an Error has ended it, that is passed on.
     *
     * @throws BellwetherException if the daemon has refused, after the timeout, or for a checked exception of the work
     * @throws InterruptedException if this thread is interrupted. The call goes on
     */
    public void await() throws InterruptedException {
        ended.await();
        throwFailure();
    }

    /**
     * The same as {@link #await()}, without a thread that waits.
     *
     * @return a stage that completes when the call has ended; if the heap is full then, as soon as it has room
     */
    public CompletionStage<Void> completion() {
        return result.thenApplyAsync(Function.identity());
    }

    /**
     * Ends each leadership, which interrupts its work after {@link Election#grace}, and waits for all work that is not
     * stuck. Each shard moves as soon as its own work has returned. It does not wait if the work calls it in its own
     * thread. A later stage of asynchronous work must call it in another thread, and not wait for that.
     */
    @Override
    public void close() {
        routine.leave();
        if (!routine.isOwnThread()) awaitDespiteInterrupts(released);
    }

    /** The same as await(), but an interrupt is kept for later. */
    void join() {
        awaitDespiteInterrupts(ended);
        throwFailure();
    }

    private void throwFailure() {
        if (failure instanceof Error error) throw error;
        if (failure != null) throw (RuntimeException) failure;
    }

    private static void awaitDespiteInterrupts(CountDownLatch latch) {
        boolean isInterrupted = false;
        while (latch.getCount() > 0) {
            try {
                latch.await();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) Thread.currentThread().interrupt();
    }

    private void finish(Throwable cause) {
        failure = cause;
        try {
            tidy();
        } finally {
            ended.countDown();
            released.countDown();
        }
    }

    // It begins only if the heap has room: a socket whose close() has failed stays open.
    private void tidy() {
        try {
            routine.stopWork();
            if (failure instanceof Error) needRoom();
            routine.cleanUp();
            if (failure != null && !routine.isAwaited()) {
                routine.log(Level.ERROR, "the call has ended, and does not begin again: " + failure, null);
            }
            removeHook();
            if (failure == null) {
                result.complete(null);
            } else {
                result.completeExceptionally(new CompletionException(failure));
            }
            isTidy = true;
            Tidier.remove(this);
        } catch (OutOfMemoryError e) {
            // The tidier tries again.
        }
    }

    void tidyIfEnded() {
        if (ended.getCount() == 0 && !isTidy) tidy();
    }

    private static byte[] needRoom() {
        return new byte[ROOM_TO_TIDY];
    }

    private void addHook() {
        if (routine instanceof Lock<?> lock) {
            LockHook.add(lock, this);
        } else {
            Runtime.getRuntime().addShutdownHook(hook);
        }
    }

    private void removeHook() {
        try {
            if (routine instanceof Lock<?> lock) {
                LockHook.remove(lock);
            } else {
                Runtime.getRuntime().removeShutdownHook(hook);
            }
        } catch (IllegalStateException e) {
            // The JVM ends, and the hook waits for the end of the call.
        }
    }

    private void closeAtExit() {
        try {
            Exit.noteBeginning();
            routine.leaveAtExit();
            awaitAtExit(System.nanoTime());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            released.countDown(); // The hook of a framework may wait in close().
        }
    }

    /**
     * Waits for a call that was told to end at that time of System.nanoTime(). A thread that has called System.exit()
     * never returns, and the work may wait for that thread, so the wait then has a limit.
     */
    void awaitAtExit(long since) throws InterruptedException {
        if (waitForWork(since, routine.grace.atLeaving() + Candidacy.LONGEST_PARTING)) return;
        while (Exit.isBySignal() && ended.getCount() > 0 && !Exit.isCalledByProgram()) {
            if (waitForWork(System.nanoTime(), Candidacy.LONGEST_PARTING)) return;
        }
    }

    // Returns whether nothing is left to wait for.
    private boolean waitForWork(long start, long nanos) throws InterruptedException {
        while (System.nanoTime() - start < nanos) {
            if (ended.await(100, TimeUnit.MILLISECONDS) || routine.waitsOnlyForExit()) return true;
        }
        return false;
    }
}
