package laconic.compress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import laconic.compress.coding.DecodeException;
import laconic.math.Draw;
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

/** Tests signs in blocks, alone and for a fragment. */
public class BlockSignsTest {

    private static Draw draw(long round) {
        return new SeededRandomness(1, 2).draw(Purpose.UP, 0, round);
    }

    private static Payload sent(Compressor compressor, double[] x, long round) throws DecodeException {
        byte[] bytes = compressor
                .encoder(x.length, Wire.FLOAT32)
                .encode(x, draw(round))
                .bytes();
        return Payload.decode(bytes, x.length, draw(round));
    }

    private static double[] values(Payload payload) {
        double[] v = new double[payload.dimension()];
        payload.addTo(v, 1);
        return v;
    }

    private static double[] normal(int length) {
        Random random = new Random(length);
        return random.doubles(length).map(_ -> random.nextGaussian()).toArray();
    }

    @Test
    void eachBitSendsTheSignsOfWhatIsLeft() throws DecodeException {
        double[] x = {3, -1, 0, 6, -6};

        assertThat(values(sent(new BlockSigns(1), x, 0))).containsExactly(4, -4, 0, 4, -4);
        assertThat(values(sent(new BlockSigns(2), x, 0))).containsExactly(2, -2, 0, 6, -6);
    }

    /** Signs leave 1 − 2/π of a normal vector's square. That rest has a mean magnitude of 0.483, so a second bit takes 0.233 more. */
    @ParameterizedTest
    @CsvSource({"1, 0.363", "2, 0.130"})
    void leavesTheKnownShareOfANormalVector(int bits, double share) throws DecodeException {
        double[] x = normal(1200 * 256);

        Payload payload = sent(new BlockSigns(bits), x, 0);

        double[] v = values(payload);
        double error = IntStream.range(0, x.length)
                .mapToDouble(j -> (x[j] - v[j]) * (x[j] - v[j]))
                .average()
                .orElseThrow();
        assertThat(error).isCloseTo(share, within(0.005));
        assertThat(payload.bytes().length).isBetween(1200 * 34 * bits, 1200 * 34 * bits + 100);
    }

    @Test
    void aFragmentIsItsSpanCompressedAloneAndCanBeAddedInParts() throws DecodeException {
        double[] x = normal(2000);
        Arrays.fill(x, 1000, 1300, 0);
        double[] expected = new double[x.length];
        System.arraycopy(values(sent(new BlockSigns(2), Arrays.copyOfRange(x, 667, 1334), 0)), 0, expected, 667, 667);
        x[0] = Double.NaN;
        Compressor fragment = new Fragments(new long[] {0, 2000}, round -> 3)
                .compressor(ModelSpan.all(2000), round -> new BlockSigns(2));

        Payload payload = sent(fragment, x, 4);

        assertThat(payload.span()).isEqualTo(new Span(667, 1334));
        assertThat(values(payload)).containsExactly(expected);
        assertThat(payload.hasParts()).isTrue();
        double[] inParts = new double[x.length];
        for (int from = 0; from < x.length; from += 100) {
            payload.addTo(inParts, from, 1, from, from + 100);
        }
        assertThat(inParts).containsExactly(expected);
    }

    @Test
    void aBlockWithAnOutlierSendsOnlyItsLargestEntries() throws DecodeException {
        double[] x = normal(600);
        double[] expected = values(sent(new BlockSigns(1), x, 0));
        x[300] = 40;
        x[400] = -24;
        Arrays.fill(expected, 256, 512, 0);
        expected[300] = 32;
        expected[400] = -32;

        assertThat(values(sent(new BlockSigns(1, true), x, 0))).containsExactly(expected);
    }

