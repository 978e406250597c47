// What only the Java library has, with its own fake node. tests/integration/clients_test.py runs it.
import bellwether.Announcement;
import bellwether.BellwetherException;
import bellwether.Call;
import bellwether.Election;
import bellwether.Leadership;
import bellwether.Work;
import bellwether.testing.FakeNode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.logging.Logger;

public class WithFakeNode {
    private static final Logger LOG = Logger.getLogger("bellwether");

    private final FakeNode node;
    private final Election orders;
    private final BlockingQueue<Leadership> leads = new LinkedBlockingQueue<>();

    WithFakeNode(FakeNode node) {
        this.node = node;
        node.setPatience(Duration.ofMinutes(1));
        orders = Election.named("orders").runDir(node.runDir()).metadata(Map.of("at", "here"));
    }

    public static void main(String[] args) throws Exception {
        for (var test : WithFakeNode.class.getDeclaredMethods()) {
            if (!test.getName().startsWith(args.length == 0 ? "test" : args[0])) continue;
            LOG.setFilter(null);
            System.out.println(test.getName());
            try (FakeNode node = new FakeNode()) {
                test.invoke(new WithFakeNode(node));
            } catch (ReflectiveOperationException e) {
                e.printStackTrace();
                Runtime.getRuntime().halt(1);
            }
        }
    }

    private static void expect(Object got, Object wanted) {
        if (!Objects.equals(got, wanted)) throw new AssertionError("got " + got + ", wanted " + wanted);
    }

