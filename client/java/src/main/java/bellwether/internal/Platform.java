package bellwether.internal;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;

/** What differs between Linux and the systems on which only a fake node can run. */
public final class Platform {
    public static final String NAME = System.getProperty("os.name");
    public static final boolean IS_LINUX = NAME.equals("Linux");
    public static final String SOCKET = "http.sock";

    /** In the run directory of a fake node on other systems. It names a port of 127.0.0.1. */
    public static final String PORT_FILE = "fake.port";

    /** The uptime is cut to so many nanoseconds. */
    public static final long UPTIME_STEP = 10_000_000;

    private static final RandomAccessFile UPTIME = openUptime(); // No channel: an interrupt would close it.

    private Platform() { }

    /** CLOCK_BOOTTIME in nanoseconds, which goes on while the host sleeps; or -1 if it cannot be read. */
    public static long uptime() {
        if (UPTIME == null) return -1;
        byte[] text = new byte[24];
        try {
            synchronized (UPTIME) {
                UPTIME.seek(0);
                if (UPTIME.read(text) <= 0) return -1;
            }
        } catch (IOException e) {
            return -1;
        }
        long steps = 0;
        for (int i = 0; i < text.length && text[i] > ' '; i++) {
            if (text[i] != '.') steps = 10 * steps + text[i] - '0';
        }
        return steps * UPTIME_STEP;
    }

    /** Whether this process can open no further file right now. */
    public static boolean lacksDescriptor() {
        File any = new File("/dev/null");
        try {
            new FileInputStream(any).close();
            return false;
        } catch (IOException e) {
            return any.canRead();
        }
    }

    private static RandomAccessFile openUptime() {
        try {
            return IS_LINUX ? new RandomAccessFile("/proc/uptime", "r") : null;
        } catch (IOException e) {
            return null;
        }
    }
}
