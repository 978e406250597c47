package bellwether.testing;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The calls of locks. Those of one name get the lock one after the other, in the order in which they have asked. */
final class Locks {
    private static final class Caller {
        Exchange stream;
        boolean holds;
        boolean knowsHeld;
    }

    private final List<Caller> callers = new ArrayList<>();
    private boolean isHeldElsewhere;

    void join(Exchange stream) {
        Caller caller = new Caller();
        caller.stream = stream;
        callers.add(caller);
        tellWaiters();
    }

    void remove(Exchange stream) {
        if (callers.removeIf(caller -> caller.stream == stream)) tellWaiters();
    }

    void setHeldElsewhere(boolean isHeld) {
        isHeldElsewhere = isHeld;
        tellWaiters();
    }

    void noteGrant(Exchange stream) {
        callers.stream().filter(caller -> caller.stream == stream).forEach(caller -> caller.holds = true);
    }

    /** The call that holds the lock of this path, or is the next to get it. */
    Optional<Exchange> first(String path) {
        return callers.stream().map(caller -> caller.stream).filter(stream -> stream.path.equals(path)).findFirst();
    }

    /** The oldest call whose lock is free. */
    Optional<Exchange> next() {
        return callers.stream().filter(caller -> !caller.holds).map(caller -> caller.stream)
                .filter(stream -> first(stream.path).orElseThrow() == stream).findFirst();
    }

    // Tells each waiting call when its lock has become held or free.
    private void tellWaiters() {
        Set<String> taken = new HashSet<>();
        for (Caller caller : callers) {
            String path = caller.stream.path;
            boolean isHeld = !taken.add(path) || isHeldElsewhere;
            if (caller.holds || isHeld == caller.knowsHeld) continue;
            caller.knowsHeld = isHeld;
            String name = path.substring(path.lastIndexOf('/') + 1);
            caller.stream.say(Map.of("event", "pending", "reason", isHeld ? "held" : "not_leading",
                    "text", isHeld ? "another call holds the lock \"" + name + "\"" : "this node does not lead yet"));
        }
    }
}
