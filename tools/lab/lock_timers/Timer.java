// The program for Java. tools/compare_clients.py describes it.
import bellwether.Election;
import java.util.concurrent.atomic.AtomicInteger;

public final class Timer {
    private static final AtomicInteger LOCKS = new AtomicInteger();

    private Timer() {
    }

    public static void main(String[] words) {
        int first = Integer.parseInt(words[1]);
        int last = first + Integer.parseInt(words[2]);
        for (int caller = 0; caller < Integer.parseInt(words[0]); caller++) new Thread(() -> call(first, last)).start();
    }

    private static void call(int first, int last) {
        try {
            while (LOCKS.get() < last) Election.named("timed").lock(held -> work(first, last));
        } catch (Exception error) {
            throw new IllegalStateException(error);
        }
    }

    private static int work(int first, int last) {
        int number = LOCKS.incrementAndGet();
        if (number == first || number == last) {
            long used = ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
            System.out.println(System.nanoTime() / 1000 + " " + used / 1000);
        }
        return number;
    }
}
