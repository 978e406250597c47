package bellwether;

/** A retry cannot help. The message says what would be right. */
public final class BellwetherException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The word for programs. */
    private final String code;

    BellwetherException(String code, String message) {
        this(code, message, null);
    }

    BellwetherException(String code, String message, Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    /**
     * Says what has happened, for programs.
     *
     * @return {@code timeout}; {@code interrupted} if the leadership ended while a job or the work of a lock ran;
     *     {@code cancelled} if the thread was interrupted or the JVM ends; {@code failed} if the work has thrown the
     *     checked exception that is the cause; {@code no_daemon}; or the word with which the daemon has refused, such
     *     as {@code overlap}
     */
    public String code() {
        return code;
    }
}
