package bellwether;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Follows the leader. */
final class Watch extends Routine {
    private final Consumer<Announcement> listener;
    private Announcement last;

    Watch(Options options, Consumer<Announcement> listener) {
        super(options, Grace.NONE);
        this.listener = listener;
    }

    @Override
    void run() {
        while (!isLeaving) {
            try (Connection events = new Connection(Finder.find(options.runDir), "GET", options.path("/events/"), "")) {
                stream = events;
                listen(events);
            } catch (IOException e) {
                tell(Announcement.UNKNOWN);
                LockSupport.parkNanos(pauseAfter(e));
            }
        }
    }

    @Override
    boolean isOwnThread() {
        return isCurrentThread();
    }

    @Override
    boolean waitsOnlyForExit() {
        return true; // The mesh need not hear of its end.
    }

    private void listen(Connection events) throws IOException {
        for (long heardAt = System.nanoTime(); !isLeaving; ) {
            long patience = Connection.SILENCE - (System.nanoTime() - heardAt);
            String line = events.line(patience);
            if (line == null && patience <= 0) throw new IOException("the daemon is silent");
            if (line == null) continue;
            if (line.startsWith("data:")) tell(Announcement.of(Line.of(line.substring("data:".length()))));
            heardAt = System.nanoTime(); // The time that the listener takes is no silence of the daemon.
        }
    }

    private void tell(Announcement news) {
        if (isLeaving || news.equals(last)) return;
        last = news;
        try {
            listener.accept(news);
        } catch (Exception e) { // Kotlin throws checked ones, too.
            log(Level.ERROR, "the listener has failed", e);
        }
        Thread.interrupted(); // A flag that the listener has left would end each wait at once.
    }
}
