package bellwether;

/** Leads again and again. */
final class Service extends Single {
    private final AsyncWork work;

    Service(Options options, AsyncWork work) {
        super(options, Grace.NONE);
        this.work = work;
    }

    @Override
    void run() {
        while (campaign(options.timeout == 0 ? Options.FOR_EVER : options.timeout, work, options.executor)) {
            if (awaitEnd()) report("/stopped", term.isStuck() || term.failure() != null ? term.outcome() : "");
            part();
            if (term.hasEndedByItself()) {
                throwFailure();
                return;
            }
        }
    }
}
