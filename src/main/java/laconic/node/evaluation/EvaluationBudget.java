package laconic.node.evaluation;

/**
 * Bounds the time of the evaluations that only the curve needs: to 1 % of the run's time, and a quarter of a second for each of the curve's
 * rounds. So a small model is evaluated in all these rounds, and a large one in few.
 */
final class EvaluationBudget {

    private static final double SHARE = 0.01;
    private static final long ROUND_NANOS = 250_000_000L;

    /** An evaluation may exceed the credit by so much. The first one also loads libraries, and says little about the next. */
    private static final long OVERDRAFT_NANOS = 30_000_000_000L;

    private double credit;
    private long creditedRound = -1;
    private long creditedNanos;

    /** The duration of the last evaluation; -1 before the first. */
    private long last = -1;

    /** The shorter of the last two durations. So one slow evaluation, as during an outage, costs no points. */
    private long usual;

    /** Whether this round of the curve is evaluated. */
    boolean allows(long round, long now) {
        if (round != creditedRound) {
            credit += ROUND_NANOS + (creditedRound < 0 ? 0 : SHARE * (now - creditedNanos));
            creditedRound = round;
            creditedNanos = now;
        }
        return credit >= Math.max(0, usual - OVERDRAFT_NANOS);
    }

    void onEvaluation(long nanos, boolean isCharged) {
        usual = last < 0 ? nanos : Math.min(nanos, last);
        credit -= isCharged ? usual : 0;
        last = nanos;
    }
}
