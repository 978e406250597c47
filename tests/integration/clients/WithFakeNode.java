// What only the Java library has, with its own fake node. tests/integration/clients_test.py runs it.
import bellwether.Announcement;
import bellwether.BellwetherException;
import bellwether.Call;
import bellwether.Election;
import bellwether.Leadership;
import bellwether.testing.FakeNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;

public class WithFakeNode {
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
            if (!test.getName().startsWith("test")) continue;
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
        long queued = node.grantShard(4);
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
    }
}
