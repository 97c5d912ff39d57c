package laconic.simulator.job;

import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/** Virtual time, in nanoseconds. Steps of the same moment run in the order of their scheduling. */
final class Clock {

    static final long MILLI = 1_000_000L;
    static final long SECOND = 1000 * MILLI;

    private record Step(long at, long order, Runnable action) implements Comparable<Step> {
        @Override
        public int compareTo(Step other) {
            return at == other.at ? Long.compare(order, other.order) : Long.compare(at, other.at);
        }
    }

    private final PriorityQueue<Step> steps = new PriorityQueue<>();
    private long now;
    private long order;

    long now() {
        return now;
    }

    void after(long nanos, Runnable action) {
        steps.add(new Step(now + Math.max(0, nanos), order++, action));
    }

    void runUntil(BooleanSupplier isOver) {
        while (!isOver.getAsBoolean()) {
            Step next = steps.remove();
            now = next.at;
            next.action.run();
        }
    }
}
