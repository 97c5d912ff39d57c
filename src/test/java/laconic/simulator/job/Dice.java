package laconic.simulator.job;

import java.util.List;
import java.util.SplittableRandom;

/** One stream of random draws. */
record Dice(SplittableRandom random) {

    /** A time in nanoseconds. */
    long seconds(double least, double most) {
        return (long) (Clock.SECOND * random.nextDouble(least, most));
    }

    <T> T anyOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }
}
