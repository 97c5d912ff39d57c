package laconic.method.split;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import laconic.compress.BlockSigns;
import laconic.compress.Compressor;
import laconic.compress.FragmentCompressor;
import laconic.compress.Identity;
import laconic.compress.Payload;
import laconic.compress.Wire;
import laconic.math.ModelLayer;
import laconic.math.ModelSpan;
import laconic.math.Purpose;
import laconic.math.Ranges;
import laconic.math.SeededRandomness;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.math.Vectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the split rule on updates whose right combination is known. */
class SplitRuleTest {

    /** A matrix, a vector, and a narrow matrix. The range cuts the first and the last one. */
    private static final List<ModelLayer> LAYERS = List.of(
            new ModelLayer("weight", 0, 60, 70),
            new ModelLayer("bias", 4200, 1, 60),
            new ModelLayer("adapter", 4260, 8, 70));

    private static final ModelSpan RANGE = new ModelSpan(100, 4700);
    private static final int LENGTH = (int) RANGE.length();

    private final Random random = new Random(1);
    private SplitRule rule = new SplitRule(LAYERS, RANGE);
    private double[] sketch = new double[rule.sketchLength()];

    private void takeMatrix(int rows, int columns) {
        rule = new SplitRule(List.of(new ModelLayer("weight", 0, rows, columns)), ModelSpan.all(rows * columns));
        sketch = new double[rule.sketchLength()];
    }

    private static double[] vector(int length, IntToDoubleFunction entry) {
        return IntStream.range(0, length).mapToDouble(entry).toArray();
    }

    private double[] normal(int length) {
        return vector(length, j -> (float) random.nextGaussian());
    }

    private static Payload sent(Compressor compressor, double[] update, Wire wire) {
        return compressor
                .encoder(update.length, wire)
                .encode(update, new SeededRandomness(1, 1).draw(Purpose.UP, 0, 0));
    }

    private static Payload sent(double[] update) {
        return sent(new Identity(), update, Wire.FLOAT32);
    }

    /** Also checks that float32 gives nearly the same, with the same zeros. */
    private double[] combined(double workers, List<Payload> messages) {
        double[] result = new double[messages.get(0).dimension()];
        float[] narrow = new float[result.length];
        rule.addTo(
                messages,
                workers,
                Ranges.of(sketch).floats(0, sketch.length),
                narrow,
                StateVector.packedZeros(result.length)::read);
        rule.addTo(messages, workers, sketch, result, 1);
        // A large tile's samples depend on the type.
        double share = result.length < 200_000 ? 1e-5 : 0.05;
        assertThat(Vectors.squaredNorm(vector(result.length, j -> narrow[j] - result[j])))
                .isLessThanOrEqualTo(share * Vectors.squaredNorm(result));
        assertThat(IntStream.range(0, result.length).filter(j -> result[j] == 0 && narrow[j] != 0))
                .isEmpty();
        return result;
    }

    /** Lehmer's generator, which any language can repeat. */
    private static double[] lehmer(long seed, int length) {
        return LongStream.iterate(seed, state -> state * 48271 % Integer.MAX_VALUE)
                .skip(1)
                .limit(length)
                .mapToDouble(state -> state % 2001 / 1000.0 - 1)
                .toArray();
    }

