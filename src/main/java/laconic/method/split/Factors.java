package laconic.method.split;

/** The factors on the sum of the updates, for a tile or for entries that are not split. docs/reference/split-rule.md has them as formulas. */
final class Factors {

    /**
     * From this cosine on, the flat parts get no more than unsplit entries. Workers that undo each other's compression errors agree about this
     * much, and a larger factor would make those errors grow.
     */
    private static final double COSINE_MAX = 0.25;

    /** Sites have overshot if their flat parts are at most this {@link #unrelated}. */
    private static final double OVERSHOT = 0.2;

    /** Uplinks with a low-rank part have smaller errors than signs, so even alike sites can go this much further. */
    private static final double EXTRAPOLATION_MIN = 1.2;

    private static final double EXTRAPOLATION_MAX = 3;

    /** On a straight way, fewer workers may go as many times their mean as four do. Further than that, SGD with a high rate has diverged. */
    private static final double REACH = 4 * SplitRule.outerRate(4);

    private final Agreement whole;
    private final double workers;
    private final double outerRate;

    /**
     * Large if the updates of sites with data of their own cancel each other. Each site soon fits its own rows, and its gradients shrink. So
     * their sum is too short, and gets a larger factor, as in FedExP (2301.09604).
     */
    private final double extrapolation;

    /** A further factor on the flat parts. A much slower second worker adds little, and raises it as little. */
    private final double stride;

    /** The factor of a mean. A slow worker that goes as far as a fast one has reached the bottom, too, and counts fully. */
    private final double mean;

    /** Below 1 if some workers have made a large change by hand, and the others' will come in a later turn. */
    private final double presence;

    private final double sendersShare;

    /**
     * A worker that has not sent these entries has trained all the same, and sends them in a later round. So it counts as a worker, and the
     * rounds of a whole rotation add up to one round with all workers.
     *
     * @param whole the agreement on all these entries
     * @param workers the effective workers of the whole round
     * @param sendersShare the share of the workers that have sent these entries
     * @param straightness as {@link Straightness#of}
     */
    Factors(Agreement whole, double workers, double sendersShare, boolean hasOwnData, double straightness) {
        this.whole = whole;
        this.workers = workers;
        this.sendersShare = sendersShare;

        outerRate = SplitRule.outerRate(workers);
        double longest = Math.max(1, REACH / (outerRate * workers));
        stride = 1 + (longest - 1) * straightness * Math.min(1, workers - 1);
        double cancellation = hasOwnData ? whole.cancellation() : 1;
        extrapolation =
                Math.max(hasOwnData ? EXTRAPOLATION_MIN : 1, Math.min(EXTRAPOLATION_MAX, cancellation * cancellation));
        mean = 1 / Math.max(workers, whole.workersByLength() / sendersShare / extrapolation);
        presence = Math.min(1, whole.movers() / (sendersShare * workers));
    }

    double unsplit() {
        return guarded(outerRate * mean, whole);
    }

    double steep(Agreement row) {
        return guarded(mean, row);
    }

    /** The most that any row's flat part gets, from the agreement on the tile's flat parts. */
    double flatMax(Agreement flat) {
        double unrelated = unrelated(flat);
        return outerRate * (mean + (stride * extrapolation - mean) * unrelated * unrelated);
    }

    /** The stride raises the guard only as far as the workers' flat parts of the row differ. */
    double flat(double flatMax, Agreement row) {
        double difference = row.difference();
        return Math.min(flatMax, presence * (row.limit(sendersShare) + 1.5 * (stride - 1) * difference * difference));
    }

    boolean hasOvershot(Agreement flat) {
        return unrelated(flat) <= OVERSHOT;
    }

    /** From 1 for flat parts that do not agree, to 0. */
    private double unrelated(Agreement flat) {
        return Math.min(1, Math.max(0, 1 - flat.cosine() / (COSINE_MAX * workers * mean)));
    }

    /** Lowers a factor until a change that all workers have made arrives once. */
    private double guarded(double factor, Agreement agreement) {
        return Math.min(factor, presence * agreement.limit(sendersShare));
    }
}
