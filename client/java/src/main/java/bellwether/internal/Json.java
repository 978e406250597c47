package bellwether.internal;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** The JSON of the daemon, as unmodifiable maps and lists, strings, longs, booleans and null. It has no fractions. */
public final class Json {
    private final String text;
    private int at;

    private Json(String text) {
        this.text = text;
    }

    /** Throws IllegalArgumentException if the text is no object. */
    public static Map<String, Object> read(String text) {
        try {
            return new Json(text).object();
        } catch (IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the JSON ends too early", e);
        }
    }

    /** Throws IllegalArgumentException for a value that metadata cannot have. */
    public static String write(Object value) {
        if (value instanceof Map<?, ?> map) {
            StringJoiner all = new StringJoiner(",", "{", "}");
            map.forEach((key, each) -> all.add(quote(String.valueOf(key)) + ":" + write(each)));
            return all.toString();
        }
        if (value instanceof Collection<?> list) {
            StringJoiner all = new StringJoiner(",", "[", "]");
            list.forEach(each -> all.add(write(each)));
            return all.toString();
        }
        if (value instanceof CharSequence) return quote(value.toString());
        if (value == null || value instanceof Boolean || value instanceof Long || value instanceof Integer
                || value instanceof Short || value instanceof Byte || value instanceof BigInteger) {
            return String.valueOf(value);
        }
        throw new IllegalArgumentException("metadata has strings, whole numbers, booleans, lists and maps, but no "
                + value.getClass().getName() + ": write " + value + " as a string");
    }

    private static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (char each : text.toCharArray()) {
            boolean isPlain = each >= ' ' && each != '"' && each != '\\';
            quoted.append(isPlain ? String.valueOf(each) : String.format("\\u%04x", (int) each));
        }
        return quoted.append('"').toString();
    }

    private Object value() {
        if (next() == '{') return object();
        if (next() == '[') return list();
        if (next() == '"') return string();
        int start = at;
        while (text.charAt(at) == '-' || Character.isLetterOrDigit(text.charAt(at))) at++;
        String word = text.substring(start, at);
        return switch (word) {
            case "null" -> null;
            case "true" -> true;
            case "false" -> false;
            default -> number(word);
        };
    }

    private static Number number(String digits) {
        try {
            return Long.valueOf(digits);
        } catch (NumberFormatException e) {
            return new BigInteger(digits);
        }
    }

    private Map<String, Object> object() {
        Map<String, Object> map = new LinkedHashMap<>();
        expect('{');
        while (!take('}')) {
            if (!map.isEmpty()) expect(',');
            String key = string();
            expect(':');
            map.put(key, value());
        }
        return Collections.unmodifiableMap(map);
    }

    private List<Object> list() {
        List<Object> list = new ArrayList<>();
        expect('[');
        while (!take(']')) {
            if (!list.isEmpty()) expect(',');
            list.add(value());
        }
        return Collections.unmodifiableList(list);
    }

    private String string() {
        StringBuilder read = new StringBuilder();
        expect('"');
        for (char each = text.charAt(at++); each != '"'; each = text.charAt(at++)) {
            read.append(each == '\\' ? escaped() : each);
        }
        return read.toString();
    }

    private char escaped() {
        char letter = text.charAt(at++);
        if (letter == 'u') {
            at += 4;
            return (char) Integer.parseInt(text, at - 4, at, 16);
        }
        int known = "bfnrt".indexOf(letter);
        return known < 0 ? letter : "\b\f\n\r\t".charAt(known);
    }

    private char next() {
        while (text.charAt(at) <= ' ') at++;
        return text.charAt(at);
    }

    private boolean take(char wanted) {
        if (next() != wanted) return false;
        at++;
        return true;
    }

    private void expect(char wanted) {
        if (!take(wanted)) throw new IllegalArgumentException("the JSON lacks " + wanted + " at " + at);
    }
}
