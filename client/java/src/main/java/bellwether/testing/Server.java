package bellwether.testing;

import bellwether.internal.Platform;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.BiConsumer;

/** The socket of the fake node. Each request has a thread. */
final class Server {
    private final ServerSocketChannel listener;

    Server(Path runDir, BiConsumer<Server, Exchange> serve) throws IOException {
        if (Platform.IS_LINUX) {
            Path socket = runDir.resolve(Platform.SOCKET);
            Files.deleteIfExists(socket);
            listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        } else {
            listener = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
            Path draft = runDir.resolve("draft"); // So that a program never reads half a number.
            Files.writeString(draft, String.valueOf(listener.socket().getLocalPort()));
            Files.move(draft, runDir.resolve(Platform.PORT_FILE), StandardCopyOption.ATOMIC_MOVE);
        }
        aside(() -> accept(serve));
    }

    static void aside(Runnable task) {
        Thread thread = new Thread(task, "bellwether fake node");
        thread.setDaemon(true);
        thread.start();
    }

    void close() throws IOException {
        listener.close();
    }

    private void accept(BiConsumer<Server, Exchange> serve) {
        try {
            while (true) {
                Exchange exchange = new Exchange(listener.accept());
                aside(() -> serve.accept(this, exchange));
            }
        } catch (IOException e) {
            // It is closed.
        }
    }
}
