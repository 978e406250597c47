// The program for Java. __init__.py describes it.
import bellwether.BellwetherException;
import bellwether.Election;
import bellwether.Leadership;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

public class Locker {
    private static final Map<String, String> ORDERS = new ConcurrentHashMap<>();

    public static void main(String[] args) {
        Map<String, Thread> threads = new HashMap<>();
        if (System.getenv("GRACEFUL") != null) {
            Thread main = Thread.currentThread();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> finishTasks(main, threads.values())));
        }
        for (Scanner lines = new Scanner(System.in); lines.hasNextLine();) {
            String[] words = lines.nextLine().split("[ =]");
            String call = words[0];
            switch (words[1]) {
                case "cancel" -> threads.get(call).interrupt();
                case "lock" -> {
                    Map<String, Long> options = new HashMap<>();
                    for (int at = 3; at < words.length; at += 2) options.put(words[at], Long.valueOf(words[at + 1]));
                    threads.put(call, new Thread(() -> lock(call, words[2], options)));
                    threads.get(call).start();
                }
                default -> ORDERS.put(call, words[1]);
            }
        }
    }

    // As an executor does at a shutdown.
    private static void finishTasks(Thread main, Collection<Thread> tasks) {
        say("program", "told");
        try {
            main.join();
            for (Thread task : tasks) task.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void lock(String call, String name, Map<String, Long> options) {
        Election election = Election.named(name).forks(options.containsKey("forks"))
                .releaseOnError(options.containsKey("release_on_error"));
        long timeout = options.getOrDefault("timeout", -1L);
        if (timeout > 0) election = election.timeout(Duration.ofMillis(timeout));
        if (options.containsKey("stuck_after")) {
            election = election.stuckAfter(Duration.ofMillis(options.get("stuck_after")));
        }
        say(call, "asks");
        try {
            if (timeout != 0) {
                say(call, "gives result " + election.lock(held -> work(call, name, held)));
            } else if (election.tryLock(held -> work(call, name, held))) {
                say(call, "gives result result of " + call);
            } else {
                say(call, "gives timeout (held) false, so another call holds the lock");
            }
        } catch (BellwetherException e) {
            String reason = e.code().equals("timeout") ? "(" + e.reason() + ") " : "";
            say(call, "gives " + e.code().replace("bad_request", "refused") + " " + reason + e.getMessage());
        } catch (IllegalStateException e) {
            say(call, "gives error " + e.getMessage());
        }
    }

    private static String work(String call, String name, Leadership held) throws InterruptedException {
        say(call, "begins " + held.token());
        try {
            obey(call, name, held);
            return "result of " + call;
        } finally {
            say(call, "ends");
        }
    }

    private static void obey(String call, String name, Leadership held) throws InterruptedException {
        String order = "wait";
        while (order.equals("wait") || order.equals("hang")) {
            boolean isInterrupted = Thread.interrupted();
            LockSupport.parkNanos(50_000_000);
            order = ORDERS.getOrDefault(call, "wait");
            if (order.equals("hang")) continue;
            if (order.equals("sleep") || order.equals("regret")) held.ended().toCompletableFuture().join();
            if (!held.mayAct()) {
                say(call, "told");
                if (order.equals("regret")) throw new IllegalStateException("error of " + call);
                return;
            }
            if (isInterrupted) throw new InterruptedException();
        }
        if (order.equals("fail")) throw new IllegalStateException("error of " + call);
        if (order.equals("exit")) System.exit(3);
        if (order.equals("nest")) lock(call + "-inner", name, Map.of("timeout", 500L));
    }

    private static void say(String call, String event) {
        System.out.print(call + " " + System.currentTimeMillis() + " " + event + "\n"); // One write, unlike println.
    }
}
