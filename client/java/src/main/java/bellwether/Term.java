package bellwether;

import java.io.InterruptedIOException;
import java.lang.System.Logger.Level;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** One call of the work, under one token. */
final class Term implements Leadership {
    /** What the daemon has granted. No test is to wait for a nominal deadline, which only a fake node gives. */
    record Grant(long token, int shard, int shards, long slot, boolean isNominal) { }

    private static final String STUCK = "&status=1&failure=stuck"; // Daemons up to 0.3.0 read only the status.
    private static final long LONGEST_QUEUING = 2_000_000_000L; // Nanoseconds. Then a warning is logged.

    private final Routine routine;
    private final String name;
    private final Grant grant;
    private final CompletableFuture<String> end = new CompletableFuture<>();
    private final long madeAt = System.nanoTime();
    private volatile Deadline deadline;
    private volatile long askedAt = System.nanoTime();
    private volatile boolean isVoid; // Its deadline counts no more.
    private volatile boolean isStuck;
    private volatile boolean hasReturned;
    private volatile boolean hasEndedByItself;
    private volatile Throwable failure;
    private volatile boolean hasBegun; // These four change under the lock of `end`.
    private boolean hasInterrupted;
    private Thread worker;
    private CompletableFuture<String> endAside;
    private boolean hasWarned;

    Term(Routine routine, Grant grant, Deadline deadline) {
        this.routine = routine;
        this.name = routine.options.name + (grant.shards() == 0 ? "" : "-" + grant.shard());
        this.grant = grant;
        this.deadline = deadline;
    }

    @Override
    public long token() {
        return grant.token();
    }

    @Override
    public boolean mayAct() {
        askedAt = System.nanoTime();
        if (timeLeft().isZero()) end("expired");
        return !end.isDone();
    }

    @Override
    public Duration timeLeft() {
        Deadline shown = deadline; // Before the clock: a pause between the two must not give a late yes.
        return Duration.ofNanos(isVoid ? 0 : Math.max(0, shown.timeLeft(Moment.now())));
    }

    @Override
    public Optional<String> reason() {
        return Optional.ofNullable(end.getNow(null));
    }

    @Override
    public CompletionStage<String> ended() {
        synchronized (end) {
            // The caller's code must not hold up the session. One task serves all callers, as each may take a thread.
            if (endAside == null) endAside = end.thenApplyAsync(Function.identity());
            return endAside.copy();
        }
    }

    @Override
    public int shard() {
        return grant.shard();
    }

    @Override
    public int shards() {
        return grant.shards();
    }

    @Override
    public Instant slot() {
        if (grant.slot() == 0) throw new IllegalStateException("only the job of once() has a slot");
        return Instant.ofEpochSecond(grant.slot());
    }

    @Override
    public String toString() {
        return name + " with token " + grant.token();
    }

    // The work.

    void start(AsyncWork work, Executor executor) {
        try {
            if (executor != null) {
                executor.execute(() -> run(work));
                return;
            }
            Thread thread = new Thread(() -> run(work), name);
            thread.setDaemon(true); // Work that is stuck must not keep the JVM alive.
            thread.start();
        } catch (Throwable e) { // The executor is full, or there is no further thread.
            finish(e);
        }
    }

    private void run(AsyncWork work) {
        if (routine.isCurrentThread()) {
            throw new IllegalArgumentException("the executor must run the work in another thread than its caller's");
        }
        synchronized (end) {
            if (end.isDone()) return;
            hasBegun = true;
            worker = Thread.currentThread();
        }
        CompletionStage<?> stage;
        try {
            stage = work.start(this).whenComplete((result, error) -> { });
        } catch (Throwable e) {
            stage = CompletableFuture.failedFuture(e);
        }
        synchronized (end) {
            worker = null;
            if (hasInterrupted) Thread.interrupted(); // The thread is the caller's again.
        }
        stage.whenComplete((result, error) -> finish(error));
    }

