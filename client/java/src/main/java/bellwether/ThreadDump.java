package bellwether;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.management.JMException;
import javax.management.ObjectName;

/** The only list of threads that has the virtual ones. It needs Java 21, and can only go to a new file. */
final class ThreadDump {
    private ThreadDump() { }

    static List<String> stacks() throws IOException {
        Path folder = Files.createTempDirectory("bellwether-").toAbsolutePath();
        Path file = folder.resolve("threads");
        try {
            ManagementFactory.getPlatformMBeanServer().invoke(
                    new ObjectName("com.sun.management:type=HotSpotDiagnostic"), "dumpThreads",
                    new Object[] {file.toString(), "TEXT_PLAIN"},
                    new String[] {String.class.getName(), String.class.getName()});
            return List.of(Files.readString(file).split("\n\n"));
        } catch (JMException e) {
            throw new IOException("this JVM writes no dump of its threads", e);
        } finally {
            Files.deleteIfExists(file);
            Files.delete(folder);
        }
    }
}
