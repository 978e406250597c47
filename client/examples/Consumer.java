// Consumes 12 queues, each on one host at a time. Run it on every host: java -cp JARS Consumer.java JDBC_URL
// It needs the jars of bellwether and of PostgreSQL's driver, and the tables of docs/recipes.md.
import bellwether.Election;
import bellwether.Leadership;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;

public class Consumer {
    private static final int SHARDS = 12;
    private static final String SHIP = """
            WITH taken AS (DELETE FROM orders WHERE id IN
                (SELECT id FROM orders WHERE customer %% %d = ? ORDER BY id LIMIT 100) RETURNING *)
            INSERT INTO shipments (customer, body) SELECT customer, body FROM taken ORDER BY id""".formatted(SHARDS);

    public static void main(String[] args) throws InterruptedException {
        if (args.length != 1) throw new IllegalArgumentException("name the database, as in jdbc:postgresql://db1/shop");
        // The work starts no thread, and an exception closes its connection. So the next owner need not wait.
        Election orders = Election.named("orders").stuckAfter(Duration.ofMinutes(1)).releaseOnError(true)
                .grace(Duration.ofSeconds(8)); // A hand-over or a signal lets the step finish.
        orders.leadShards(SHARDS, lead -> consume(args[0], lead)).await();
    }

    // An exception is logged, and another host takes the shard.
    private static void consume(String url, Leadership lead) throws SQLException, InterruptedException {
        Properties limits = new Properties(); // JDBC ignores interrupts, so a broken connection must time out.
        limits.setProperty("socketTimeout", "10");
        limits.setProperty("prepareThreshold", "0"); // Behind PgBouncer, the next transaction may get another session.
        try (var database = DriverManager.getConnection(url, limits);
                var fence = database.prepareStatement("CALL pass_fence(?, ?)");
                var ship = database.prepareStatement(SHIP)) {
            database.setAutoCommit(false);
            fence.setString(1, "orders-" + lead.shard());
            fence.setLong(2, lead.token());
            ship.setInt(1, lead.shard());
            while (lead.mayAct()) {
                fence.execute();
                int shipped = ship.executeUpdate();
                database.commit();
                if (shipped == 0) Thread.sleep(200);
            }
        }
    }
}
