package laconic.script.choice;

import laconic.compress.Compressor;
import laconic.math.SeededRandomness;

/**
 * The settings of {@code fragments = changing}. They change during a run as the automatic settings do, but a seed draws them in place of a
 * clock. So the simulator can run them under faults.
 */
public record ChangingSettings(long seed, int steps) implements RoundSettings {

    private static final int[] BITS = {1, 1, 2, 4, AutomaticChoice.DENSE};
    private static final int[] FRAGMENTS = {1, 2, 3, 5, 8, 40};

    /** On average, the settings change once in this many rounds. */
    private static final int ROUNDS = 6;

    private AutomaticChoice at(long round) {
        long since = Math.max(0, round);
        while (since > 0 && draw(since, 0, ROUNDS) > 0) {
            since--;
        }
        int fragments = FRAGMENTS[draw(since, 1, FRAGMENTS.length)];
        // The draws of the negative rounds are free.
        boolean overlaps = fragments > 1 && draw(-1 - since, 0, 2) == 0;
        return new AutomaticChoice(steps, fragments, BITS[draw(since, 2, BITS.length)], overlaps);
    }

    private int draw(long round, int index, int bound) {
        return Math.floorMod(SeededRandomness.mix(SeededRandomness.mix(seed) + 3 * round + index), bound);
    }

    @Override
    public int steps(long round) {
        return steps;
    }

    @Override
    public int fragments(long round) {
        return at(round).fragments();
    }

    @Override
    public boolean overlaps(long round) {
        return at(round).overlaps();
    }

    @Override
    public Compressor compressor(long round) {
        return at(round).compressor();
    }
}
