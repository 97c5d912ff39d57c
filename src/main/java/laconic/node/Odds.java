package laconic.node;

import laconic.math.Draw;

/**
 * The probabilities of injected network faults: loss, duplication, reordering, corruption and delay of messages. Hosts derive the random
 * numbers from the link and the message's number, so the seed decides each message's fate whatever else is on the network.
 *
 * @param loss probability that a message is lost
 * @param duplicate probability that it arrives twice
 * @param reorder probability that it is delayed, so that others overtake it
 * @param corrupt probability that its bytes arrive changed, which its checksum detects
 * @param delayNanos mean of an exponentially distributed delay of every message, ≥ 0
 */
public record Odds(double loss, double duplicate, double reorder, double corrupt, long delayNanos) {

    /** No faults: every message arrives once, without delay. */
    public static final Odds NONE = new Odds(0, 0, 0, 0, 0);

    /**
     * The faults that hit one message.
     *
     * @param lateNanos its extra delay
     * @param repeatNanos how long after it a duplicate arrives; -1 for none
     */
    public record Fate(boolean lost, boolean corrupted, long lateNanos, long repeatNanos) {

        /** No fault. */
        public static final Fate FAIR = new Fate(false, false, 0, -1);

        /** This fate with a further delay of {@code nanos} ≥ 0. */
        public Fate later(long nanos) {
            return nanos == 0 ? this : new Fate(lost, corrupted, lateNanos + nanos, repeatNanos);
        }

        /** The number of faults. */
        public int count() {
            return (lost ? 1 : 0) + (corrupted ? 1 : 0) + (lateNanos > 0 ? 1 : 0) + (repeatNanos >= 0 ? 1 : 0);
        }
    }

    private static final int LOSS = 0;
    private static final int REORDER = 1;
    private static final int LATENESS = 2;
    private static final int DUPLICATE = 3;
    private static final int REPEAT = 4;
    private static final int CORRUPT = 5;
    private static final int DELAY = 6;

    /** Draws the fate of one message. {@code latenessMax} limits the delay of a reordered message or a duplicate, in nanoseconds. */
    public Fate fate(Draw draw, long latenessMax) {
        if (loss > 0 && draw.uniform(LOSS) < loss) {
            return new Fate(true, false, 0, -1);
        }
        long late = reorder > 0 && draw.uniform(REORDER) < reorder ? (long) (draw.uniform(LATENESS) * latenessMax) : 0;
        if (delayNanos > 0) {
            late += (long) (-StrictMath.log(1 - draw.uniform(DELAY)) * delayNanos);
        }
        boolean corrupted = corrupt > 0 && draw.uniform(CORRUPT) < corrupt;
        boolean repeated = duplicate > 0 && draw.uniform(DUPLICATE) < duplicate;
        return new Fate(false, corrupted, late, repeated ? (long) (draw.uniform(REPEAT) * latenessMax) : -1);
    }

    /** Whether no fault is ever injected. */
    public boolean none() {
        return equals(NONE);
    }
}
