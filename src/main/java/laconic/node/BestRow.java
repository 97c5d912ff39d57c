package laconic.node;

/**
 * The best row so far.
 *
 * @param measure null for none: then no row is the best
 * @param row null before the first that has a value
 * @param since rows after it
 * @param last the round of the newest row
 */
record BestRow(Measure measure, Row row, long since, long last) {

    /** Before the first row. */
    static BestRow by(Measure measure) {
        return new BestRow(measure, null, 0, -1);
    }

    /** With one more row; one that is told again changes nothing. */
    BestRow after(Row next) {
        if (measure == null || next.round() <= last) {
            return this;
        }
        return measure.isBetter(next, row)
                ? new BestRow(measure, next, 0, next.round())
                : new BestRow(measure, row, row == null ? 0 : since + 1, next.round());
    }

    /** Whether it is the newest row. */
    boolean isNewest() {
        return row != null && row.round() == last;
    }

    /** Whether training has begun, and no row has had a value: none will. */
    boolean isInVain() {
        return measure != null && row == null && last > 0;
    }
}
