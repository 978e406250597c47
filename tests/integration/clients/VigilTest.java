package bellwether;

/** When a job or a lock ends whose daemon says nothing, with a clock that the test moves. Times are milliseconds. */
final class VigilTest {
    private static final long MS = 1_000_000;

    private final Vigil vigil = new Vigil();
    private final long lease;
    private long now = 3_600_000;
    private long stopAt;

    // It has heard so many deadlines in time.
    private VigilTest(int heard, long heartbeat, long lease) {
        this.lease = lease;
        for (int i = 0; i < heard; i++) {
            now += heartbeat;
            read(now);
        }
    }

    public static void main(String[] args) {
        for (long lease : new long[] {300, 1000, 18_000}) {
            expect(new VigilTest(3, 50, lease).untilEnd(), lease * 9 / 10, "the time without a stall");
        }
        expectAfterStall(3, 50, 300, 150);
        expectAfterStall(3, 100, 1100, 500);
        expectAfterStall(3, 250, 18_000, 500);
        expectAfterStall(3, 1000, 10_000, 1500);
        expectAfterStall(0, 1000, 10_000, 3750); // The heartbeat is not known yet.
        VigilTest starved = new VigilTest(3, 50, 1000);
        int stalls = 0;
        for (; starved.look() > 0 && stalls < 100; stalls++) starved.now += 60_000;
        expect(stalls, 6, "the count of stalls in a row that end the work");
    }

    private static void expectAfterStall(int heard, long heartbeat, long lease, long wanted) {
        VigilTest test = new VigilTest(heard, heartbeat, lease);
        long sentAt = test.now + heartbeat;
        test.now += 60_000;
        if (heard > 0 && test.look() <= 0) throw new AssertionError("it has ended before the waiting line was read");
        test.read(sentAt);
        expect(test.untilEnd(), wanted, "the time after a stall with a lease of " + lease);
    }

    private void read(long sentAt) {
        stopAt = sentAt + lease * 9 / 10;
        vigil.hear(new Deadline((sentAt + lease) * MS, 0, 0, lease * MS), now * MS);
    }

    private long look() {
        return vigil.look((stopAt - now) * MS, now * MS) / MS;
    }

    private long untilEnd() {
        long start = now;
        for (long wait = look(); wait > 0; wait = look()) now += wait;
        return now - start;
    }

    private static void expect(long got, long wanted, String what) {
        if (got != wanted) throw new AssertionError(what + " is " + got + ", not " + wanted);
    }
}
