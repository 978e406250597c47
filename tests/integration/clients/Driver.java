// Uses the Java library as tests/integration/clients_test.py asks.
import bellwether.Announcement;
import bellwether.Election;
import bellwether.Leadership;
import java.io.BufferedReader;
import java.io.FileWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

public class Driver {
    private static final Map<String, String> ENV = System.getenv();
    private static final String HOST = ENV.getOrDefault("HOST", "");
    private static final BufferedReader ORDERS = new BufferedReader(new InputStreamReader(System.in));

    public static void main(String[] args) throws Exception {
        String word = args[1];
        Election orders = named("orders").metadata(Map.of("host", HOST)).forks(ENV.containsKey("FORKS"));
        switch (args[0]) {
            case "work" -> named("jobs").metadata(Map.of("host", HOST)).lead(lead -> writeSteps(lead, word)).await();
            case "lead" -> named(word).priority(7).forks(true).lead(Driver::obey).await();
            case "once" -> once(seconds(word));
            case "watch" -> watch(named(word));
            case "share" -> orders.leadShards(Integer.parseInt(ENV.getOrDefault("SHARDS", "6")),
                    lead -> writeSteps(lead, word + "/orders-" + lead.shard() + ".journal")).await();
            case "shards" -> orders.leadShards(Integer.parseInt(word), Driver::byNumber).await();
            default -> say("owner", orders.owner(Integer.parseInt(word), Duration.ofMinutes(1)));
        }
    }

    private static Duration seconds(String text) {
        return Duration.parse("PT" + text + "S");
    }

    private static Election named(String name) {
        Election election = Election.named(name);
        if (ENV.containsKey("TIMEOUT")) election = election.timeout(seconds(ENV.get("TIMEOUT")));
        if (ENV.containsKey("GRACE")) election = election.grace(seconds(ENV.get("GRACE")));
        if (ENV.containsKey("RELEASE_ON_ERROR")) election = election.releaseOnError(true);
        election = election.exitWhenStuck(ENV.containsKey("EXIT_WHEN_STUCK"));
        return ENV.containsKey("STUCK_AFTER") ? election.stuckAfter(seconds(ENV.get("STUCK_AFTER"))) : election;
    }

    private static long bootTime() {
        return System.nanoTime() + Long.parseLong(ENV.get("SLEPT_NS"));
    }

    private static void writeSteps(Leadership lead, String path) throws IOException, InterruptedException {
        String rest = " " + lead.token() + " " + ProcessHandle.current().pid() + " " + HOST + "\n";
        try (FileWriter journal = new FileWriter(path, true)) {
            for (String word = "start "; true; word = "work ") {
                long at = bootTime();
                if (!lead.mayAct()) return;
                journal.append(word + at + rest).flush();
                while (Files.exists(Path.of(path + ".slow-on-" + HOST))) {
                    journal.append("work " + bootTime() + rest).flush();
                    Thread.interrupted();
                    LockSupport.parkNanos(10_000_000);
                }
                while (Files.exists(Path.of(path + ".hangs-on-" + HOST))) {
                    Thread.interrupted();
                    LockSupport.parkNanos(50_000_000);
                }
                Thread.sleep(50);
            }
        }
    }

    private static String awaitInterrupt(Leadership lead) {
        if (ENV.containsKey("GRACE")) return lead.ended().toCompletableFuture().join(); // The interrupt comes later.
        while (!Thread.interrupted()) LockSupport.park();
        return lead.reason().orElseThrow() + " " + lead.mayAct();
    }

    private static void obey(Leadership lead) throws IOException {
        System.out.println("leads " + lead.token());
        String order = ORDERS.readLine();
        for (; "wait".equals(order); order = ORDERS.readLine()) System.out.println("ended " + awaitInterrupt(lead));
        if ("fail".equals(order)) throw new IOException("the work has failed");
    }

    private static void byNumber(Leadership lead) throws IOException {
        System.out.println("leads " + lead.shard() + " of " + lead.shards() + " with " + lead.token());
        if (lead.shard() == 1) throw new IOException("the work has failed");
        if (lead.shard() > 1) System.out.println("ended " + lead.shard() + " " + awaitInterrupt(lead));
        if (lead.shard() == 2) ORDERS.readLine();
    }

    private static void once(Duration per) throws InterruptedException {
        if (ENV.containsKey("EARLY")) {
            long due = (System.currentTimeMillis() + 1200) / 1000;
            System.out.println("due " + due);
            Thread.sleep(Math.max(0, 1000 * due - 200 - System.currentTimeMillis()));
        }
        if (ENV.containsKey("MAKE_UP")) {
            Instant at = Instant.ofEpochSecond(Long.parseLong(ENV.get("AT")));
            if (ENV.containsKey("AGAIN")) {
                named("report").makeUpAgain(per, at.atZone(ZoneId.of("UTC")), Driver::job);
            } else {
                named("report").makeUp(per, at.atZone(ZoneId.of("UTC")), Driver::job);
            }
            return;
        }
        boolean ran;
        if (ENV.containsKey("AT")) {
            Instant at = Instant.ofEpochSecond(Long.parseLong(ENV.get("AT")));
            ran = named("report").once(per, at.atZone(ZoneId.of(ENV.getOrDefault("ZONE", "UTC"))), Driver::job);
        } else {
            ran = named("report").once(per, Driver::job);
        }
        System.out.println("ran " + ran);
    }

    private static void job(Leadership job) throws IOException {
        System.out.println("slot " + job.slot().getEpochSecond());
        obey(job);
    }

    private static void watch(Election election) throws InterruptedException {
        System.out.println("asked " + election.leader().leader().orElse("-"));
        election.watch(news -> say("leader", news)).await();
    }

    private static void say(String word, Announcement news) {
        System.out.println(word + " " + news.leader().orElse("-") + " " + news.metadata().getOrDefault("host", "-"));
    }
}
