package bellwether;

import java.util.concurrent.CompletionStage;

/** Work that needs no thread while it waits. */
@FunctionalInterface
public interface AsyncWork {
    /**
     * Begins the work. {@link Leadership#ended()} tells it when to stop.
     *
     * @param lead the leadership, to be asked before each step
     * @return a stage that completes when all of the work has stopped
     * @throws Exception if the work has failed
     */
    CompletionStage<?> start(Leadership lead) throws Exception;
}
