package bellwether;

/**
 * What the holder of a lock does.
 *
 * @param <T> the type of its result
 */
@FunctionalInterface
public interface LockedWork<T> {
    /**
     * Works under the lock, whose loss interrupts this thread. Return only when all that you began has stopped, because
     * the next holder may then begin at once. After an exception, the next holder waits for the last deadline.
     *
     * @param lock the right to act, to be asked before each step
     * @return the result of the call, which may be null
     * @throws Exception if the work has failed or was interrupted
     */
    T run(Leadership lock) throws Exception;
}
