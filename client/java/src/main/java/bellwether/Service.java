package bellwether;

/** Leads again and again. */
final class Service extends Reporting {
    private final AsyncWork work;

    Service(Options options, AsyncWork work) {
        super(options, Grace.OF_SERVICE);
        this.work = work;
    }

    @Override
    String marks() {
        return "Service: 1\r\n";
    }

    @Override
    void run() {
        while (campaign(new Wait(options.timeout == 0 ? Options.FOR_EVER : options.timeout), work, options.executor)) {
            serveTerm();
            if (term.hasEndedByItself()) {
                throwFailure();
                return;
            }
        }
    }
}
