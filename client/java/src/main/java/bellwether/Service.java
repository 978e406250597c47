package bellwether;

/** Leads again and again. */
final class Service extends Single {
    private final AsyncWork work;
    private Reports reports; // Null unless a run is under way, and the daemon takes its reports.

    Service(Options options, AsyncWork work) {
        super(options, Grace.NONE);
        this.work = work;
    }

    @Override
    void run() {
        while (campaign(options.timeout == 0 ? Options.FOR_EVER : options.timeout, work, options.executor)) {
            if (takesReports()) reports = new Reports(session, this);
            boolean isOver = awaitEnd();
            if (!isOver) step(Moment.now()); // The work may have ended after the last step.
            closeReports(isOver || breach != null ? 0 : Connection.SILENCE);
            if (isOver) report("/stopped", outcome());
            part();
            if (term.hasEndedByItself()) {
                throwFailure();
                return;
            }
        }
    }

    // A service that returns has no status, as it may be a lock.
    private String outcome() {
        if (term.hasEndedByItself() && term.failure() == null) return "";
        return takesReports() ? term.outcomeOrStop() : term.outcome();
    }

    @Override
    void step(Moment now) {
        if (reports != null) term.addNews(reports, now, false);
    }

    @Override
    void cleanUp() {
        closeReports(0);
        super.cleanUp();
    }

    private void closeReports(long patience) {
        if (reports != null) reports.close(patience);
        reports = null;
    }
}
