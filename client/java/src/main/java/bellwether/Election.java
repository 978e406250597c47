package bellwether;

import bellwether.internal.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Names an election, and says how this process takes part. It is immutable: each setting returns a new one.
 *
 * <pre>{@code
 * Election.named("jobs").lead(lead -> {
 *     while (lead.mayAct()) work(lead.token());
 * }).await();
 * }</pre>
 *
 * <p>The {@link System.Logger} {@code bellwether} says why a call waits for the daemon, and which work has failed.
 */
public final class Election {
    private static final Duration EARLY = Duration.ofMillis(250); // A timer may fire so much too early.
    private static final Duration LONGEST_HANDOVER = Duration.ofDays(1); // That a file can set.
    private static final long ASK_EVERY = 20; // Milliseconds.

    private final Options options;

    private Election(Options options) {
        this.options = options;
    }

    /**
     * Names an election, or a set of shards.
     *
     * @param name 1 to 64 of {@code [a-zA-Z0-9_-]}
     * @return the election, with the default settings
     */
    public static Election named(String name) {
        if (Objects.requireNonNull(name, "name").isEmpty()) { // The daemon would take it for the default election.
            throw new IllegalArgumentException("the name of an election has 1 to 64 of [a-zA-Z0-9_-]");
        }
        return new Election(new Options(name));
    }

    /**
     * Names the run directory of the daemon. The default is $BELLWETHER_RUN_DIR, or the only node of this host.
     *
     * @param runDir that of the node, or a folder above it
     * @return an election with this setting
     */
    public Election runDir(Path runDir) {
        return with(copy -> copy.runDir = Objects.requireNonNull(runDir, "runDir"));
    }

    /**
     * Says what all hosts see while this process leads, for example the address of its service.
     *
     * @param metadata strings, whole numbers, booleans, and lists and maps of them; 1 KiB at most
     * @return an election with this setting
     */
    public Election metadata(Map<String, ?> metadata) {
        return with(copy -> copy.metadata = Json.write(Objects.requireNonNull(metadata, "metadata")));
    }

    /**
     * Lowers the priority of the node for this process. Leave it out for shards.
     *
     * @param priority from 0 to 1000. With 0 the process never leads
     * @return an election with this setting
     */
    public Election priority(int priority) {
        if (priority < 0 || priority > 1000) throw new IllegalArgumentException("priority must be from 0 to 1000");
        return with(copy -> copy.priority = priority);
    }

    /**
     * Says that child processes do the work. If this process dies, the next one waits for the last deadline. So does
     * the next owner of a shard, however its work has ended.
     *
     * @param forks false by default
     * @return an election with this setting
     */
    public Election forks(boolean forks) {
        return with(copy -> copy.forks = forks);
    }

    /**
     * Limits each wait for the leadership, but not the work. It does not apply to shards, as a host may rightly own
     * none.
     *
     * @param timeout by default, {@code lead} and {@code lock} wait for ever, and {@code once} a minute
     * @return an election with this setting
     */
    public Election timeout(Duration timeout) {
        return with(copy -> copy.timeout = nanosOf("timeout", timeout));
    }

    /**
     * Ends a leadership, with the reason {@code stuck}, whose work has not called {@link Leadership#mayAct()} for so
     * long. The next leader begins when the last deadline has passed. A step that ignores the interrupt then goes on
     * beside it, unless {@link #exitWhenStuck} is set. A process that cannot run at all keeps its job or lock for so
     * long, too, and at least for {@code session_timeout}.
     *
     * @param stuckAfter longer than the longest step. By default there is no limit
     * @return an election with this setting
     */
    public Election stuckAfter(Duration stuckAfter) {
        return with(copy -> copy.stuckAfter = nanosOf("stuckAfter", stuckAfter));
    }

    /**
     * Ends the process instead of the leadership when the work is stuck, so that no step goes on beside the next
     * leader. It writes one line to standard error, and halts with the exit status 121. No shutdown hook runs.
     *
     * @param exits false by default. It needs {@link #stuckAfter}
     * @return an election with this setting
     */
    public Election exitWhenStuck(boolean exits) {
        return with(copy -> copy.exitWhenStuck = exits);
    }

    /**
     * Says that an exception of the work leaves no thread, task or request running. The next leader then begins at
     * once, and not after the last deadline. This covers no interrupt, cancellation, {@link Error}, exit or stuck work.
     *
     * @param releases false by default. It is refused with {@link #forks}, and {@code once} does not need it
     * @return an election with this setting
     */
    public Election releaseOnError(boolean releases) {
        return with(copy -> copy.releaseOnError = releases);
    }

