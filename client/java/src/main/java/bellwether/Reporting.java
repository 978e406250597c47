package bellwether;

/** A service or a lock: a candidacy that tells the daemon how each run fares. */
abstract class Reporting extends Single {
    private Reports reports; // Null unless a run is under way.

    Reporting(Options options, Grace byDefault) {
        super(options, byDefault);
    }

    /** Follows the work to its end, and ends the session. Returns whether the daemon has taken the token back. */
    final boolean serveTerm() {
        reports = new Reports(session, this);
        boolean isOver = awaitEnd();
        if (!isOver) step(Moment.now()); // The work may have ended after the last step.
        closeReports(isOver || breach != null ? 0 : Connection.SILENCE);
        boolean isAccepted = isOver && report("/stopped", outcome());
        part();
        return isAccepted;
    }

    // Work that returns has no status, as it may be a lock.
    private String outcome() {
        if (term.hasEndedByItself() && term.failure() == null) return "";
        return term.outcomeOrStop();
    }

    @Override
    final void step(Moment now) {
        if (reports != null) term.addNews(reports, now, false);
    }

    @Override
    final void cleanUp() {
        closeReports(0);
        super.cleanUp();
    }

    private void closeReports(long patience) {
        if (reports != null) reports.close(patience);
        reports = null;
    }
}
