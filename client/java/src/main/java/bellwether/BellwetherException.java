package bellwether;

/** A retry cannot help. The message says what would be right. */
public final class BellwetherException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The word for programs. */
    private final String code;
    /** Why a wait has given up. */
    private final String reason;

    BellwetherException(String code, String message) {
        this(code, message, null);
    }

    BellwetherException(String code, String message, Throwable cause) {
        this(code, "", message, cause);
    }

    private BellwetherException(String code, String reason, String message, Throwable cause) {
        super(message, cause);
        this.code = code;
        this.reason = reason;
    }

    static BellwetherException timeout(String reason, String message) {
        return new BellwetherException("timeout", reason, message, null);
    }

    /**
     * Says what has happened, for programs.
     *
     * @return {@code timeout}; {@code interrupted} if the leadership ended while a job or the work of a lock ran;
     *     {@code cancelled} if the thread was interrupted, also during the work, or if the JVM ends; {@code failed} if
     *     the work has thrown the checked exception that is the cause; {@code no_daemon}; or the word with which the
     *     daemon has refused, such as {@code overlap}
     */
    public String code() {
        return code;
    }

    /**
     * Says what stood in the way when a wait gave up with the code {@code timeout}. {@code held} does not say that the
     * holder will finish its work. That word lasts for up to a second after the lock is free, so that it also covers
     * the moment between two holders.
     *
     * @return the daemon's word at that moment, such as {@code held}, {@code paused}, {@code no_majority} or
     *     {@code drained}; {@code limit}; or {@code no_daemon}. It is empty if no cause is known, and with other codes
     */
    public String reason() {
        return reason;
    }
}