    private static <T extends Throwable> T thrown(Class<T> kind, Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            return kind.cast(e);
        }
        throw new AssertionError("it has thrown no " + kind);
    }

    private static String reasonOf(Runnable wait) {
        BellwetherException error = thrown(BellwetherException.class, wait);
        expect(error.code(), "timeout");
        return error.reason();
    }

    private static void await(BooleanSupplier condition) {
        for (long start = System.nanoTime(); !condition.getAsBoolean(); LockSupport.parkNanos(10_000_000)) {
            if (System.nanoTime() - start > TimeUnit.MINUTES.toNanos(1)) throw new AssertionError("the time is up");
        }
    }

    private static void onLog(Consumer<String> reader) {
        LOG.setFilter(entry -> {
            reader.accept(entry.getMessage());
            return true;
        });
    }

    @SuppressWarnings("unchecked")
    private static <T extends Exception> void throwAsKotlinDoes(Exception checked) throws T {
        throw (T) checked;
    }

    private void sleep(Leadership lead) throws InterruptedException {
        leads.add(lead);
        Thread.sleep(Long.MAX_VALUE);
    }

    void testAServiceLeadsAgainAfterARevokeARestartAndAnExpiry() throws InterruptedException {
        Call call = orders.lead(this::sleep);
        long token = node.grant();
        Leadership lead = leads.take();
        node.revoke(token, "drain");
        expect(node.awaitStopped(token), OptionalInt.empty());
        expect(lead.reason(), Optional.of("drain"));
        node.vanish();
        node.appear();
        token = node.grant();
        lead = leads.take();
        node.setLease(Duration.ofMillis(1));
        node.extend(token);
        expect(lead.ended().toCompletableFuture().join(), "expired");
        call.close();
        call.await();
    }

    void testAGraceDelaysTheInterruptOfAPlannedEndOnly() throws InterruptedException {
        Call call = orders.grace(Duration.ofHours(1)).lead(this::sleep);
        long token = node.grant();
        Leadership lead = leads.take();
        node.revoke(token, "drain");
        expect(lead.ended().toCompletableFuture().join(), "drain");
        Thread.sleep(300);
        expect(List.of(lead.mayAct(), lead.timeLeft().isZero(), node.hasStopped(token)), List.of(false, false, false));
        node.setLease(Duration.ofMillis(1));
        node.extend(token);
        node.awaitStopped(token);
        call.close();
    }

    // Calls `check` for a service and for a shard whose step is in its grace, with a way to grant the next token.
    private void inGrace(BiConsumer<Leadership, LongSupplier> check) throws InterruptedException {
        for (boolean isShard : List.of(false, true)) {
            Semaphore step = new Semaphore(0);
            Work work = lead -> {
                leads.add(lead);
                if (lead == leads.element()) step.acquireUninterruptibly();
            };
            Election patient = orders.grace(Duration.ofHours(1));
            Call call = isShard ? patient.leadShards(1, work) : patient.lead(work);
            LongSupplier grant = isShard ? () -> node.grantShard(0) : node::grant;
            node.setLease(Duration.ofHours(1));
            long token = grant.getAsLong();
            await(() -> !leads.isEmpty());
            node.revoke(token, "transfer");
            leads.element().ended().toCompletableFuture().join();
            check.accept(leads.element(), grant);
            step.release();
            call.close();
            leads.clear();
        }
    }

    void testAStepInItsGraceGetsTheDeadlinesOfTheNextToken() throws InterruptedException {
        inGrace((step, grant) -> {
            node.setLease(Duration.ofHours(10));
            long next = grant.getAsLong();
            await(() -> step.timeLeft().toHours() > 1);
            node.setLease(Duration.ofHours(100));
            node.extend(next);
            await(() -> step.timeLeft().toHours() > 10);
            expect(step.mayAct(), false);
        });
    }

    void testADeadlineThatHasPassedNeverComesBack() throws InterruptedException {
        inGrace((step, grant) -> {
            node.setLease(Duration.ofMillis(1));
            node.extend(step.token());
            await(() -> step.timeLeft().isZero());
            node.setLease(Duration.ofHours(1));
            node.extend(step.token());
            node.extend(grant.getAsLong());
            LockSupport.parkNanos(500_000_000);
            expect(step.timeLeft(), Duration.ZERO);
        });
    }

    void testWorkThatOutlastsItsGraceIsInterruptedAndThatIsLogged() throws InterruptedException {
        BlockingQueue<String> log = new LinkedBlockingQueue<>();
        onLog(log::add);
        Call call = orders.grace(Duration.ofMillis(300)).leadShards(12, this::sleep);
        node.grantShard(3);
        leads.take();
        call.close();
        expect(log.take().contains("has not stopped within its grace of 0.3 s"), true);
    }

    void testAJobMayActInItsGraceUnlessItsSessionIsLost() {
        Election patient = orders.grace(Duration.ofHours(1));
        CompletableFuture<Long> token = CompletableFuture.supplyAsync(node::grant);
        expect(patient.once(Duration.ofDays(1), job -> {
            node.revoke(token.join(), "shutdown");
            Thread.sleep(300);
            expect(job.mayAct(), true);
        }), true);
        expect(node.awaitStopped(token.join()), OptionalInt.of(0));
        CompletableFuture<Long> next = CompletableFuture.supplyAsync(node::grant);
        expect(thrown(BellwetherException.class, () -> patient.once(Duration.ofDays(1), job -> {
            node.revoke(next.join(), "shutdown");
            node.lose("silent", "nothing was heard");
            sleep(job);
        })).code(), "interrupted");
    }

    void testTheWorkMayCloseItsOwnCall() throws InterruptedException {
        CompletableFuture<Call> call = new CompletableFuture<>();
        call.complete(orders.lead(lead -> call.join().close()));
        node.awaitStopped(node.grant());
        call.join().await();
    }

    void testAJobRunsInTheCallersThreadAndPassesItsFailureOn() {
        Thread caller = Thread.currentThread();
        CompletableFuture.runAsync(node::skip);
        expect(orders.once(Duration.ofDays(1), this::sleep), false);
        CompletableFuture<Long> token = CompletableFuture.supplyAsync(node::grant);
        IOException failure = new IOException("no data");
        expect(thrown(BellwetherException.class, () -> orders.once(Duration.ofDays(1), job -> {
            expect(Thread.currentThread(), caller);
            throw failure;
        })).getCause(), failure);
        expect(node.hasStarted(token.join()), true);
        expect(node.awaitStopped(token.join()), OptionalInt.of(1));
    }

    void testOnlyTheCallersOwnInterruptOutlastsAJob() {
        CompletableFuture<Long> token = CompletableFuture.supplyAsync(node::grant);
        expect(thrown(BellwetherException.class, () -> orders.once(Duration.ofDays(1), job -> {
            node.revoke(token.join(), "shutdown");
            job.ended().toCompletableFuture().join();
        })).code(), "interrupted");
        expect(Thread.interrupted(), false);
        Thread.currentThread().interrupt();
        Runnable call = () -> orders.once(Duration.ofDays(1), this::sleep);
        expect(thrown(BellwetherException.class, call).code(), "cancelled");
        expect(Thread.interrupted(), true);
    }

    void testTheCallersInterruptDuringAJobIsNotLost() {
        CompletableFuture.runAsync(node::grant);
        expect(thrown(BellwetherException.class, () -> orders.once(Duration.ofDays(1), job -> {
            Thread.currentThread().interrupt();
            sleep(job);
        })).code(), "cancelled");
        expect(Thread.interrupted(), true);
    }

    void testCallsOfALockRunOneAfterTheOtherInTheirOwnThreads() throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(16);
        AtomicInteger inside = new AtomicInteger();
        List<Future<Long>> calls = new ArrayList<>();
        for (int i = 0; i < 32; i++) {
            calls.add(threads.submit(() -> {
                Thread caller = Thread.currentThread();
                return orders.lock(lock -> {
                    expect(List.of(inside.incrementAndGet(), Thread.currentThread()), List.of(1, caller));
                    Thread.sleep(5);
                    inside.decrementAndGet();
                    return lock.token();
                });
            }));
        }
        List<Long> tokens = new ArrayList<>();
        for (int i = 0; i < 32; i++) tokens.add(node.grant());
        for (Future<Long> call : calls) expect(tokens.remove(call.get()), true);
        threads.shutdown();
    }

    void testALockPassesTheExceptionOfItsWorkOnAndIsFreeOnlyIfThatLeavesNothingRunning() {
        node.setLease(Duration.ofSeconds(5)); // So short that `lead` would wait for the deadline.
        for (boolean releases : List.of(true, false)) {
            CompletableFuture<Long> token = CompletableFuture.supplyAsync(node::grant);
            IllegalStateException failure = new IllegalStateException("no data");
            expect(thrown(IllegalStateException.class, () -> orders.releaseOnError(releases).lock(lock -> {
                throw failure;
            })), failure);
            expect(node.hasStopped(token.join()), releases);
        }
    }

    void testWorkThatLosesItsLockIsToldAndFailsThoughItReturns() {
        Map<String, LongConsumer> ends = Map.of("shutdown", token -> node.revoke(token, "shutdown"),
                "silent", token -> node.lose("silent", "nothing was heard"), "expired", token -> {
                    node.setLease(Duration.ofMillis(1));
                    node.extend(token);
                });
        ends.forEach((reason, end) -> {
            node.setLease(Duration.ofHours(1));
            CompletableFuture.runAsync(node::grant);
            BellwetherException error = thrown(BellwetherException.class, () -> orders.lock(lock -> {
                CompletableFuture.runAsync(() -> end.accept(lock.token()));
                return lock.ended().toCompletableFuture().join();
            }));
            expect(error.code() + ": " + error.getMessage(),
                    "interrupted: the lock was lost while the work ran: " + reason);
            expect(Thread.interrupted(), false);
        });
    }

    void testALockIsInterruptedIfItsDaemonHasDied() {
        CompletableFuture.runAsync(node::grant);
        expect(thrown(BellwetherException.class, () -> orders.tryLock(lock -> node.vanish())).code(), "interrupted");
    }

    void testAGrantThatHasRunOutIsNoRunOfALock() {
        CompletableFuture<Long> call = CompletableFuture.supplyAsync(() -> orders.lock(Leadership::token));
        node.setLease(Duration.ZERO);
        node.revoke(node.grant(), "shutdown");
        node.setLease(Duration.ofHours(1));
        expect(node.grant(), call.join());
    }

    void testANestedCallWaitsForItselfAndItsTimeoutLeavesTheOuterLockAlone() {
        BlockingQueue<String> log = new LinkedBlockingQueue<>();
        onLog(log::add);
        CompletableFuture.runAsync(node::grant);
        expect(orders.lock(lock -> orders.tryLock(this::sleep)), false);
        expect(log.peek(), null);
    }

    void testALockThatAnotherNodeHoldsTimesOut() {
        node.announce("b", Map.of());
        BellwetherException error = thrown(BellwetherException.class,
                () -> orders.timeout(Duration.ofMillis(300)).lock(Leadership::token));
        // After a stall, the call may not have heard of the holder yet. A try-lock waits for that.
        expect(error.code() + ": " + error.getMessage().split(":")[0],
                "timeout: this call did not get the lock within 0.3 s");
        expect(orders.tryLock(this::sleep), false);
        thrown(IllegalArgumentException.class, () -> orders.priority(7).lock(Leadership::token));
    }

    void testALockTriesAgainAfterALimitAndLogsNothing() {
        BlockingQueue<String> log = new LinkedBlockingQueue<>();
        onLog(log::add);
        CompletableFuture<Long> call = CompletableFuture.supplyAsync(() -> orders.lock(Leadership::token));
        node.lose("limit", "too many new names");
        expect(node.grant(), call.join());
        expect(log.peek(), null);
    }

    void testATryLockWaitsThroughALimit() {
        CompletableFuture<Boolean> call = CompletableFuture.supplyAsync(() -> orders.tryLock(lock -> { }));
        for (int i = 0; i < 3; i++) node.lose("limit", "too many new names");
        node.grant();
        expect(call.join(), true);
    }

    void testAWaitThatGivesUpNamesItsPresentCause() {
        Election hasty = orders.timeout(Duration.ofSeconds(2));
        Runnable lock = () -> hasty.lock(Leadership::token);
        Runnable once = () -> hasty.once(Duration.ofDays(1), this::sleep);
        node.announce("b", Map.of());
        expect(reasonOf(lock), "held");
        CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS).execute(() -> node.announce(null, Map.of()));
        expect(reasonOf(lock), "");
        expect(reasonOf(once), "");
        node.announce("b", Map.of());
        CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS).execute(node::vanish);
        expect(reasonOf(lock), "no_daemon");
        expect(reasonOf(once), "no_daemon");
        Throwable ofService = hasty.lead(this::sleep).completion().handle((none, error) -> error.getCause())
                .toCompletableFuture().join();
        expect(((BellwetherException) ofService).reason(), "no_daemon");
    }

    void testATryLockThatStaysAtALimitNamesIt() throws InterruptedException {
        Thread refusals = new Thread(() -> {
            while (!Thread.currentThread().isInterrupted()) node.lose("limit", "too many new names");
        });
        refusals.setUncaughtExceptionHandler((thread, interruptedWait) -> { });
        refusals.start();
        BellwetherException error = thrown(BellwetherException.class, () -> orders.tryLock(this::sleep));
        refusals.interrupt();
        refusals.join();
        expect(error.reason() + ": " + error.getMessage(),
                "limit: this call did not get the lock within 0 s: too many new names");
    }

    void testATryLockWhoseWorkHasBegunNeverReturnsFalse() {
        CompletableFuture.runAsync(node::grant);
        Election inner = orders.timeout(Duration.ofSeconds(2));
        expect(reasonOf(() -> orders.tryLock(lock -> inner.lock(Leadership::token))), "held");
    }

    void testALeaderThatIsStoppedWhileItWaitsForALockHasNotFailed() throws InterruptedException {
        BlockingQueue<String> log = new LinkedBlockingQueue<>();
        onLog(log::add);
        try (FakeNode other = new FakeNode()) {
            Call call = orders.lead(lead -> {
                leads.add(lead);
                Election.named("stock").runDir(other.runDir()).lock(Leadership::token);
            });
            node.grant();
            leads.take();
            call.close();
        }
        expect(log.peek(), null);
    }

    void testWorkThatFailsAfterItsDeadlineDoesNotEndTheCall() {
        Semaphore pause = new Semaphore(0);
        node.setLease(Duration.ofSeconds(5));
        Call call = orders.executor(task -> {
            new Thread(task).start();
            pause.acquireUninterruptibly(); // The thread of the session stands still, as in a pause of the JVM.
        }).lead(lead -> {
            while (!lead.timeLeft().isZero()) Thread.sleep(50);
            throw new IOException("the fence has refused the token");
        });
        onLog(text -> pause.release(1000));
        node.awaitStopped(node.grant());
        node.grant();
        call.close();
    }

    void testALoggerOrAnExecutorThatFailsKeepsNoLeadership() {
        onLog(text -> {
            throw new OutOfMemoryError();
        });
        Call call = orders.lead(lead -> {
            throw new OutOfMemoryError();
        });
        expect(node.awaitStopped(node.grant()), OptionalInt.of(1));
        call.close();
        call = orders.executor(task -> {
            throw new NoClassDefFoundError();
        }).lead(this::sleep);
        expect(node.awaitStopped(node.grant()), OptionalInt.of(1));
        call.close();
    }

    void testAnInterruptOfItsOwnThreadEndsTheCall() throws InterruptedException {
        Call call = orders.executor(task -> Thread.currentThread().interrupt()).lead(this::sleep);
        node.awaitStopped(node.grant());
        call.await();
    }

    void testTheEndTakesNoThreadForEachTimeThatItWasAskedFor() throws InterruptedException {
        Call call = orders.lead(this::sleep);
        node.grant();
        Leadership lead = leads.take();
        for (int i = 0; i < 500; i++) lead.ended();
        long before = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
        call.close();
        expect(lead.ended().toCompletableFuture().join(), "left");
        expect(ManagementFactory.getThreadMXBean().getTotalStartedThreadCount() < before + 50, true);
    }

    void testACheckedExceptionOfAListenerIsLogged() throws InterruptedException {
        BlockingQueue<String> log = new LinkedBlockingQueue<>();
        onLog(log::add);
        Call watch = orders.watch(news -> throwAsKotlinDoes(new IOException("no route")));
        expect(log.poll(1, TimeUnit.MINUTES), "orders: the listener has failed");
        watch.close();
    }

    void testSleepCountsAlsoWhereTheUptimeIsThatOfAContainer() throws ReflectiveOperationException {
        long second = 1_000_000_000;
        Object line = inner("Line", null, Map.of("monotonic_valid_until_ns", 1001 * second,
                "clock_ns", 1000 * second, "valid_until_ns", 1001 * second));
        Object deadline = inner("Deadline", "of", null, line, inner("Moment", null, 1000 * second, 5 * second, 0));
        for (int slept : List.of(0, 2)) {
            Object now = inner("Moment", null, 1000 * second, (5 + slept) * second, 0);
            expect((long) inner("Deadline", "timeLeft", deadline, now) > 0, slept == 0);
        }
    }

    // Calls a method of an internal class on the first argument, or without a method its constructor.
    private static Object inner(String type, String method, Object... args) throws ReflectiveOperationException {
        Class<?> found = Class.forName("bellwether." + type);
        if (method == null) {
            var constructor = found.getDeclaredConstructors()[0];
            constructor.setAccessible(true);
            return constructor.newInstance(args);
        }
        var named = Arrays.stream(found.getDeclaredMethods()).filter(each -> each.getName().equals(method))
                .findAny().orElseThrow();
        named.setAccessible(true);
        return named.invoke(args[0], Arrays.copyOfRange(args, 1, args.length));
    }

    void testAShardFailsOrHangs() {
        Call call = orders.stuckAfter(Duration.ofSeconds(2)).leadShards(12, lead -> {
            if (lead.shard() == 1) new Semaphore(0).acquireUninterruptibly();
            throw new IOException("a bad order");
        });
        for (int shard : List.of(0, 1)) {
            long token = node.grantShard(shard);
            expect(List.of(node.awaitStopped(token), node.wasStuck(token)), List.of(OptionalInt.of(1), shard == 1));
        }
        call.close();
    }

    void testWorkThatWaitsInTheExecutorHoldsUpNoHandOver() throws InterruptedException {
        ExecutorService one = Executors.newSingleThreadExecutor();
        Call call = orders.executor(one).leadShards(12, this::sleep);
        long first = node.grantShard(3);
        leads.take();
        BlockingQueue<String> log = new LinkedBlockingQueue<>();
        onLog(log::add);
        long queued = node.grantShard(4);
        expect(log.take().contains("still waits for the executor"), true);
        node.revoke(queued, "drain");
        node.awaitStopped(queued);
        call.close();
        expect(node.hasStopped(first), true);
        expect(CompletableFuture.supplyAsync(Thread::interrupted, one).join() || !leads.isEmpty(), false);
        one.shutdown();

        call = orders.executor(Runnable::run).leadShards(12, this::sleep);
        expect(node.awaitStopped(node.grantShard(3)), OptionalInt.of(1));
        call.close();
    }

    void testAShardThatOnlyWaitsHasNoThread() throws InterruptedException {
        ExecutorService one = Executors.newSingleThreadExecutor();
        int before = Thread.activeCount();
        Call call = orders.executor(one).leadShardsAsync(240, lead -> {
            leads.add(lead);
            return lead.ended();
        });
        for (int shard = 0; shard < 24; shard++) {
            long token = node.grantShard(shard);
            expect(leads.take().token(), token);
        }
        expect(Thread.activeCount() < before + 8, true);
        call.close();
        expect(node.hasStopped(1001), true);
        one.shutdown();
    }

    void testMetadataArrivesAsItWasGiven() throws InterruptedException {
        Map<String, ?> metadata = Map.of("a \"b\"\\\n\u00e4\ud83d\ude00", Arrays.asList(-1L, true, null, Map.of()));
        BlockingQueue<Announcement> news = new LinkedBlockingQueue<>();
        Call watch = orders.watch(news::add);
        expect(news.take().leader(), Optional.empty());
        node.announce("b", metadata);
        expect(news.take().metadata(), metadata);
        watch.close();
        node.announceShard(3, "c", metadata);
        expect(orders.owner(3).leader(), Optional.of("c"));
        thrown(IllegalArgumentException.class, () -> orders.metadata(Map.of("load", 0.5)));
        thrown(IllegalArgumentException.class, () -> orders.stuckAfter(Duration.ZERO));
        thrown(IllegalArgumentException.class, () -> orders.owner(-1));
        thrown(IllegalArgumentException.class, () -> Election.named(""));
    }
}
