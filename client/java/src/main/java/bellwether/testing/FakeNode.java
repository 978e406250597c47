package bellwether.testing;

import bellwether.internal.Json;
import bellwether.internal.Platform;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A fake node to test programs that lead or follow. It has no mesh, does what the test tells it to do, and works on
 * macOS and Windows, too. It knows one election, whatever the program calls it, and speaks to the process that asked
 * last to lead. Each call of {@code once} has a slot of its own. Calls of {@code lock} with one name get the lock in
 * the order in which they have asked, each at its own {@link #grant()}. Any thread may call it. A method that waits in
 * vain throws an AssertionError. Like a daemon, it refuses a bad name, a bad period, and a fraction in the metadata.
 */
public final class FakeNode implements AutoCloseable {
    private static final int NO_SHARD = -1;
    private static final String CLEAN_STOP = "143"; // It is no result of the work, so a test sees no status.
    private static final Duration NOMINAL_LEASE = Duration.ofMinutes(1);

    private static final class Grant {
        Exchange holder;
        int shard;
        boolean hasStarted;
        Map<String, String> stop; // The parameters of `stopped`.
    }

    private final Path runDir;
    private final List<Exchange> candidates = new ArrayList<>();
    private final List<Exchange> watchers = new ArrayList<>();
    private final Map<Integer, Map<String, Object>> news = new HashMap<>(); // For each shard, and for NO_SHARD.
    private final Map<Long, Grant> grants = new HashMap<>();
    private final Locks locks = new Locks();
    private long lastToken = 1000;
    private long sessions;
    private Duration lease;
    private Duration patience = Duration.ofSeconds(5);
    private Server server;
    private String refused = ""; // For a test that waits in vain, while its program has swallowed the error.

    /** Starts a node. */
    public FakeNode() {
        try {
            runDir = Files.createTempDirectory("bellwether-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        publish(NO_SHARD, null, 0, "unknown", Map.of());
        appear();
    }

    /** {@return the folder for {@code Election.runDir} or for BELLWETHER_RUN_DIR} */
    public Path runDir() {
        return runDir;
    }

    /**
     * Says how far from now later grants and extensions set the deadline. The process reports work that has failed or
     * is stuck when its deadline has passed. By default that is a minute away, and the process reports at once.
     *
     * @param length of the lease
     */
    public synchronized void setLease(Duration length) {
        lease = length;
    }

    /**
     * Says how long the test waits for the program.
     *
     * @param time 5 s by default
     */
    public synchronized void setPatience(Duration time) {
        patience = time;
    }

    /**
     * Waits until a process calls {@code lead}, {@code once} or {@code lock}, and lets it lead. For a lock, it also
     * waits until the last holder has let go.
     *
     * @return the token
     */
    public long grant() {
        return grantShard(NO_SHARD);
    }

    /**
     * Waits until a process calls {@code leadShards}, and gives it a shard.
     *
     * @param shard its number, from 0
     * @return the token
     */
    public synchronized long grantShard(int shard) {
        Grant grant = new Grant();
        await(() -> next(shard).isPresent(), "no process wants to lead");
        grant.holder = next(shard).orElseThrow();
        grant.shard = shard;
        long shards = grant.holder.number("shards");
        if (shard >= shards || shard < 0 && shards > 0) {
            throw new IllegalArgumentException(
                    "the process stands for " + shards + " shards: use grant() for none, and grantShard() from 0 on");
        }
        grants.put(++lastToken, grant);
        locks.noteGrant(grant.holder);
        sayLease("granted", lastToken);
        publish(shard, "fake", lastToken, "elected", grant.holder.metadata());
        return lastToken;
    }

    /**
     * Moves a deadline to a lease from now.
     *
     * @param token that of a grant
     */
    public synchronized void extend(long token) {
        sayLease("extended", token);
    }

    /**
     * Asks the process to stop. As with a real node, the process may finish what it has begun.
     *
     * @param token that of a grant
     * @param reason such as {@code stepdown} or {@code drain}
     */
    public synchronized void revoke(long token, String reason) {
        Grant grant = grantOf(token);
        grant.holder.say(Map.of("event", "revoke", "token", token, "shard", grant.shard, "reason", reason));
    }

    /**
     * Ends the session of the process, which must stop at once. Among the calls of a lock, it takes the holder.
     *
     * @param reason one of docs/sessions.md, such as {@code silent}
     * @param text the sentence for people
     */
    public synchronized void lose(String reason, String text) {
        Exchange candidate = candidate();
        candidate.say(Map.of("event", "lost", "reason", reason, "text", text,
                "final", Refusal.FINAL_REASONS.contains(reason)));
        drop(candidate);
    }

    /** Tells a call of {@code once} that the job of its slot has started on another host. */
    public void skip() {
        lose("done", "the job of this slot has started on another host");
    }

    /**
     * Waits until the process says that it has stopped acting.
     *
     * @param token that of a grant
     * @return how the work has ended by itself: 0 for success, 1 if it has failed or hung; else empty
     */
    public synchronized OptionalInt awaitStopped(long token) {
        await(() -> hasStopped(token), "no process has stopped acting with token " + token);
        String status = grantOf(token).stop.get("status");
        return status == null || status.equals(CLEAN_STOP) ? OptionalInt.empty()
                : OptionalInt.of(Integer.parseInt(status));
    }

    /**
     * {@return whether the process has said that it acts no more}
     *
     * @param token that of a grant
     */
    public synchronized boolean hasStopped(long token) {
        return grantOf(token).stop != null;
    }

    /**
     * {@return whether a call of {@code once} has begun its job}
     *
     * @param token that of a grant
     */
    public synchronized boolean hasStarted(long token) {
        return grantOf(token).hasStarted;
    }

    /**
     * {@return whether the process has given up the token because of {@code stuckAfter}}
     *
     * @param token that of a grant
     */
    public synchronized boolean wasStuck(long token) {
        return hasStopped(token) && "stuck".equals(grantOf(token).stop.get("failure"));
    }

    /**
     * Tells all that ask that another node leads. Calls of {@code lock} then hear that their lock is held.
     *
     * @param leader its name, or null for none
     * @param metadata what it publishes
     */
    public void announce(String leader, Map<String, ?> metadata) {
        announceShard(NO_SHARD, leader, metadata);
    }

    /**
     * Tells all that ask that another node owns a shard.
     *
     * @param shard its number, from 0
     * @param owner the name of the node, or null for none
     * @param metadata what it publishes
     */
    public synchronized void announceShard(int shard, String owner, Map<String, ?> metadata) {
        publish(shard, owner, owner == null ? 0 : ++lastToken, owner == null ? "session_ended" : "elected", metadata);
    }

    /** Ends like a daemon that was killed. */
    public synchronized void vanish() {
        try {
            if (server != null) server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server = null;
        List.copyOf(candidates).forEach(this::drop);
        List.copyOf(watchers).forEach(this::drop);
    }

    /** Starts again after {@link #vanish()}. */
    public synchronized void appear() {
        if (server != null) return;
        try {
            Server started = new Server(runDir, this::serve);
            server = started;
            Server.aside(() -> showLife(started));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends for good, and removes its folder. */
    @Override
    public void close() {
        vanish();
        try {
            Files.deleteIfExists(runDir.resolve(Platform.IS_LINUX ? Platform.SOCKET : Platform.PORT_FILE));
            Files.deleteIfExists(runDir);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Grant grantOf(long token) {
        if (!grants.containsKey(token)) throw new IllegalArgumentException("the token " + token + " was not granted");
        return grants.get(token);
    }

    private Exchange candidate() {
        await(() -> !candidates.isEmpty(), "no process wants to lead");
        Exchange last = candidates.get(candidates.size() - 1);
        return last.isLock() ? locks.first(last.path).orElseThrow() : last;
    }

    // The stream that gets the next grant.
    private Optional<Exchange> next(int shard) {
        return locks.next().filter(lock -> shard == NO_SHARD)
                .or(() -> candidates.stream().filter(each -> !each.isLock()).reduce((earlier, later) -> later));
    }

    private void await(BooleanSupplier condition, String complaint) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            long left = patience.toNanos() - (System.nanoTime() - start);
            if (left <= 0) throw new AssertionError(complaint + " within " + patience.toMillis() + " ms" + refused);
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(complaint + ", and the test is interrupted", e);
            }
        }
    }

    private void sayLease(String event, long token) {
        Grant grant = grantOf(token);
        long span = (lease == null ? NOMINAL_LEASE : lease).toNanos();
        long monotonic = System.nanoTime();
        long uptime = Platform.uptime();
        grant.holder.say(Map.of("event", event, "token", token, "shard", grant.shard, "shards", List.of(grant.shard),
                "nominal", lease == null, "clock_ns", uptime, "valid_until_ns", uptime + span,
                "monotonic_clock_ns", monotonic, "monotonic_valid_until_ns", monotonic + span));
    }

    private void publish(int shard, String leader, long token, String reason, Map<String, ?> metadata) {
        Map<String, Object> fields = new HashMap<>(Map.of("is_leader", grants.containsKey(token), "token", token,
                "reason", reason, "metadata", Json.read(Json.write(metadata))));
        fields.put("leader", leader);
        news.put(shard, fields);
        if (shard == NO_SHARD) locks.setHeldElsewhere(leader != null && !grants.containsKey(token));
        watchers.stream().filter(watcher -> shardOf(watcher) == shard).forEach(this::tell);
    }

    private void tell(Exchange watcher) {
        watcher.write("event: leader\ndata: " + Json.write(news.get(shardOf(watcher))) + "\n\n");
    }

    // A name such as `orders-3` means a shard only if the test has spoken of that shard.
    private int shardOf(Exchange request) {
        return news.keySet().stream().filter(shard -> request.path.endsWith("-" + shard)).findAny().orElse(NO_SHARD);
    }

    // Forgets it at once, so that the next grant waits for a new session.
    private synchronized void drop(Exchange stream) {
        candidates.remove(stream);
        watchers.remove(stream);
        stream.hangUp();
        locks.remove(stream);
        notifyAll(); // A lock may be free now.
    }

    private synchronized void showLife(Server of) {
        try {
            while (server == of) {
                watchers.forEach(watcher -> watcher.write(":\n\n"));
                wait(1000);
            }
        } catch (InterruptedException e) {
            // The JVM ends.
        }
    }

    // What a program asks.

    private void serve(Server from, Exchange request) {
        try {
            request.readRequest();
            if (answer(from, request)) request.awaitEnd();
        } catch (IOException e) {
            // The program has gone.
        } finally {
            drop(request);
        }
    }

    // Returns whether the answer stays open.
    private synchronized boolean answer(Server from, Exchange request) {
        if (from != server) return false; // It was accepted just before vanish().
        notifyAll();
        if (request.query.containsKey("secret")) {
            hear(request);
            return false;
        }
        Refusal refusal = Refusal.of(request).orElse(null);
        if (refusal != null) {
            refused = "; the node has refused a request: " + refusal.text();
            request.begin(refusal.status());
            request.say(Map.of("error", refusal.text(), "code", refusal.code()));
            return false;
        }
        request.begin(200);
        if (request.path.startsWith("/events/")) {
            watchers.add(request);
            tell(request);
        } else if (request.method.equals("POST")) {
            join(request);
        } else {
            request.say(news.get(shardOf(request)));
            return false;
        }
        return true;
    }

    private void join(Exchange stream) {
        stream.secret = "fake-" + ++sessions;
        candidates.add(stream);
        stream.say(Map.of("event", "joined", "secret", stream.secret, "unused", true, "reports", true,
                "slot", stream.number("time"), "shards", stream.number("shards"), "lock", stream.isLock()));
        if (stream.isLock()) locks.join(stream);
    }

    // Ends a session that has begun no work, before its call returns. So no later grant goes to that call.
    private void giveUp(String secret) {
        for (Grant grant : grants.values()) {
            if (!grant.holder.secret.equals(secret) || grant.stop != null) continue;
            grant.stop = Map.of();
            announceShard(grant.shard, null, Map.of());
        }
        candidates.stream().filter(stream -> stream.secret.equals(secret)).toList().forEach(this::drop);
    }

    // `leaving` and `ready` change nothing, because only the test grants shards. Without a token, `stopped` is for all.
    private void hear(Exchange report) {
        long token = report.number("token");
        if (token == 0 && report.query.containsKey("unused")) {
            giveUp(report.query.get("secret"));
            report.begin(200);
            report.say(Map.of());
            return;
        }
        List<Grant> held = grants.entrySet().stream()
                .filter(each -> token == 0 ? !each.getValue().holder.isLock() : each.getKey() == token)
                .map(Map.Entry::getValue).filter(grant -> grant.stop == null).toList();
        boolean isKnown = token == 0 || !held.isEmpty();
        report.begin(isKnown ? 200 : 404);
        report.say(isKnown ? Map.of() : Map.of("error", "no process leads here with this token", "code", "no_session"));
        for (Grant grant : held) {
            if (report.path.endsWith("/started")) grant.hasStarted = grant.holder.query.containsKey("once_per");
            if (!report.path.endsWith("/stopped")) continue;
            grant.stop = report.query;
            announceShard(grant.shard, null, Map.of());
            if (grant.shard == NO_SHARD) drop(grant.holder);
        }
        // Its session ends, also if it has given back each shard before.
        if (token != 0 || !report.path.endsWith("/stopped")) return;
        grants.values().stream().filter(grant -> !grant.holder.isLock()).forEach(grant -> drop(grant.holder));
    }
}
