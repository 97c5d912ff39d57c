package laconic.script.deal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/** The numbers that are dealt. A number's upper half is a pass over a loader, and its lower half a batch of that pass. */
public final class Numbers {

    /** What a dealer's numbers stand for. */
    public enum Lane {
        /** All loops over {@code run.steps} are one pass without an end. So the next loop takes up where a {@code break} has left off. */
        STEPS,
        BATCHES;

        public static Lane of(int number) {
            return number == 0 ? STEPS : BATCHES;
        }
    }

    /** The lane of {@link EqualSteps}. */
    public static final int EQUAL_LANE = -1;

    private Numbers() {}

    static long pass(long number) {
        return number >>> Integer.SIZE;
    }

    /** The first number of this number's pass. */
    static long first(long number) {
        return pass(number) << Integer.SIZE;
    }

    /** The first number of the pass after this number's. */
    static long nextPass(long number) {
        return pass(number) + 1 << Integer.SIZE;
    }

    /** The numbers in ascending order, each as its distance from the one before. That is short in JSON. */
    static List<Long> packed(Collection<Long> numbers) {
        List<Long> distances = new ArrayList<>();
        long before = 0;
        for (long number : new TreeSet<>(numbers)) {
            distances.add(number - before);
            before = number;
        }
        return distances;
    }

    public static TreeSet<Long> unpacked(List<Long> distances) {
        TreeSet<Long> numbers = new TreeSet<>();
        long number = 0;
        for (long distance : distances) {
            number += distance;
            numbers.add(number);
        }
        return numbers;
    }
}
