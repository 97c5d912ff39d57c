package laconic.node.server;

import java.util.Arrays;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import laconic.math.Draw;
import laconic.math.Purpose;
import laconic.math.Randomness;

/** Chooses the workers that take part in each round: all of them, or a random sample. */
public interface Sampling {

    /** The sampled workers, ascending; at least one, possibly with repeats. */
    int[] sample(long round);

    /** The probability in (0, 1] that a given worker is sampled in a round. */
    double probability();

    private static Sampling of(double probability, LongFunction<int[]> sample) {
        return new Sampling() {
            @Override
            public int[] sample(long round) {
                return sample.apply(round);
            }

            @Override
            public double probability() {
                return probability;
            }
        };
    }

    static Sampling everyone(int n) {
        int[] all = IntStream.range(0, n).toArray();
        return of(1, round -> all);
    }

    /** Samples each worker independently with probability {@code fraction}. An empty sample is drawn again. */
    static Sampling bernoulli(int n, double fraction, Randomness randomness) {
        double somebody = 1 - StrictMath.pow(1 - fraction, n);
        return of(Math.min(1, fraction / somebody), round -> {
            Draw draw = randomness.draw(Purpose.PARTICIPATION, n, round);
            int[] chosen = new int[n];
            int count = 0;
            for (int attempt = 0; count == 0; attempt++) {
                for (int i = 0; i < n; i++) {
                    if (draw.uniform(attempt * n + i) < fraction) {
                        chosen[count++] = i;
                    }
                }
            }
            return Arrays.copyOf(chosen, count);
        });
    }

    /** max(1, round(fraction · n)) workers, every such set equally likely. */
    static Sampling fixed(int n, double fraction, Randomness randomness) {
        int size = (int) Math.max(1, Math.round(fraction * n));
        return of(
                (double) size / n,
                round -> randomness.draw(Purpose.PARTICIPATION, n, round).subset(size, n));
    }

    /** max(1, round(fraction · n)) uniform, independent draws of one worker each, so a worker may occur more than once. */
    static Sampling withReplacement(int n, double fraction, Randomness randomness) {
        int size = (int) Math.max(1, Math.round(fraction * n));
        return of((double) size / n, round -> {
            Draw draw = randomness.draw(Purpose.PARTICIPATION, n, round);
            int[] drawn = new int[size];
            Arrays.setAll(drawn, k -> (int) (draw.uniform(k) * n));
            Arrays.sort(drawn);
            return drawn;
        });
    }
}
