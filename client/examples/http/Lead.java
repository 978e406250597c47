// Does a short step of the leader's work again and again while this process leads: java Lead.java HTTP_SOCK
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Scanner;
import java.util.regex.Pattern;

class Lead {
    // With HTTP/1.0 the answer is plain lines after the headers, not chunks.
    static Scanner post(String socket, String path) throws IOException {
        var node = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        node.write(ByteBuffer.wrap(("POST " + path + " HTTP/1.0\r\n\r\n").getBytes()));
        return new Scanner(node);
    }

    // Enough for these flat lines; use a JSON library if your program has one.
    static String field(String key, String line) {
        var found = Pattern.compile('"' + key + "\":\"?(\\w+)").matcher(line);
        return found.find() ? found.group(1) : "";
    }

    static long number(String key, String line) {
        return Long.parseLong("0" + field(key, line));
    }

    public static void main(String[] args) throws IOException {
        long token = 0;
        String secret = "";
        String line = "";
        for (var lines = post(args[0], "/lead/jobs"); lines.hasNextLine();) {
            line = lines.nextLine();
            if (field("event", line).equals("joined")) {
                secret = field("secret", line);
            } else if (field("event", line).equals("granted")) {
                token = number("token", line);
            } else if (field("event", line).equals("revoke")) {
                token = 0; // First stop, then say so.
                var path = "/lead/jobs/stopped?token=" + field("token", line) + "&secret=" + secret;
                try (var stopped = post(args[0], path)) {
                    stopped.nextLine();
                }
            }
            long now = System.nanoTime(); // CLOCK_MONOTONIC on Linux.
            if (token != 0 && number("token", line) == token && number("monotonic_clock_ns", line) <= now
                    && now < number("monotonic_valid_until_ns", line)) {
                System.out.println("a short step with token " + token);
            }
        }
        throw new IOException("The session is over. The node said last: " + line);
    }
}
