package bellwether;

/** How long a call waits to lead. Times are nanoseconds, and moments are those of System.nanoTime(). */
class Wait {
    final long start = System.nanoTime();
    final long timeout;

    Wait(long timeout) {
        this.timeout = timeout;
    }

    long left(long now) {
        return timeout - Math.max(0, now - start);
    }

    /** The error when no time is left. `reason` and `why` say what the last attempt has met, and may be empty. */
    BellwetherException failure(String reason, String why) {
        return BellwetherException.timeout(reason,
                "this process did not lead within " + Options.text(timeout) + (why.isEmpty() ? "" : ": " + why));
    }
}
