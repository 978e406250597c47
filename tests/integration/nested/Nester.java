// The program for Java. __init__.py describes it.
import bellwether.BellwetherException;
import bellwether.Election;
import bellwether.Work;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

public class Nester {
    public static void main(String[] args) {
        if (System.getenv("SHAPE").equals("job")) {
            Election.named(System.getenv("ELECTION") + "_job").once(Duration.ofDays(1),
                    job -> System.out.println("books"));
            return;
        }
        if (System.getenv("SHAPE").equals("pair")) {
            lock(System.getenv("OUTER"), outer -> takePair());
            return;
        }
        if (System.getenv("SHAPE").equals("chain")) {
            visit(0);
            return;
        }
        for (int number = 0; number < 4; number++) {
            String name = "order" + number;
            new Thread(() -> serve(name)).start();
        }
    }

    private static void lock(String name, Work work) {
        Election.named(System.getenv("ELECTION") + "_" + name).lock(held -> {
            work.run(held);
            return null;
        });
    }

    private static void serve(String name) {
        while (true) {
            lock(name, outer -> {
                System.out.println("holds");
                do {
                    Thread.sleep(100);
                } while (!Files.exists(Path.of("go")));
                lock("ledger", inner -> System.out.println("books"));
            });
        }
    }

    private static void takePair() throws InterruptedException {
        System.out.println("holds");
        do {
            Thread.sleep(100);
        } while (!Files.exists(Path.of("go")));
        Election inner = Election.named(System.getenv("ELECTION") + "_" + System.getenv("INNER"));
        String seconds = System.getenv("TIMEOUT");
        try {
            (seconds == null ? inner : inner.timeout(Duration.ofSeconds(Long.parseLong(seconds)))).lock(held -> {
                System.out.println("books");
                return null;
            });
        } catch (BellwetherException e) {
            if (e.code().equals("timeout")) System.out.println(e.reason() + ": " + e.getMessage());
        }
    }

    private static void visit(int page) {
        lock("page" + page % 8, held -> {
            System.out.println("visits");
            Thread.sleep(200);
            new Thread(() -> visit(page + 1)).start();
            Thread.sleep(400);
        });
    }
}