    /**
     * The numbers are from a prototype in PyTorch, with torch.linalg.qr. It gives these updates 1/4 of the steep directions, more of those
     * with under 1/16 of the steepest one's energy, and 1.5 of the rest.
     */
    @Test
    void threeTurnsGiveTheNumbersOfPyTorch() {
        double[][] entriesAndEnergy = {
            {-0.01641097851, 0.181827376, -1.678246123, 860.2644036},
            {1.448042286, 0.3673461824, -0.2068353437, 836.3367092},
            {-0.2047585044, 0.6616155143, 1.032622037, 815.0792941}
        };
        takeMatrix(24, 64);
        Vectors.axpy(0.01, lehmer(7, 8 * 64), sketch);
        double[] direction = lehmer(5, 64);
        for (int turn = 0; turn < 3; turn++) {
            double[] weights = lehmer(50 + turn, 24);
            double[] common = vector(24 * 64, j -> weights[j / 64] * direction[j % 64] / 2);
            List<double[]> updates = IntStream.range(100 + 10 * turn, 104 + 10 * turn)
                    .mapToObj(seed -> lehmer(seed, 24 * 64))
                    .toList();
            updates.forEach(each -> Vectors.axpy(-1 / 8.0, each, common));
            updates.forEach(each -> Vectors.add(common, each));

            double[] result = combined(
                    4,
                    updates.stream()
                            .map(each -> sent(new Identity(), each, Wire.FLOAT64))
                            .toList());

            assertThat(new double[] {result[0], result[777], result[1535], Vectors.squaredNorm(result)})
                    .containsExactly(entriesAndEnergy[turn], within(1e-6));
        }
    }

    /** The factor on the sum of four sites' updates, which are unrelated but for a multiple of their mean. */
    private double factorOfSites(double multiple) {
        List<double[]> updates =
                IntStream.range(0, 4).mapToObj(site -> normal(200 * 800)).toList();
        double[] sum = new double[200 * 800];
        updates.forEach(each -> Vectors.add(each, sum));
        updates.forEach(each -> Vectors.axpy(multiple / 4, sum, each));
        double[] result = combined(4, updates.stream().map(SplitRuleTest::sent).toList());
        return Math.sqrt(Vectors.squaredNorm(result) / Vectors.squaredNorm(sum)) / (1 + multiple);
    }

    @Test
    void opposedSitesGoThreeTimesAsFarAndAnOvershootIsRemembered() {
        takeMatrix(200, 800);
        double common = factorOfSites(-0.5);
        rule = new SplitRule(List.of(new ModelLayer("weight", 0, 200, 800)), ModelSpan.all(200 * 800), true);
        sketch = new double[rule.sketchLength()];

        assertThat(factorOfSites(-0.5) / common).isCloseTo(3, within(0.1));
        assertThat(factorOfSites(0) / common).isCloseTo(1.15, within(0.1));
        assertThat(factorOfSites(2)).isCloseTo(0.25, within(0.01));
        assertThat(factorOfSites(0) / common).isCloseTo(0.62, within(0.05));
        IntStream.range(0, 14).forEach(turn -> factorOfSites(0));
        assertThat(factorOfSites(0) / common).isCloseTo(1.15, within(0.1));
    }

    /** The factor on the sum of two updates, if the model's way from its start has this cosine with their step. */
    private double factorOnAWay(double cosine, double[] one, double[] other) {
        takeMatrix(200, 800);
        double[] sum = vector(one.length, j -> one[j] + other[j]);
        double size = Math.sqrt(Vectors.squaredNorm(sum) / sum.length);
        double[] moved = vector(
                sum.length, j -> Math.sqrt(1 - cosine * cosine) * random.nextGaussian() - cosine * sum[j] / size);
        float[] result = new float[sum.length];
        rule.addTo(List.of(sent(one), sent(other)), 2, new float[sketch.length], result, StateVector.of(moved)::read);
        return Vectors.dot(StateVector.of(result).copy(), sum) / Vectors.squaredNorm(sum);
    }

    @ParameterizedTest
    @CsvSource({"-0.5, 1", "0, 1", "0.07, 1.79", "0.5, 2.57"})
    void aStraightWayLengthensTheFlatStepsButNoChangeByHand(double cosine, double stride) {
        double[] one = normal(200 * 800);
        double[] other = normal(one.length);
        double[] nearlyOne = vector(one.length, j -> one[j] + other[j] / 10);

        assertThat(factorOnAWay(cosine, one, other) / (7.0 / 6) / stride).isCloseTo(1, within(0.2));
        assertThat(factorOnAWay(cosine, one, nearlyOne)).isCloseTo(0.5, within(0.01));
        assertThat(factorOnAWay(cosine, one, vector(one.length, j -> other[j] / 100)))
                .isCloseTo(0.5, within(0.03));
    }

