package laconic.simulator.job;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/** The steps of one {@link StandInLoop} that have not reached the common model, in their order and as that loop's update. */
final class UnsentSteps {
    private final double[] update;
    private final Deque<Long> steps = new ArrayDeque<>();

    UnsentSteps(int dimension) {
        update = new double[dimension];
    }

    private int coordinate(long step) {
        return Scripts.coordinate(step, update.length);
    }

    void add(long step) {
        steps.add(step);
        update[coordinate(step)]--;
    }

    void undoLast() {
        update[coordinate(steps.removeLast())]++;
    }

    void clear() {
        Arrays.fill(update, 0);
        steps.clear();
    }

    /** An uplink has counted with this value. */
    void onCounted(int coordinate, double sent) {
        update[coordinate] = Math.min(0, update[coordinate] - sent);
    }

    /** A peer has taken this value of its report into its own model. */
    void onTaken(int coordinate, double reported) {
        update[coordinate] -= reported;
    }

    /** Returns whether the oldest step was sent, and is now forgotten. */
    boolean removeOldestIfSent() {
        boolean isSent = !steps.isEmpty() && !contains(steps.element());
        if (isSent) {
            steps.remove();
        }
        return isSent;
    }

    boolean contains(long step) {
        return update[coordinate(step)] != 0;
    }

    boolean isEmpty() {
        return steps.isEmpty();
    }

    Iterable<Long> steps() {
        return steps;
    }

    /** A copy. */
    double[] update() {
        return update.clone();
    }
}
