package bellwether.testing;

import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** What every daemon refuses, and which of its refusals are final, so that the fake node does the same. */
record Refusal(int status, String code, String text) {
    static final Set<String> FINAL_REASONS = Set.of("exists", "node_stands", "observer", "forbidden", "bad_request",
            "overlap", "clock", "interrupted", "other_command", "running", "no_run", "ambiguous", "done", "unable",
            "succeeded", "not_known", "not_past", "deadlock");

    private static final String NAME_RULE = "the name of an election has 1 to 64 of [a-zA-Z0-9_-]";
    private static final String SET_RULE = "the name of a set of shards may have 60 characters";
    private static final String PERIOD_RULE = "once_per must divide an hour (1s, 90s, 15m, 1h), divide a day (2h, "
            + "12h), or be 1 to 7 whole days (1d, 7d): take the longest one that is not above the shortest gap between "
            + "two calls";
    private static final String METADATA_RULE = "the body is the metadata: one JSON object without fractions";

    private static final Pattern JSON_STRING = Pattern.compile("\"(?:\\\\.|[^\"\\\\]++)*+\"");
    private static final Pattern FRACTION = Pattern.compile("[0-9][.eE]");
    private static final int HOUR = 3600;
    private static final int DAY = 24 * HOUR;

    static Optional<Refusal> of(Exchange request) {
        String name = request.path.replaceFirst("/[^/]*/?", "");
        if (!name.matches("[a-zA-Z0-9_-]{0,64}")) { // No name means the election "default".
            return Optional.of(new Refusal(404, "bad_name", NAME_RULE));
        }
        if (request.query.containsKey("shards") && name.length() > 60) return badRequest(SET_RULE);
        String period = request.query.getOrDefault("once_per", ""); // The library sends each period as seconds.
        if (period.matches("[-.0-9]+") && !isPeriod(period)) return badRequest(PERIOD_RULE);
        if (FRACTION.matcher(JSON_STRING.matcher(request.body).replaceAll("")).find()) return badRequest(METADATA_RULE);
        return Optional.empty();
    }

    private static Optional<Refusal> badRequest(String text) {
        return Optional.of(new Refusal(400, "bad_request", text));
    }

    private static boolean isPeriod(String text) {
        int seconds = text.matches("0*[0-9]{1,6}") ? Integer.parseInt(text) : 0;
        if (seconds == 0 || seconds > 7 * DAY) return false;
        return seconds <= HOUR ? HOUR % seconds == 0 : DAY % seconds == 0 || seconds % DAY == 0;
    }
}