    @Test
    void withoutADealerTinySitesDoNotShortenALargeSitesUpdate() {
        rule = new SplitRule(LAYERS, RANGE, true);
        sketch = new double[rule.sketchLength()];
        double[] large = normal(LENGTH);
        Payload tiny = sent(vector(LENGTH, j -> 1e-6 * random.nextGaussian()));

        assertThat(combined(Double.NaN, List.of(sent(large), tiny, tiny))).containsExactly(large, within(1e-3));
    }

    /** The second matrix is sampled, and takes several threads. */
    @ParameterizedTest
    @CsvSource({"300, 515", "1100, 1030"})
    void aCommonDirectionGetsTheMeanAndUnrelatedStepsAddUp(int rows, int columns) {
        takeMatrix(rows, columns);
        double[] direction = normal(columns);
        double[] weights = normal(rows);
        double[] steep = vector(rows * columns, j -> weights[j / columns] * direction[j % columns]);
        double[] flat = new double[steep.length];
        List<Payload> messages = new ArrayList<>();
        for (int worker = 0; worker < 4; worker++) {
            double[] update = normal(steep.length);
            Vectors.add(update, flat);
            Vectors.add(steep, update);
            messages.add(sent(update));
        }

        double[] result = combined(Double.NaN, messages);

        assertThat(Vectors.dot(result, steep) / Vectors.squaredNorm(steep)).isCloseTo(1, within(0.02));
        assertThat(Vectors.dot(result, flat) / Vectors.squaredNorm(flat)).isBetween(1.35, 1.5);
    }

    @ParameterizedTest
    @CsvSource({"2, NaN", "4, NaN", "4, 1.6", "9, 9"})
    void aChangeOfAllWorkersArrivesOnce(int workers, double effective) {
        double[] change = normal(LENGTH);

        assertThat(combined(effective, Collections.nCopies(workers, sent(change))))
                .containsExactly(change, within(1e-9));
    }

    @Test
    void aChangeThatOneWorkerMakesATurnEarlierArrivesOnce() {
        double[] change = normal(LENGTH);
        Payload made = sent(change);
        Payload none = sent(new double[LENGTH]);

        double[] result = combined(4, List.of(made, none, none, none));
        Vectors.add(combined(4, List.of(none, made, made, made)), result);

        assertThat(result).containsExactly(change, within(1e-9));
    }

    @Test
    void oneWorkersUpdateKeepsItsBits() {
        double[] update = normal(LENGTH);

        assertThat(combined(3.5, List.of(sent(update)))).containsExactly(update);
    }

    @Test
    void slowWorkersDoNotDiluteAFastOne() {
        double[] fast = normal(LENGTH);
        Payload slow = sent(vector(LENGTH, j -> fast[j] / 4));

        assertThat(combined(1.5, List.of(sent(fast), slow, slow))).containsExactly(fast, within(1e-9));
    }

    @Test
    void anEntryThatNobodyHasMovedStays() {
        List<Payload> messages = IntStream.range(0, 3)
                .mapToObj(worker -> sent(vector(LENGTH, j -> j % 3 == 0 ? 0 : 1 + random.nextGaussian())))
                .toList();

        double[] result = combined(3, messages);

        assertThat(IntStream.range(0, LENGTH)).allMatch(j -> result[j] == 0 == (j % 3 == 0));
    }

    @Test
    void aSlowUplinkCountsOnlyWhereItHasSent() {
        double[] update = normal(LENGTH);
        Payload ofBias = sent(
                new FragmentCompressor(round -> new Span(4100, 4160), round -> new Identity()), update, Wire.FLOAT32);

        assertThat(combined(2, List.of(sent(update), ofBias))).containsExactly(update, within(1e-9));
    }

