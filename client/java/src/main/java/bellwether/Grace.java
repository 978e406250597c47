package bellwether;

import java.io.IOException;
import java.util.List;

/**
 * How long work may go on after a planned end, before its interrupt. A daemon must give a grace that the program has
 * named, or the call fails. A default shrinks to what the daemon gives.
 */
record Grace(long nanos, boolean isNamed) {
    static final Grace NONE = new Grace(0, false);
    static final Grace OF_JOB = new Grace(25_000_000_000L, false); // Kubernetes kills a pod after 30 s.

    private static final long MARGIN = 1_000_000_000; // For the work to obey the interrupt, and to say `stopped`.

    String query() {
        return nanos == 0 ? "" : "&grace_ms=" + ((nanos - 1) / 1_000_000 + 1);
    }

    /** The nanoseconds that the work gets after this line. Only a fake node names no deadline. */
    long after(Line revoke) {
        long deadline = revoke.number("monotonic_deadline_ns");
        if (deadline == 0) return isNamed ? nanos : 0;
        return Math.min(nanos, deadline - System.nanoTime() - MARGIN);
    }

    /** Whether a session that was refused with this code can do without the parameter. Throws if it is too long. */
    boolean canGoUnsaid(String code, Options options) throws IOException {
        if (!code.equals("unknown_parameter")) return !isNamed && code.equals("bad_request");
        if (!isNamed) return true;
        long limit = handoverTimeout(options);
        if (nanos < limit - MARGIN) return true;
        throw new BellwetherException("bad_request", limit == 0
                ? "this daemon is too old for a grace: upgrade bellwetherd"
                : "the grace must be more than 1 s below handover_timeout, which is " + limit / 1_000_000 + " ms, or a "
                        + "hand-over never succeeds; raise that in the file, or upgrade the daemon");
    }

    // An election that the daemon does not know yet gets the settings of the default one. 0 if the daemon does not say.
    private static long handoverTimeout(Options options) throws IOException {
        Line mesh;
        try {
            mesh = Connection.ask(Finder.find(options.runDir), "GET", "/mesh");
        } catch (BellwetherException e) {
            if (e.code().equals("hangs") || e.code().equals("leaving")) throw new IOException(e.getMessage(), e);
            return 0;
        }
        for (String name : List.of(options.name, "default")) {
            for (Line election : mesh.object("status").objects("elections")) {
                if (election.text("name").equals(name)) return election.number("handover_timeout_ms") * 1_000_000;
            }
        }
        return 0;
    }
}
