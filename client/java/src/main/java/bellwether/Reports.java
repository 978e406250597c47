package bellwether;

import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * What a session tells the daemon in the background. It sends one at a time, as a drain revokes all shards at once. The
 * daemon extends a token until it has heard.
 */
final class Reports {
    private final Session session;
    private final ExecutorService sender;

    Reports(Session session, Routine routine) {
        this.session = session;
        sender = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
            Thread thread = new Thread(task, "bellwether reports");
            thread.setDaemon(true);
            thread.setUncaughtExceptionHandler((failed, error) -> routine.abort(error));
            return thread;
        });
    }

    void add(String suffix, String fields) {
        sender.execute(() -> send(suffix, fields));
    }

    /** Gives the reports so many nanoseconds, and drops the rest. */
    void close(long patience) {
        sender.shutdown();
        try {
            sender.awaitTermination(patience, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        sender.shutdownNow();
    }

    private void send(String suffix, String fields) {
        try {
            while (!isAnswered(suffix, fields)) TimeUnit.NANOSECONDS.sleep(Routine.RETRY_AFTER);
        } catch (InterruptedException e) {
            // The stream is over.
        }
    }

    private boolean isAnswered(String suffix, String fields) {
        try {
            session.post(suffix, fields);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