    @Test
    void aChangeArrivesOnceAlthoughASlowUplinkSendsItLater() {
        double[] change = normal(LENGTH);
        Payload made = sent(change);
        Payload none = sent(new double[LENGTH]);

        double[] result = combined(3, List.of(made, made, Payload.nothing(LENGTH, made.draw())));
        Vectors.add(combined(3, List.of(none, none, made)), result);

        assertThat(result).containsExactly(change, within(1e-9));
    }

    /** So the four rounds of a rotation give what one round with all 16 workers would give. */
    @Test
    void fourSendersOfSixteenLoseNoProgress() {
        takeMatrix(200, 800);
        double[] direction = normal(800);
        double[] weights = normal(200);
        double[] steep = vector(200 * 800, j -> weights[j / 800] * direction[j % 800]);
        double[] flat = new double[steep.length];
        List<Payload> messages = new ArrayList<>();
        for (int sender = 0; sender < 4; sender++) {
            double[] update = normal(steep.length);
            Vectors.add(update, flat);
            Vectors.axpy(0.3, steep, update);
            messages.add(sent(update));
        }
        messages.addAll(Collections.nCopies(
                12, Payload.nothing(steep.length, messages.get(0).draw())));

        double[] result = combined(16, messages);

        assertThat(Vectors.dot(result, steep) / Vectors.squaredNorm(steep)).isCloseTo(0.3 / 4, within(0.01));
        assertThat(Vectors.dot(result, flat) / Vectors.squaredNorm(flat)).isBetween(1.2, 1.5);
    }

    @Test
    void anyFragmentIsCombinedWholeAndNothingBeyondIt() {
        for (int trial = 0; trial < 200; trial++) {
            int from = random.nextInt(LENGTH);
            Span span = new Span(from, from + 1 + random.nextInt(LENGTH - from));
            Payload message = sent(
                    new FragmentCompressor(round -> span, round -> new BlockSigns(2)), normal(LENGTH), Wire.FLOAT32);
            double[] result = combined(3, Collections.nCopies(3, message));

            message.addTo(result, -1);

            assertThat(Vectors.squaredNorm(result)).as(span.toString()).isLessThan(1e-15);
        }
    }

    /** Each step halves the distance to the optimum, so all directions are steep. A sum would amplify the errors of the signs. */
    @ParameterizedTest
    @ValueSource(strings = {"8 8 8 8", "1 1 1 1 1 1 1 1", "10 2 2 2", "5 1 1 1 1 1 1 1"})
    void aStiffProblemConvergesWithSignsBothWays(String stepsOfTurn) {
        int[] steps = Arrays.stream(stepsOfTurn.split(" "))
                .mapToInt(Integer::parseInt)
                .toArray();
        takeMatrix(64, 64);
        Compressor signs = new BlockSigns(1, true);
        double[] x = normal(64 * 64);
        double[] residual = new double[x.length];
        List<double[]> models = Arrays.stream(steps).mapToObj(each -> x.clone()).toList();
        for (int turn = 0; turn < 100; turn++) {
            List<Payload> messages = new ArrayList<>();
            for (int worker = 0; worker < steps.length; worker++) {
                double[] y = models.get(worker);
                double left = Math.pow(0.5, steps[worker]);
                Arrays.setAll(y, j -> left * y[j] + 0.01 * random.nextGaussian());
                messages.add(sent(signs, vector(x.length, j -> x[j] - y[j]), Wire.FLOAT32));
                messages.get(worker).addTo(y, 1);
            }
            Vectors.add(combined((double) Arrays.stream(steps).sum() / steps[0], messages), residual);
            Payload answer = sent(signs, residual, Wire.FLOAT32);
            answer.addTo(residual, -1);
            answer.addTo(x, -1);
            models.forEach(y -> answer.addTo(y, -1));
        }

        assertThat(Math.sqrt(Vectors.squaredNorm(x) / x.length)).isLessThan(0.05);
    }
}
