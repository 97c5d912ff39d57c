package laconic.node;

/**
 * The stop criteria of a run; the first that is met ends it. The gap is checked at evaluations, the others after every round.
 *
 * @param rounds the most rounds; {@link Long#MAX_VALUE} for no limit, as in the other integer limits
 * @param gap the target for loss − optimum; negative for no limit
 * @param upBits the limit of payload bits from workers to the server
 * @param downBits the limit of payload bits from the server to workers
 * @param totalBits the limit of payload bits in all directions
 * @param nanos the time limit, on the host's clock
 * @param measure the metric for early stopping; null for none
 * @param patience the number of evaluations without improvement that ends the run
 */
public record Stop(
        long rounds,
        double gap,
        long upBits,
        long downBits,
        long totalBits,
        long nanos,
        Measure measure,
        long patience) {

    /** The default limit of rounds for a run that another criterion or its script is to end. */
    public static final long DEFAULT_ROUND_LIMIT = 1_000_000;

    /** Criteria without early stopping. */
    public Stop(long rounds, double gap, long upBits, long downBits, long totalBits, long nanos) {
        this(rounds, gap, upBits, downBits, totalBits, nanos, null, Long.MAX_VALUE);
    }

    /** Stops after this many rounds, and for no other reason. */
    public static Stop after(long rounds) {
        return new Stop(
                rounds, Double.NEGATIVE_INFINITY, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** The name of the criterion that is met; null if none is. Pass NaN as the gap of a round that was not evaluated. */
    public String metCriterion(long round, double gap, long up, long down, long gossip, long nanos) {
        if (gap <= this.gap) {
            return "gap";
        }
        if (round >= rounds) {
            return "rounds";
        }
        if (up >= upBits) {
            return "up-bits";
        }
        if (down >= downBits) {
            return "down-bits";
        }
        if (up + down + gossip >= totalBits) {
            return "total-bits";
        }
        return nanos >= this.nanos ? "seconds" : null;
    }

    /** The reason for early stopping; null if it is not due. */
    public String metCriterion(BestRow best) {
        return best.rowsSinceBest() < patience
                ? null
                : "patience (" + measure.column() + " was best after round "
                        + best.row().round() + ": " + (float) measure.of(best.row()) + ")";
    }
}
