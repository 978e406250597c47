package bellwether;

/** What the leader does. */
@FunctionalInterface
public interface Work {
    /**
     * Works until the leadership ends, which interrupts this thread, after {@link Election#grace} if the end is
     * planned. Return only when all that you began has stopped, because the next leader may then begin at once. To
     * throw the InterruptedException is as good as to return. After any other exception, the next leader waits for the
     * last deadline.
     *
     * @param lead the leadership, to be asked before each step
     * @throws Exception if the work has failed or was interrupted
     */
    void run(Leadership lead) throws Exception;
}