    /**
     * Says how long the work may go on before its interrupt at a planned end: a hand-over, a stop of the daemon,
     * SIGTERM or {@link Call#close()}. The next leader waits for it. Meanwhile {@link Leadership#mayAct()} is false for
     * {@code lead}, locks and shards, which finish their step, and true for the job of {@code once}. A lost lease
     * allows no grace. The call fails with {@code bad_request} if the daemon cannot wait so long.
     *
     * @param grace up to 1 h, or more than 1 s below a {@code handover_timeout} that the file sets. By default,
     *     {@code once} has 25 s, or as much of that as the daemon gives. {@code lead} and shards have 8 s, but 0.5 s at
     *     SIGTERM or {@link Call#close()}. A lock has none, but see {@link #lock} for SIGTERM
     * @return an election with this setting
     */
    public Election grace(Duration grace) {
        if (grace.isNegative() || grace.compareTo(LONGEST_HANDOVER) > 0) {
            throw new IllegalArgumentException("grace must be from 0 to 1 h, or below handover_timeout, not " + grace);
        }
        return with(copy -> copy.grace = new Grace(grace.toNanos(), Grace.Kind.NAMED));
    }

    /**
     * Says where the work of {@code lead} and of shards runs. By default each leadership gets a new thread.
     *
     * @param executor it needs a thread for each shard that may be worked here at once: after failures, all of them
     * @return an election with this setting
     */
    public Election executor(Executor executor) {
        return with(copy -> copy.executor = Objects.requireNonNull(executor, "executor"));
    }

    /**
     * Calls the work each time that this process becomes the leader, also after a restart of the daemon. The call ends
     * when it is closed, when the JVM ends, or when the work returns or throws while it still leads.
     *
     * @param work what the leader does
     * @return at once, the call that goes on in the background
     */
    public Call lead(Work work) {
        return new Call(new Service(options, blocking(work)));
    }

    /**
     * Calls the work each time that this process gets one of the shards, also after a restart of the daemon. If the
     * work ends while it still leads, another host takes that shard, and the call goes on; an exception is logged.
     *
     * @param shards from 1 to 256, and the same on all hosts
     * @param work what the owner of {@link Leadership#shard()} does
     * @return at once, the call that goes on in the background
     */
    public Call leadShards(int shards, Work work) {
        return leadShardsAsync(shards, blocking(work));
    }

    /**
     * The same as {@link #leadShards}, for work that needs no thread while it waits.
     *
     * @param shards from 1 to 256, and the same on all hosts
     * @param work what the owner of {@link Leadership#shard()} does
     * @return at once, the call that goes on in the background
     */
    public Call leadShardsAsync(int shards, AsyncWork work) {
        if (shards < 1 || shards > 256) throw new IllegalArgumentException("there may be 1 to 256 shards");
        return new Call(new Share(options, shards, Objects.requireNonNull(work, "work")));
    }

    /**
     * Runs the job in this thread, unless another call, on any host, has started it in the present slot. The last
     * 250 ms of a slot count as the next one, since timers fire early. An unchecked exception of the job is passed on.
     *
     * @param per the length of a slot. It divides an hour, divides a day, or is 1 to 7 whole days
     * @param job what is done once
     * @return true if the job has succeeded here; false if it has started elsewhere. The mesh records that success too,
     *     unless the daemon is stopping: the run then counts as interrupted
     * @throws BellwetherException in each other case
     */
    public boolean once(Duration per, Work job) {
        return once(per, Instant.now().plus(EARLY), job);
    }

    /**
     * The same for the slot of a planned time. Days begin in the default zone of the JVM.
     *
     * @param per the length of a slot
     * @param planned the time for which the run was planned, up to five minutes from now
     * @param job what is done once
     * @return true if the job has succeeded here; false if it has started elsewhere
     */
    public boolean once(Duration per, Instant planned, Work job) {
        return once(per, planned.atZone(ZoneId.systemDefault()), job);
    }

    /**
     * The same for the slot of a planned time, in whose zone the days begin.
     *
     * @param per the length of a slot
     * @param planned the time for which the run was planned, up to five minutes from now
     * @param job what is done once
     * @return true if the job has succeeded here; false if it has started elsewhere
     */
    public boolean once(Duration per, ZonedDateTime planned, Work job) {
        return new Job(options, nanosOf("per", per), planned, Job.Kind.REGULAR, blocking(job)).runHere();
    }

    /**
     * Runs the job in this thread for a past slot that has failed or never started.
     *
     * @param per the length of a slot
     * @param planned a time in that slot
     * @param job what is done
     * @throws BellwetherException unless the job has succeeded here, as when the slot has succeeded before
     */
    public void makeUp(Duration per, ZonedDateTime planned, Work job) {
        new Job(options, nanosOf("per", per), planned, Job.Kind.MAKE_UP, blocking(job)).runHere();
    }