    /** Normal entries with single zeros, whole blocks of zeros, outliers, and entries that are subnormal in float32. */
    private static double[] uneven() {
        double[] x = normal(300 * 256 + 77);
        Random random = new Random(1);
        random.ints(30, 0, x.length).forEach(j -> x[j] *= 0);
        random.ints(60, 0, x.length).forEach(j -> x[j] *= 16);
        Arrays.fill(x, 5000, 6000, 0);
        IntStream.range(9000, 10_000).forEach(j -> x[j] *= 1e-39);
        return x;
    }

    /** {@code WideKernelsTest} repeats this test and the next two in a JVM in which the long vector has the SIMD kernels. */
    @ParameterizedTest
    @CsvSource({"1", "2"})
    public void aLongVectorHasTheValuesOfItsBlocksAlone(int bits) throws DecodeException {
        double[] x = uneven();
        double[] expected = new double[x.length];
        for (int from = 0; from < x.length; from += 256) {
            double[] block = Arrays.copyOfRange(x, from, Math.min(x.length, from + 256));
            System.arraycopy(values(sent(new BlockSigns(bits, true), block, 0)), 0, expected, from, block.length);
        }

        assertThat(values(sent(new BlockSigns(bits, true), x, 0))).isEqualTo(expected);
    }

    /** With multiples of 2⁻⁸, a block's sum is exact in float32, whatever its order. */
    @ParameterizedTest
    @CsvSource({"1", "2"})
    public void aFloat32VectorHasTheSameMessage(int bits) throws DecodeException {
        double[] x = Arrays.stream(uneven())
                .map(value -> Math.rint(256 * value) / 256)
                .toArray();
        Compressor fragment =
                new FragmentCompressor(round -> new Span(77, x.length - 5), round -> new BlockSigns(bits, true));
        Compressor.Encoder encoder = fragment.encoder(x.length, Wire.FLOAT32);

        assertThat(encoder.encode(StateVector.of(x)::read, x.length, draw(0))).isEqualTo(sent(fragment, x, 0));
        float[] residual = Ranges.of(x).floats(0, x.length);
        Unsent unsent = new Unsent(residual);
        Payload message = encoder.encode(unsent, x.length, draw(0));
        unsent.subtract(message);
        assertThat(message).isEqualTo(sent(fragment, x, 0));
        message.addTo(x, -1);
        assertThat(residual).isEqualTo(Ranges.of(x).floats(0, x.length));
        double energy = Vectors.squaredNorm(Arrays.copyOfRange(values(message), 5003, 70_001));
        assertThat(message.inParts().squaredNorm(5003, 70_001, true))
                .isCloseTo(bits == 1 ? energy : Double.NaN, within(1e-6));
        x[500] = Double.NaN;
        assertThatThrownBy(() -> encoder.encode(StateVector.of(x)::read, x.length, draw(0)))
                .isInstanceOf(NonFiniteException.class);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "1, -1, 1", "1, -1, 3", "1, 0.7, 1", "2, -1, 3"})
    public void aSumInFloat32IsTheFloat64SumRounded(int bits, double rate, int fragments) throws DecodeException {
        double[] x = uneven();
        Compressor fragment = new Fragments(new long[] {0, x.length}, round -> fragments)
                .compressor(ModelSpan.all(x.length), round -> new BlockSigns(bits, true));
        Payload payload = sent(fragment, x, 1);
        double[] wide = Arrays.stream(x).map(value -> (float) (1000 * value)).toArray();
        float[] narrow = new float[x.length];
        IntStream.range(0, x.length).forEach(j -> narrow[j] = (float) wide[j]);
        payload.addTo(wide, rate);
        float[] expected = new float[x.length];
        IntStream.range(0, x.length).forEach(j -> expected[j] = (float) wide[j]);

        assertThat(payload.hasParts()).isTrue();
        for (int from = 0; from < x.length; from += 1000) {
            int to = Math.min(x.length, from + 1000);
            float[] part = Arrays.copyOfRange(narrow, from, to);
            payload.addTo(part, 0, rate, from, to);
            assertThat(part).isEqualTo(Arrays.copyOfRange(expected, from, to));
        }
    }
}
