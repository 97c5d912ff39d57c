package laconic.node;

/** Signals that a node has no gradient for this round, or has left the run. The run continues without the node. */
public final class DeclinedException extends RuntimeException {

    private final Report.Outcome outcome;

    /** Declines this round only. The message is a clause, which an incident shows. */
    public DeclinedException(String message) {
        this(Report.Outcome.FAILED, message);
    }

    /** @param outcome {@link Report.Outcome#STOPPED} if the node has left the run, and so declines all later rounds too */
    public DeclinedException(Report.Outcome outcome, String message) {
        super(message);
        this.outcome = outcome;
    }

    public Report.Outcome outcome() {
        return outcome;
    }
}