    /**
     * The same, also for a slot whose run was interrupted or has no known end.
     *
     * @param per the length of a slot
     * @param planned a time in that slot
     * @param job what is done
     * @throws BellwetherException unless the job has succeeded here, as when the slot has succeeded before
     */
    public void makeUpAgain(Duration per, ZonedDateTime planned, Work job) {
        new Job(options, nanosOf("per", per), planned, Job.Kind.MAKE_UP_AGAIN, blocking(job)).runHere();
    }

    /**
     * Waits for the lock of this name, and runs the work once, in this thread. No other call holds the lock meanwhile,
     * on any host. The lock is not re-entrant, and takes no {@link #priority}. {@link #timeout} limits only the wait,
     * and a free lock gets at least a second. An unchecked exception of the work is passed on. Without a
     * {@link #grace}, SIGTERM ends no call: the JVM waits for up to 25 s while this process holds a lock.
     *
     * @param <T> the type of the result
     * @param work what the holder does
     * @return the result of the work
     * @throws BellwetherException with the code {@code timeout}, and the cause in {@link BellwetherException#reason};
     *     or with {@code interrupted} if the lock was lost or the daemon has stopped before the lock was given back.
     *     The work may be complete even then
     */
    public <T> T lock(LockedWork<T> work) {
        long timeout = options.timeout == 0 ? Options.FOR_EVER : options.timeout;
        return new Lock<>(options, timeout, Objects.requireNonNull(work, "work")).runHere();
    }

    /**
     * The same as {@link #lock}, with a timeout of zero. It gives up 0.2 s after the daemon has named an obstacle, and
     * otherwise after 5 s. At a limit of the daemon, it asks again for those 5 s.
     *
     * @param work what the holder does
     * @return true if the work has run; false if another call holds the lock
     * @throws BellwetherException as {@link #lock} does. The code is {@code timeout} if anything else keeps the lock
     *     away, such as a drain or a missing daemon
     */
    public boolean tryLock(Work work) {
        return new Lock<>(options, 0, blocking(work)::start).tryHere();
    }

    /**
     * Asks once which node leads.
     *
     * @return what the node of this host knows
     * @throws BellwetherException if no daemon answers
     */
    public Announcement leader() {
        return ask("");
    }

    /**
     * Asks once which node owns a shard.
     *
     * @param shard its number, from 0
     * @return what the node of this host knows
     */
    public Announcement owner(int shard) {
        if (shard < 0 || shard > 255) throw new IllegalArgumentException("a shard is from 0 to 255, not " + shard);
        return ask("-" + shard);
    }

    /**
     * Waits until a shard has an owner with metadata. In a failover there is no owner for a moment, and its metadata
     * may arrive after its name.
     *
     * @param shard its number, from 0
     * @param wait the longest wait
     * @return what is known then
     * @throws InterruptedException if the thread is interrupted
     */
    public Announcement owner(int shard, Duration wait) throws InterruptedException {
        for (long start = System.nanoTime(); true; Thread.sleep(ASK_EVERY)) {
            Announcement news = owner(shard);
            boolean isKnown = news.leader().isPresent() && !news.metadata().isEmpty();
            if (isKnown || System.nanoTime() - start >= TimeUnit.NANOSECONDS.convert(wait)) return news;
        }
    }

    /**
     * Tells which node leads, at once and after each change. While the daemon is away, the leader is unknown.
     *
     * @param listener it is called in the thread of the call. An exception of it is logged; an Error ends the call
     * @return at once, the call that goes on in the background
     */
    public Call watch(Consumer<Announcement> listener) {
        return new Call(new Watch(options, Objects.requireNonNull(listener, "listener")));
    }

    @Override
    public String toString() {
        return options.name;
    }

    private Announcement ask(String suffix) {
        try {
            String target = options.path("/elections/") + suffix;
            return Announcement.of(Connection.ask(Finder.find(options.runDir), "GET", target));
        } catch (IOException e) {
            boolean isCancelled = Thread.currentThread().isInterrupted();
            throw new BellwetherException(isCancelled ? "cancelled" : "no_daemon", e.getMessage(), e);
        }
    }

    private Election with(Consumer<Options> change) {
        Options copy = options.copy();
        change.accept(copy);
        return new Election(copy);
    }

    private static AsyncWork blocking(Work work) {
        Objects.requireNonNull(work, "work");
        return lead -> {
            work.run(lead);
            return CompletableFuture.completedFuture(null);
        };
    }

    private static long nanosOf(String name, Duration time) {
        if (time.isNegative() || time.isZero()) throw new IllegalArgumentException(name + " must be positive");
        return TimeUnit.NANOSECONDS.convert(time);
    }
}
