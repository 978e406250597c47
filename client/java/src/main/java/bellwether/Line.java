package bellwether;

import bellwether.internal.Json;
import java.util.List;
import java.util.Map;

/** One JSON object from the daemon. A field that it lacks is empty, 0 or false. */
record Line(Map<String, Object> fields) {
    static Line of(String json) {
        try {
            return new Line(Json.read(json));
        } catch (IllegalArgumentException e) {
            throw new BellwetherException("no_daemon", "the answer is not that of a bellwether daemon: " + json, e);
        }
    }

    String text(String key) {
        return fields.get(key) instanceof String text ? text : "";
    }

    long number(String key) {
        return fields.get(key) instanceof Number number ? number.longValue() : 0;
    }

    boolean is(String key) {
        return Boolean.TRUE.equals(fields.get(key));
    }

    List<?> list(String key) {
        return fields.get(key) instanceof List<?> list ? list : List.of();
    }
}
