package laconic.method.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.BitSet;
import java.util.function.ToDoubleBiFunction;
import laconic.math.SeededRandomness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks graphs that are redrawn at every tick against the known properties of their mixing matrices. */
class ChangingGraphTest {

    private static final int TICKS = 20_000;

    private static Mixing matching(int n) {
        return new RandomMatching(n, new SeededRandomness(5, n));
    }

    /** A perfect matching of n nodes has a given pair with probability 1/(n − 1); of n + 1 nodes, one of them nobody, 1/n. */
    @ParameterizedTest
    @ValueSource(ints = {2, 7, 8})
    void everyPairIsMatchedAsOftenAsAnyOther(int n) {
        double expected = 0.5 / (n % 2 == 0 ? n - 1 : n);
        Mixing mixing = matching(n);

        assertMean(mixing, (i, j) -> expected);

        for (int tick = 0; tick < 100; tick++) {
            int alone = 0;
            for (int i = 0; i < n; i++) {
                int[] partners = mixing.at(tick).neighbours(i);
                alone += 1 - partners.length;
                assertThat(partners.length).isLessThanOrEqualTo(1);
                assertThat(mixing.at(tick).weight(i, i)).isEqualTo(partners.length == 1 ? 0.5 : 1);
            }
            assertThat(alone).isEqualTo(n % 2);
        }
    }

    /** E W = (1 − p) I + p W. */
    @Test
    void edgesAreThereAsOftenAsSaid() {
        MixingMatrix ring = MixingMatrix.metropolis(Graph.ring(6));

        assertMean(
                new FailingEdges(ring, 0.3, new SeededRandomness(5, 6)),
                (i, j) -> Math.abs(i - j) == 1 || Math.abs(i - j) == 5 ? 0.3 / 3 : 0);
    }

    /** The mean over many ticks is the expected matrix, which is the one that {@link Mixing#mean} gives. */
    private static void assertMean(Mixing mixing, ToDoubleBiFunction<Integer, Integer> expected) {
        int n = mixing.n();
        for (int i = 0; i < n; i++) {
            double row = mixing.mean().weight(i, i);
            double met = 0;
            for (int j = 0; j < n; j++) {
                if (i == j) {
                    continue;
                }
                double sum = 0;
                for (int tick = 0; tick < TICKS; tick++) {
                    double weight = mixing.weight(tick, i, j);
                    assertThat(weight).isEqualTo(mixing.weight(tick, j, i));
                    sum += weight;
                    met += weight > 0 ? 1 : 0;
                }
                assertThat(mixing.mean().weight(i, j)).isCloseTo(expected.applyAsDouble(i, j), within(1e-15));
                assertThat(sum / TICKS).isCloseTo(expected.applyAsDouble(i, j), within(4 * 0.25 / Math.sqrt(TICKS)));
                row += expected.applyAsDouble(i, j);
            }
            assertThat(row).isCloseTo(1, within(1e-12));
            assertThat(met / TICKS).isCloseTo(mixing.neighboursPerTick(i), within(4 * 0.5 / Math.sqrt(TICKS)));
        }
    }

    @Test
    void thoseThatAreLeftMeetAsBefore() {
        BitSet left = new BitSet();
        left.set(1, 7);
        for (Mixing whole : new Mixing[] {
            matching(8), new FailingEdges(MixingMatrix.uniform(Graph.complete(8)), 0.5, new SeededRandomness(5, 8))
        }) {
            Mixing some = whole.among(left);
            for (int tick = 0; tick < 50; tick++) {
                for (int i = 0; i < 8; i++) {
                    for (int j = 0; j < 8; j++) {
                        boolean meet = i != j && left.get(i) && left.get(j) && whole.weight(tick, i, j) > 0;
                        assertThat(some.weight(tick, i, j) > 0).isEqualTo(meet);
                    }
                }
            }
            assertThat(some.neighbours(0)).isEmpty();
            assertThat(some.neighbours(3)).containsExactly(1, 2, 4, 5, 6);
        }
    }
}
