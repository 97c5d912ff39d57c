package laconic.method.split;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import laconic.math.FloatProductKernels;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.math.Vectors;
import laconic.objective.Layer;
import org.junit.jupiter.api.Test;

/** Tests the peers' rule on progress whose right step is known. */
class PeerRuleTest {

    private static final int ROWS = 300;
    private static final int COLUMNS = 1001;
    private static final int LENGTH = ROWS * COLUMNS + ROWS;
    private static final List<Layer> LAYERS =
            List.of(new Layer("weight", 0, ROWS, COLUMNS), new Layer("bias", ROWS * COLUMNS, 1, ROWS));

    private final Random random = new Random(1);
    private final PeerRule.Steps steps = new PeerRule(LAYERS, 4, FloatProductKernels.PLAIN).at(vector -> vector);

    private static double[] vector(IntToDoubleFunction entry) {
        return IntStream.range(0, LENGTH).mapToDouble(entry).toArray();
    }

    private double[] normal(double deviation) {
        return vector(j -> (float) (deviation * random.nextGaussian()));
    }

    /** A turn of three fragments, which cut rows. */
    private double[] step(double[] progress) {
        double[] step = new double[LENGTH];
        for (int fragment = 0; fragment < 3; fragment++) {
            Span span = new Span(fragment * LENGTH / 3, (fragment + 1) * LENGTH / 3);
            steps.take(span, StateVector.of(progress)::read, (piece, own, extra) -> {
                for (int j = 0; j < piece.length(); j++) {
                    step[piece.from() + j] += own[j] + (extra == null ? 0 : extra[j]);
                }
            });
        }
        return step;
    }

    private static double factor(double[] step, double[] part) {
        return Vectors.dot(step, part) / Vectors.squaredNorm(part);
    }

    /** The factors follow from d ← 2u + 0.775 d. */
    @Test
    void theFlatPartGoesTwiceAsFarAtOnceAndNineTimesInTheEndButTheSteepestDirectionOnce() {
        double[] direction = normal(1);
        double[] weights = normal(10);
        double[] steep = vector(j -> weights[j / COLUMNS] * direction[j % COLUMNS]);
        double[] flat = normal(1);
        double[] progress = vector(j -> (float) (steep[j] + flat[j]));

        assertThat(step(progress)).isEqualTo(progress);
        assertThat(factor(step(progress), flat))
                .as("with the extra that the first turn has missed")
                .isCloseTo(2 + 1.775, within(0.2));
        IntStream.range(0, 20).forEach(turn -> step(progress));
        double[] last = step(progress);

        assertThat(factor(last, flat)).isCloseTo(2 / (1 - 0.775), within(0.5));
        assertThat(factor(last, steep)).isCloseTo(1, within(0.02));
        assertThat(last[LENGTH - 1]).isEqualTo(progress[LENGTH - 1]);
    }

    @Test
    void aLargeChangeByHandArrivesOnceAndIsNotRepeated() {
        IntStream.range(0, 5).forEach(turn -> step(normal(1)));
        double[] change = normal(10);

        assertThat(step(change)).isEqualTo(change);
        assertThat(factor(step(normal(1)), change)).isCloseTo(0, within(0.001));
    }

    @Test
    void aLargeChangeBeforeTheFirstTurnIsNotRepeated() {
        double[] change = normal(10);

        assertThat(step(change)).isEqualTo(change);
        assertThat(factor(step(normal(1)), change)).isCloseTo(0, within(0.001));
    }

    @Test
    void aSmallChangeRightAfterTheCommonModelArrivesOnce() {
        IntStream.range(0, 5).forEach(turn -> step(normal(1)));
        double[] change = normal(1);

        steps.onModelReplaced();
        double[] sum = step(change);
        IntStream.range(0, 5).forEach(turn -> Vectors.add(step(normal(0.1)), sum));

        assertThat(factor(sum, change)).isCloseTo(1, within(0.03));
    }

    @Test
    void aStoredStepIsOffByHalfALevelAndSurvivesACheckpointInFloat64() {
        StateVector[] state = new StateVector[1];
        LastSteps.Matrix stored = new LastSteps(LAYERS, vector -> state[0] = vector).next(LAYERS.get(0));
        float[][] rows = new float[ROWS][COLUMNS];
        for (int row = 0; row < ROWS; row++) {
            for (int j = 0; j < COLUMNS; j++) {
                rows[row][j] = row * random.nextFloat(-1, 1);
            }
            stored.write(row, rows[row], 0);
        }

        state[0].set(StateVector.of(state[0].copy()));

        float[] read = new float[COLUMNS];
        for (int row = 0; row < ROWS; row++) {
            stored.read(row, 1, read, 0);
            assertThat(read).containsExactly(rows[row], within(row / 250f));
        }
    }

    @Test
    void anEntryWithoutProgressStays() {
        IntStream.range(0, 3).forEach(turn -> step(normal(1)));

        double[] step = step(vector(j -> j % 3 == 0 ? 0 : 1));

        assertThat(IntStream.range(0, LENGTH).filter(j -> step[j] == 0 != (j % 3 == 0)))
                .isEmpty();
    }

    /** A neighbour that is twice as far away as allowed leaves a quarter of the flat part's extra. */
    @Test
    void aPeerThatHasDriftedAwayTakesShorterSteps() {
        IntStream.range(0, 60).forEach(turn -> step(new double[LENGTH]));
        double[] own = normal(1);
        steps.onFlow(Span.all(LENGTH), StateVector.of(own), StateVector.of(vector(j -> 1.8 * own[j])));
        step(normal(1));
        double[] progress = normal(1);

        assertThat(factor(step(progress), progress)).isBetween(1.2, 1.25);
    }
}
