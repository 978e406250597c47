package bellwether;

import bellwether.internal.Platform;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds the daemon of this host, by the same rules as the command `bellwether`. */
final class Finder {
    private static final Path SYSTEM_BASE = Path.of("/run/bellwether");
    private static final int DEEPEST = 4; // A limit in case that a large folder is searched.
    private static final int TYPE_OF_FILE = 0xf000;
    private static final int SOCKET = 0xc000;
    private static final String HOW = "with runDir() or with BELLWETHER_RUN_DIR in the environment";

    private final List<Path> nodes = new ArrayList<>();
    private Path denied;

    private Finder() { }

    /** Returns the one node that fits. Throws a BellwetherException if several do, and an IOException if none yet. */
    static SocketAddress find(Path runDir) throws IOException {
        String variable = System.getenv().getOrDefault("BELLWETHER_RUN_DIR", "");
        Path given = runDir != null || variable.isEmpty() ? runDir : Path.of(variable);
        if (!Platform.IS_LINUX) return findFake(given);
        Finder finder = new Finder();
        if (given == null) return finder.findByDefault(user());
        finder.visit(given, DEEPEST);
        return finder.result(List.of(given));
    }

    private static SocketAddress findFake(Path given) throws IOException {
        if (given == null || !Files.exists(given.resolve(Platform.PORT_FILE))) {
            throw new BellwetherException("forbidden", "bellwether needs Linux, and this is " + Platform.NAME + ": run "
                    + "the program in a container beside bellwetherd, or test it with bellwether.testing.FakeNode");
        }
        String port = Files.readString(given.resolve(Platform.PORT_FILE));
        return new InetSocketAddress("127.0.0.1", Integer.parseInt(port));
    }

    private SocketAddress findByDefault(long user) throws IOException {
        List<Path> bases = defaultBases(user);
        bases.forEach(base -> visit(base, DEEPEST));
        if (nodes.isEmpty() && denied == null) {
            trialBases(user).stream().filter(base -> isOurs(base, user)).forEach(base -> visit(base, DEEPEST));
        }
        if (nodes.size() > 1) nodes.removeIf(node -> !answers(node)); // A killed daemon leaves its folder behind.
        return result(bases);
    }

    private static List<Path> defaultBases(long user) {
        if (user == 0) return List.of(SYSTEM_BASE);
        String runtime = System.getenv().getOrDefault("XDG_RUNTIME_DIR", "");
        if (runtime.startsWith("/")) return List.of(Path.of(runtime, "bellwether"), SYSTEM_BASE);
        Path own = Path.of("/tmp/bellwether-" + user);
        return isOurs(own, user) ? List.of(own, SYSTEM_BASE) : List.of(SYSTEM_BASE);
    }

    // Where tools/mesh.sh and `bellwetherd --dev` run their nodes. The latter always leads, so it must not take the
    // place of a real daemon that is down.
    private static List<Path> trialBases(long user) {
        Stream<Path> signs = Stream.of("/etc/bellwether/mesh.toml", "/etc/bellwether.toml", "/tmp/bellwether-" + user,
                "/run/user/" + user + "/bellwether").map(Path::of);
        Path meshes = Path.of("/tmp/bellwether-mesh-" + user);
        return Stream.concat(signs, defaultBases(user).stream()).allMatch(Files::notExists)
                ? List.of(meshes, Path.of("/tmp/bellwether-dev-" + user)) : List.of(meshes);
    }

    // The effective one. The JDK has no call for it.
    private static long user() throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1)) {
            if (line.startsWith("Uid:")) return Long.parseLong(line.split("\t")[2]);
        }
        throw new IOException("/proc/self/status names no user: name the run directory of the daemon " + HOW);
    }

    // Any user can make a folder in /tmp.
    private static boolean isOurs(Path folder, long user) {
        try {
            int owner = (Integer) Files.getAttribute(folder, "unix:uid", LinkOption.NOFOLLOW_LINKS);
            return Integer.toUnsignedLong(owner) == user && Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS);
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isSocket(Path file) {
        try {
            return ((Integer) Files.getAttribute(file, "unix:mode") & TYPE_OF_FILE) == SOCKET;
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean answers(Path node) {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.configureBlocking(false);
            return channel.connect(addressOf(node));
        } catch (IOException e) {
            return false;
        }
    }

    private static SocketAddress addressOf(Path node) {
        return UnixDomainSocketAddress.of(node.resolve(Platform.SOCKET));
    }

    private void visit(Path folder, int depth) {
        if (isSocket(folder.resolve(Platform.SOCKET))) {
            nodes.add(folder);
            return;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            for (Path entry : entries) {
                if (depth > 0 && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) visit(entry, depth - 1);
            }
        } catch (AccessDeniedException e) {
            denied = folder;
        } catch (IOException | DirectoryIteratorException e) {
            // No daemon has made it yet.
        }
    }

    private SocketAddress result(List<Path> bases) throws IOException {
        if (nodes.size() == 1) return addressOf(nodes.get(0));
        if (!nodes.isEmpty()) {
            throw new BellwetherException("bad_request",
                    "several nodes are on this host: " + joined(nodes, ", ") + "; choose one " + HOW);
        }
        throw new IOException(denied != null
                ? "this user may not open " + denied
                        + ": run the program as the user of the daemon or as a member of its group"
                : "no daemon has run at or below " + joined(bases, " or ")
                        + ": start bellwetherd, or name its run directory " + HOW);
    }

    private static String joined(List<Path> folders, String separator) {
        return String.join(separator, folders.stream().map(Path::toString).toList());
    }
}
