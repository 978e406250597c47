package bellwether;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The right of this process to act, under one token. Any thread may ask it. */
public interface Leadership {
    /**
     * Send it with each write to a resource that can reject older tokens.
     *
     * @return the fencing token
     */
    long token();

    /**
     * Ask this right before each step: it reads the clock, while the interrupt can come late after a pause. It is also
     * the sign of life for {@link Election#stuckAfter}. If a job or a lock has stalled beyond its deadline, this waits
     * a moment for the next one.
     *
     * @return whether the next step may begin. Once false, it stays false
     */
    boolean mayAct();

    /**
     * The daemon moves the deadline on while it can. After a stall, this waits as {@link #mayAct()} does.
     *
     * @return how long a step that has begun may go on
     */
    Duration timeLeft();

    /**
     * Says why the leadership has ended.
     *
     * @return a reason of the daemon such as {@code stepdown}, or {@code expired}, {@code stuck} or {@code left}; empty
     *     until then
     */
    Optional<String> reason();

    /**
     * For work that does not wait in a thread. Call it once and keep the stage, because each call holds a little
     * memory until the leadership ends.
     *
     * @return a stage that completes with the reason when the leadership ends
     */
    CompletionStage<String> ended();

    /**
     * Says which shard this is.
     *
     * @return its number, from 0; and 0 without shards
     */
    int shard();

    /**
     * Says how many shards there are.
     *
     * @return their count; 0 without shards
     */
    int shards();

    /**
     * Says which run of a scheduled job this is.
     *
     * @return when the slot began
     * @throws IllegalStateException if this is not the leadership of {@code once}
     */
    Instant slot();
}
