package laconic.node;

/**
 * Tracks the best evaluation so far by one metric, for early stopping and for retaining the best model.
 *
 * @param measure null for none: then no row is the best
 * @param row null until a row has a value for the metric
 * @param rowsSinceBest the number of rows after the best one
 * @param lastRound the round of the newest row
 */
public record BestRow(Measure measure, Row row, long rowsSinceBest, long lastRound) {

    public static BestRow by(Measure measure) {
        return new BestRow(measure, null, 0, -1);
    }

    /** Returns the state after one more row. A repeated row changes nothing. */
    public BestRow after(Row next) {
        if (measure == null || next.round() <= lastRound) {
            return this;
        }
        return measure.isBetter(next, row)
                ? new BestRow(measure, next, 0, next.round())
                : new BestRow(measure, row, row == null ? 0 : rowsSinceBest + 1, next.round());
    }

    public boolean isNewest() {
        return row != null && row.round() == lastRound;
    }

    /** Whether no row has had the metric although training has begun. Then no later row will have it. */
    public boolean isMetricMissing() {
        return measure != null && row == null && lastRound > 0;
    }
}
