package bellwether;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What the node of this host knows about the leader. Use it to find the leader, never to act as it.
 *
 * @param leader the node that leads; empty if there is none, or none is known
 * @param isLeader whether this host leads, through whichever process
 * @param token the fencing token of the leader
 * @param reason why the leader has changed, such as {@code elected}
 * @param metadata what the leader publishes. Numbers are of the type Long
 */
public record Announcement(Optional<String> leader, boolean isLeader, long token, String reason,
                           Map<String, Object> metadata) {
    static final Announcement UNKNOWN = new Announcement(Optional.empty(), false, 0, "unknown", Map.of());

    static Announcement of(Line line) {
        Map<String, Object> metadata = new LinkedHashMap<>();
        if (line.fields().get("metadata") instanceof Map<?, ?> map) {
            map.forEach((key, value) -> metadata.put((String) key, value));
        }
        return new Announcement(Optional.of(line.text("leader")).filter(name -> !name.isEmpty()), line.is("is_leader"),
                line.number("token"), line.text("reason"), Collections.unmodifiableMap(metadata));
    }
}
