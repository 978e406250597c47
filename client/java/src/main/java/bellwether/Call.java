package bellwether;

import java.util.Arrays;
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
    private final Routine routine;
    private final CompletableFuture<Void> result = new CompletableFuture<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final CompletableFuture<Void> abandoned = new CompletableFuture<>(); // The JVM ends without the work.
    private final Thread hook = new Thread(this::closeAtExit, "bellwether exit");

    Call(Routine routine) {
        this.routine = routine;
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException e) {
            routine.leave(); // The JVM ends already.
        }
        try {
            routine.start(this::finish);
        } catch (OutOfMemoryError e) { // There is no further thread, and the hook must not wait for one.
            finish(e);
            throw e;
        }
    }

    /**
     * Waits until the call has ended. If an unchecked exception of the work has ended it, that is passed on.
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
     * @return a stage that completes when the call has ended
     */
    public CompletionStage<Void> completion() {
        return result.thenApplyAsync(Function.identity());
    }

    /**
     * Ends each leadership, which interrupts its work, and waits for all work that is not stuck. Each shard moves as
     * soon as its own work has returned. It does not wait if the work calls it in its own thread. A later stage of
     * asynchronous work must call it in another thread, and not wait for that.
     */
    @Override
    public void close() {
        routine.leave();
        if (!routine.isOwnThread()) CompletableFuture.anyOf(result, abandoned).exceptionally(failure -> null).join();
    }

    void throwFailure() {
        try {
            result.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) throw error;
            throw (RuntimeException) e.getCause();
        }
    }

    private void finish(Throwable failure) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM ends, and the hook waits for this.
        }
        if (failure == null) {
            result.complete(null);
        } else {
            result.completeExceptionally(new CompletionException(failure));
        }
        ended.countDown();
    }

    private void closeAtExit() {
        routine.leave();
        try {
            for (long start = System.nanoTime(); !ended.await(100, TimeUnit.MILLISECONDS); ) {
                if (routine.waitsOnlyForExit()) return;
                if (System.nanoTime() - start > Candidacy.LONGEST_PARTING && hasProgramCalledExit()) return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            abandoned.complete(null); // The hook of a framework may wait in close().
        }
    }

    // That thread never returns, and the work may wait for it. A signal does not pass through Runtime.exit().
    private static boolean hasProgramCalledExit() {
        return Thread.getAllStackTraces().values().stream().flatMap(Arrays::stream).anyMatch(
                frame -> frame.getClassName().equals("java.lang.Runtime") && frame.getMethodName().equals("exit"));
    }
}
