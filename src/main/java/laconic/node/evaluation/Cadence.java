package laconic.node.evaluation;

/**
 * The rounds after which a run evaluates its model. The rounds of the <b>curve</b> are 0 to 10, 12 to 20 in steps of 2, 24 to 40 in
 * steps of 4, and so on. So a run of 17 rounds has 15 rows, and one of a million has 94, although nobody knows its length beforehand.
 *
 * @param every the rounds between two regular pauses, ≥ 1. Slices and peers pause there even without an evaluation, for checkpoints
 * @param isRegular whether each regular pause has an evaluation
 * @param leastGap the fewest rounds between two of the curve's; a power of two
 */
public record Cadence(long every, boolean isRegular, Curve curve, long leastGap) {

    /** Which rounds of the curve have an evaluation. */
    public enum Curve {
        NONE,
        /** Those that the {@link EvaluationBudget} allows. */
        AFFORDABLE,
        ALL
    }

    /** The curve has so many rounds while the run's length doubles. */
    private static final int PER_DOUBLING = 5;

    public static Cadence every(long rounds) {
        return new Cadence(rounds, true, Curve.NONE, 1);
    }

    /** For a slice's server, which cannot know at which pauses its hub evaluates. */
    public Cadence atEachPause() {
        return new Cadence(every, true, curve == Curve.NONE ? Curve.NONE : Curve.ALL, leastGap);
    }

    /** Whether this round is evaluated at any cost. */
    boolean requires(long round) {
        return round == lastRequired(round);
    }

    /** Whether this round may be evaluated, although the run goes on. */
    boolean includes(long round) {
        return round == lastIncluded(round);
    }

    /** Whether only the curve has this round. Its evaluation then never ends the run, so the result does not depend on the clock. */
    boolean isOptional(long round) {
        return includes(round) && !requires(round);
    }

    /** The last round up to this one that certainly has a row. */
    public long lastRequired(long round) {
        return Math.max(isRegular ? round - round % every : 0, curve == Curve.ALL ? round - round % gap(round) : 0);
    }

    /** The last round up to this one that may have a row, apart from the row of a run's end. */
    public long lastIncluded(long round) {
        return Math.max(lastRequired(round), curve == Curve.NONE ? 0 : round - round % gap(round));
    }

    long nextPause(long round) {
        long regular = (round / every + 1) * every;
        return curve == Curve.NONE ? regular : Math.min(regular, (round / gap(round) + 1) * gap(round));
    }

    /** The distance between the curve's rounds around this one. */
    private long gap(long round) {
        return Math.max(leastGap, Long.highestOneBit(round / PER_DOUBLING));
    }
}