    private void finish(Throwable error) {
        Throwable cause = error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
        if (timeLeft().isZero()) end("expired"); // After a pause, the work may be the first to run.
        synchronized (end) {
            hasEndedByItself = end.complete("left");
            failure = hasEndedByItself || !isObedience(cause) ? cause : null;
            isVoid = true;
        }
        if (failure != null && !routine.isAwaited()) {
            routine.log(Level.ERROR, "the work of " + this + " has failed", cause);
        }
        hasReturned = true;
        routine.wake();
    }

    // Libraries often wrap the interrupt in an exception of their own.
    private static boolean isObedience(Throwable error) {
        Throwable cause = error;
        for (int depth = 0; cause != null && depth < 16; depth++, cause = cause.getCause()) {
            if (cause instanceof InterruptedException || cause instanceof ClosedByInterruptException
                    || cause instanceof CancellationException || cause.getClass() == InterruptedIOException.class) {
                return true;
            }
        }
        return false;
    }

    /** No step may begin. One that has begun may go on until the deadline. */
    void end(String reason) {
        synchronized (end) {
            if (!end.complete(reason)) return;
            if (worker != null) {
                hasInterrupted = true;
                worker.interrupt();
            }
            if (!hasBegun) hasReturned = true; // It still waits in the executor, and will not begin.
        }
        routine.wake();
    }

    /** No step may go on, either. */
    void drop(String reason) {
        end(reason);
        isVoid = true;
    }

    boolean isWorker(Thread thread) {
        synchronized (end) {
            return worker == thread;
        }
    }

    /** Work that has called System.exit() waits for the shutdown hooks, and so never returns. */
    boolean isExiting() {
        Thread thread;
        synchronized (end) {
            thread = worker;
        }
        return thread != null && Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
    }

    // What the thread of the session does.

    void extend(Deadline later) {
        if (runs()) deadline = later;
    }

    /** Does what time has made due. Returns the nanoseconds until it needs the next look. */
    long look(Moment now) {
        long untilStuck = routine.options.stuckAfter - Math.max(0, now.monotonic() - askedAt);
        if (runs() && untilStuck <= 0) {
            isStuck = true;
            end("stuck");
            routine.log(Level.WARNING, "giving up " + this + ": mayAct() was not called for "
                    + Options.text(routine.options.stuckAfter), null);
        }
        if (runs() && !hasBegun && !hasWarned && now.monotonic() - madeAt > LONGEST_QUEUING) {
            hasWarned = true;
            routine.log(Level.WARNING, "the work of " + this + " still waits for the executor, and no other host does "
                    + "it meanwhile: give the executor a thread for each leadership", null);
        }
        long left = runs() ? deadline.timeLeft(now) : untilHarmless(now);
        if (left <= 0 && !end.isDone()) end("expired");
        return Math.min(runs() ? untilStuck : Long.MAX_VALUE, left > 0 ? left : Long.MAX_VALUE);
    }

    boolean runs() {
        return !hasReturned && !isStuck;
    }

    boolean hasTime(Moment now) {
        return !isVoid && deadline.timeLeft(now) > 0;
    }

    /** The nanoseconds until work that may go on can act no more. */
    long untilHarmless(Moment now) {
        return grant.isNominal() ? 0 : deadline.untilPassed(now);
    }

    /** Whether the next leader may begin. Work that is stuck, has failed or forks may go on until its last deadline. */
    boolean isOver(Moment now, boolean forks) {
        return !runs() && (!isStuck && failure == null && !forks || untilHarmless(now) <= 0);
    }

    /** What `stopped` says of it. */
    String outcome() {
        if (isStuck) return STUCK;
        return !hasEndedByItself ? "" : failure == null ? "&status=0" : "&status=1";
    }

    boolean hasReturned() {
        return hasReturned;
    }

    boolean hasEndedByItself() {
        return hasEndedByItself;
    }

    boolean isStuck() {
        return isStuck;
    }

    Throwable failure() {
        return failure;
    }
}
