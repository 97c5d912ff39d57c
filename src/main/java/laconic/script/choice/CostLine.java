package laconic.script.choice;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * A running estimate of a fixed cost, and of a cost for each unit of the messages' size.
 *
 * <p>The line always passes through the newest measurement, so it follows a link at once. Only a change of size shows how much of the
 * time is fixed. What such a change has shown fades, so that the run tries another size now and then.
 */
final class CostLine {

    /** The share by which two measurements of one size differ. A much larger misfit hardly counts more, because the link may have changed. */
    private static final double NOISE = 0.15;

    /** With each measurement, the weight of the earlier changes shrinks by this factor. */
    private static final double FADING = 0.98;

    /** The weight of the assumed fixed part, where that of a new change is 1. */
    private static final double ASSUMPTION_WEIGHT = 0.1;

    /** The weight of a known least cost for each unit. It is no law, because a link may let short bursts pass. */
    private static final double BOUND_WEIGHT = 2;

    /** If one size gets quicker than this share of its first time, the earlier changes are of other conditions, such as cold code. */
    private static final double OUTDATED = 0.6;

    private static final int CHANGES_MAX = 6;

    /** The measurements of a size that still improve its change. Later ones may be of another link. */
    private static final int AFTER_CHANGE = 3;

    /** The fixed part is sought from this share of the newest time downwards, in so many steps of 15 %. */
    private static final double FIXED_SHARE_MAX = 0.97;

    private static final int FIXED_SHARES = 40;

    private record Point(Timing timing, double seconds, long number) {}

    /** The measurements on both sides of a change of size. */
    private record Change(Point before, Point after) {

        /** How badly the larger messages then predict the smaller ones. */
        double misfit(double fixed) {
            Point small = before.timing.size() < after.timing.size() ? before : after;
            Point large = small == before ? after : before;
            double predicted = small.timing.seconds(fixed, large.timing.perUnit(fixed, large.seconds));
            return misfitOf(predicted / small.seconds);
        }
    }

    private static double misfitOf(double ratio) {
        double error = Math.log(ratio) / NOISE;
        return Math.log1p(error * error);
    }

    private final Deque<Change> changes = new ArrayDeque<>();
    private long count;
    /** Null if the last time was only a bound. */
    private Point newest;

    /** The first measurement of the newest size. */
    private Point first;

    /** Changes from an earlier measurement no longer count. */
    private long validFrom;

    private double leastPerUnit;
    private double fixed;
    private double perUnit;

    /** The following measurements take at least these seconds for each unit of size; 0 if unknown. */
    void expectAtLeast(double seconds) {
        leastPerUnit = seconds;
    }

    /**
     * Until a second size has been measured, all of the time counts as fixed.
     *
     * @param assumed the fixed cost unless the changes of size show another; positive
     */
    void add(Timing timing, double seconds, double assumed) {
        Point point = new Point(timing, Math.max(1e-9, seconds), ++count);
        if (newest != null && newest.timing.size() != timing.size()) {
            changes.add(new Change(newest, point));
        } else if (newest != null && hasSlope() && count <= changes.getLast().before.number + AFTER_CHANGE) {
            changes.add(new Change(changes.removeLast().before, point));
        }
        if (changes.size() > CHANGES_MAX) {
            changes.remove();
        }
        if (first == null || first.timing.size() != timing.size()) {
            first = point;
        } else if (point.seconds < OUTDATED * first.seconds) {
            first = point;
            validFrom = count;
        }
        newest = point;
        fixed = hasSlope() ? likeliestFixed(point.seconds, Math.min(assumed, point.seconds)) : point.seconds;
        perUnit = timing.perUnit(fixed, point.seconds);
    }

    private double likeliestFixed(double seconds, double assumed) {
        double[] candidates = DoubleStream.iterate(FIXED_SHARE_MAX * seconds, each -> each / 1.15)
                .limit(FIXED_SHARES)
                .toArray();
        double[] misfits = Arrays.stream(candidates)
                .map(each -> ASSUMPTION_WEIGHT * Math.pow(Math.log(each / assumed), 2))
                .toArray();
        for (int k = 0; k < FIXED_SHARES && leastPerUnit > 0; k++) {
            double share = newest.timing.perUnit(candidates[k], seconds) / leastPerUnit;
            misfits[k] += BOUND_WEIGHT * misfitOf(Math.clamp(share, 1e-3, 1));
        }
        for (Change change : changes) {
            double weight = change.before.number < validFrom ? 0 : Math.pow(FADING, count - change.after.number);
            Arrays.setAll(misfits, k -> misfits[k] + weight * change.misfit(candidates[k]));
        }
        return candidates[
                IntStream.range(0, FIXED_SHARES)
                        .reduce((one, other) -> misfits[other] < misfits[one] ? other : one)
                        .orElseThrow()];
    }

    /** The time is at most these seconds. The cost for each unit then shrinks by a further factor. */
    void lower(Timing timing, double seconds, double factor) {
        count++;
        newest = null;
        fixed = Math.min(fixed, FIXED_SHARE_MAX * seconds);
        perUnit = factor * Math.min(perUnit, timing.perUnit(fixed, seconds));
    }

    /** Whether two sizes have been measured. */
    boolean hasSlope() {
        return !changes.isEmpty();
    }

    /** In seconds. */
    double fixed() {
        return fixed;
    }

    /** The seconds for each unit of size. */
    double perUnit() {
        return perUnit;
    }
}
