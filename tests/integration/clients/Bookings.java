// A server whose pool works under the lock "stock", for tests/integration/java_shutdown_test.py. No work ends before
// the shutdown has begun. A line of input calls System.exit(). Its properties are whole numbers:
//   threads, tasks   the size of the pool, and what the pool has accepted
//   step, grace      the milliseconds of each work, and the grace of the lock
//   patience         for how many milliseconds the server's own hook waits for the pool
//   failures         how many works throw
//   pause            the milliseconds that a task spends outside the lock, after its work
//   rounds           each task is a loop that takes the lock so many times
//   obeys            1: that hook also stops these loops
//   inner            1: each work ends with an inner lock, which has no grace
//   tries            1: each task is an endless loop of try-locks
//   late             1: that hook then takes the lock itself
//   job              1: the tasks are scheduled jobs that ask for the lock only after the shutdown has begun
//                    2: the tasks are scheduled jobs that run their loop at once
import bellwether.BellwetherException;
import bellwether.Election;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

public class Bookings {
    private static final CountDownLatch SHUTDOWN = new CountDownLatch(1);
    private static final AtomicInteger FAILURES = new AtomicInteger(number("failures"));

    public static void main(String[] args) throws IOException {
        ExecutorService pool = Executors.newFixedThreadPool(Integer.getInteger("threads", 1));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> finish(pool)));
        for (int task = 0; task < number("tasks"); task++) {
            Runnable booking = number("tries") == 1 ? Bookings::poll : Bookings::loop;
            pool.execute(number("job") > 0 ? Bookings::report : booking);
        }
        say("serves");
        if (System.in.read() >= 0) System.exit(3);
    }

    private static void finish(ExecutorService pool) {
        SHUTDOWN.countDown();
        pool.shutdown();
        try {
            pool.awaitTermination(number("patience"), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            return;
        }
        if (number("late") == 1) book();
    }

    private static void report() {
        Election.named("report").once(Duration.ofDays(1), job -> {
            say("reports");
            if (number("job") == 1) {
                SHUTDOWN.await();
                Thread.sleep(500); // The hooks of the library have begun by then.
            }
            loop();
        });
    }

    private static void loop() {
        for (int round = 0; round < Integer.getInteger("rounds", 1); round++) {
            if (number("obeys") == 1 && SHUTDOWN.getCount() == 0) return;
            book();
        }
    }

    private static void poll() {
        while (!Election.named("stock").tryLock(lock -> work())) say("skips");
    }

    private static void book() {
        Election stock = Election.named("stock");
        if (number("grace") > 0) stock = stock.grace(Duration.ofMillis(number("grace")));
        try {
            stock.lock(lock -> work());
            say("booked");
        } catch (BellwetherException e) {
            say("gives " + e.code());
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(number("pause")));
    }

    private static Void work() throws InterruptedException, IOException {
        say("begins");
        try {
            SHUTDOWN.await();
            Thread.sleep(number("step"));
        } catch (InterruptedException e) {
            say("told");
            throw e;
        }
        if (number("inner") == 1) Election.named("ledger").lock(lock -> null);
        say("ends");
        if (FAILURES.getAndDecrement() > 0) throw new IOException("the stock is empty");
        return null;
    }

    private static int number(String property) {
        return Integer.getInteger(property, 0);
    }

    private static void say(String event) {
        System.out.print(event + "\n"); // One write, unlike println.
    }
}
