package bellwether.testing;

import bellwether.internal.Json;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** One request to the fake node, and its answer. */
final class Exchange {
    final Map<String, String> query = new HashMap<>();
    String method;
    String path;
    String body;
    String secret = ""; // Only a session has one.
    private final SocketChannel channel;
    private final ByteBuffer unread = ByteBuffer.allocate(4096).flip();

    Exchange(SocketChannel channel) {
        this.channel = channel;
    }

    void readRequest() throws IOException {
        String[] words = line().split("[ ?&]");
        method = words[0];
        path = words[1];
        for (String word : words) {
            String[] pair = word.split("=", 2);
            if (pair.length == 2) query.put(pair[0], pair[1]);
        }
        int length = 0;
        for (String header = line(); !header.isEmpty(); header = line()) {
            String[] pair = header.split(": *", 2);
            if (pair[0].equalsIgnoreCase("Content-Length")) length = Integer.parseInt(pair[1]);
        }
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) bytes[i] = next();
        body = new String(bytes, StandardCharsets.UTF_8);
    }

    Map<String, Object> metadata() {
        return body.isEmpty() ? Map.of() : Json.read(body);
    }

    /** Throws when one side has hung up. */
    void awaitEnd() throws IOException {
        while (true) next();
    }

    boolean isLock() {
        return "1".equals(query.get("lock"));
    }

    long number(String parameter) {
        return Long.parseLong(query.getOrDefault(parameter, "0"));
    }

    void begin(int status) {
        write("HTTP/1.0 " + status + " \r\n\r\n");
    }

    void say(Map<String, ?> fields) {
        write(Json.write(fields) + "\n");
    }

    void write(String text) {
        try {
            channel.write(StandardCharsets.UTF_8.encode(text));
        } catch (IOException e) {
            // The program has gone.
        }
    }

    void hangUp() {
        try {
            channel.close();
        } catch (IOException e) {
            // It is closed all the same.
        }
    }

    private String line() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (byte each = next(); each != '\n'; each = next()) line.write(each);
        return line.toString(StandardCharsets.UTF_8).strip();
    }

    private byte next() throws IOException {
        if (!unread.hasRemaining()) {
            if (channel.read(unread.clear()) < 0) throw new EOFException();
            unread.flip();
        }
        return unread.get();
    }
}
