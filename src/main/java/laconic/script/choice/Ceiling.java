package laconic.script.choice;

/**
 * Keeps a run from repeating larger messages that have just failed. A link that lets bursts pass, for example, makes larger messages look
 * better than they are. The next try then goes only half the way, and each further failure doubles the wait for a full one.
 */
final class Ceiling {

    /** Larger messages have failed if the run takes smaller ones within so many measurements. */
    private static final int FAILED_WITHIN = 8;

    /** The measurements for which the first ceiling holds, and the most. */
    private static final int WAIT = 8;

    private static final int WAIT_MAX = 192;

    /** The ceiling is lifted if the same messages take less than this share of their time, because the link has then changed. */
    private static final double QUICKER = 0.6;

    private long measurements;
    private long grownAt = -FAILED_WITHIN - 1;
    private long endsAt;
    private int holding = WAIT;
    private double load = Double.POSITIVE_INFINITY;
    /** The first measurement of the present choice. */
    private Measurement first;

    /** @param isHidden whether the rounds no longer wait for their exchange */
    void onMeasurement(Measurement now, boolean isHidden) {
        measurements++;
        first = first == null || !first.choice().equals(now.choice()) ? now : first;
        if (isHidden || now.exchange() < QUICKER * first.exchange()) {
            endsAt = 0;
            holding = WAIT;
        }
    }

    void onChange(AutomaticChoice from, AutomaticChoice to) {
        if (to.load() > from.load()) {
            grownAt = measurements;
        } else if (to.load() < from.load() && measurements <= grownAt + FAILED_WITHIN) {
            load = Math.sqrt(from.load() * to.load());
            endsAt = measurements + holding;
            holding = Math.min(WAIT_MAX, 2 * holding);
        }
    }

    /** The highest {@link AutomaticChoice#load} that the run may take now. */
    double load() {
        return measurements < endsAt ? load : Double.POSITIVE_INFINITY;
    }
}
