package laconic.compress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import laconic.compress.coding.DecodeException;
import laconic.math.Draw;
import laconic.math.ModelLayer;
import laconic.math.ModelSpan;
import laconic.math.Purpose;
import laconic.math.SeededRandomness;
import laconic.math.Span;
import laconic.math.Vectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@link LowRankSigns} against bytes worked out from the format, and against the known error of signs on Gaussian noise. */
public class LowRankSignsTest {

    private static final Draw DRAW = new SeededRandomness(1, 2).draw(Purpose.UP, 0, 0);

    /** Eight coordinates. From the second on, the rows 14 and −4 times (3.5, −0.5, 1). Then signs of 1, of which the first two are negative. */
    private static final String WRITTEN = "5508 01 01030201 003f f702 0040 e7 01 803f 03";

    private final Random random = new Random(1);

    private static Compressor compressor(int bits, ModelLayer... layers) {
        return new LowRankSigns(new Tiling(4, List.of(layers)), new BlockSigns(bits, true));
    }

    private static Payload sent(Compressor compressor, double[] x) throws DecodeException {
        return Payload.decode(
                compressor.encoder(x.length, Wire.FLOAT32).encode(x, DRAW).bytes(), x.length, DRAW);
    }

    private static Payload parsed(String hex) throws DecodeException {
        return Payload.decode(HexFormat.of().parseHex(hex.replace(" ", "")), 8, DRAW);
    }

    private static double[] values(Payload payload) {
        double[] v = new double[payload.dimension()];
        payload.addTo(v, 1);
        return v;
    }

    private static double meanSquaredError(Payload payload, double[] x) {
        double[] rest = x.clone();
        payload.addTo(rest, -1);
        return Vectors.squaredNorm(rest) / x.length;
    }

    private double[] noise(int length) {
        double[] x = new double[length];
        Arrays.setAll(x, j -> random.nextGaussian());
        return x;
    }

    @Test
    void decodesTheDocumentedFormat() throws DecodeException {
        assertThat(values(parsed(WRITTEN))).containsExactly(-1, 48, -6, 15, -13, 3, -3, 1);
        assertThat(values(parsed(WRITTEN.replace("01 803f 03", "00")))).containsExactly(0, 49, -7, 14, -14, 2, -4, 0);
    }

    @ParameterizedTest
    @CsvSource({
        "5508 01, 5508 00, a count of 0",
        "01030201, 03030201, a count of 2",
        "01030201, 01030203, a count of 3",
        "003f, 807f, a scale of Infinity",
        "003f, 00bf, a scale of -0.5",
        "003f f702, 0000, a factor of zeros",
        "f702, 8702, not as written",
        "f702, f602, not as written",
        "f702, f712, not as written",
        "803f 03, 803f, the message ends",
        "803f 03, 803f 0300, behind the end"
    })
    void refusesMalformedBytes(String right, String wrong, String sentence) {
        assertThatThrownBy(() -> parsed(WRITTEN.replace(right, wrong)))
                .isInstanceOf(DecodeException.class)
                .hasMessageContaining(sentence);
    }

    /** Signs leave 1 − 2/π of Gaussian noise. The drift has ten times the noise's energy. The larger matrix learns from a sample. */
    @ParameterizedTest
    @CsvSource({"200, 301, 3", "700, 768, 3", "16, 784, 1", "200, 301, 6"})
    void aDriftOfLowRankLeavesLittleMoreErrorThanTheNoiseAlone(int rows, int columns, int rank) throws DecodeException {
        double[] x = noise(rows * columns);
        for (int k = 0; k < rank; k++) {
            double[] left = noise(rows);
            double[] right = noise(columns);
            Arrays.setAll(x, j -> x[j] + Math.sqrt(10.0 / rank) * left[j / columns] * right[j % columns]);
        }
        Tiling tiling = new Tiling(rank < 4 ? 4 : 8, List.of(new ModelLayer("w", 0, rows, columns)));
        double ofNoise = 1 - 2 / Math.PI;

        assertThat(meanSquaredError(sent(new LowRankSigns(tiling, new BlockSigns(1)), x), x))
                .isBetween(0.9 * ofNoise, 1.5 * ofNoise);
        assertThat(meanSquaredError(sent(new BlockSigns(1), x), x)).isGreaterThan(7 * ofNoise);
    }

    /** Updates can be tiny, and the power step squares them twice. */
    @ParameterizedTest
    @CsvSource({"-50", "50"})
    void theFactorsDoNotDependOnTheScale(int exponent) throws DecodeException {
        Compressor compressor = compressor(1, new ModelLayer("w", 0, 100, 120));
        double[] x = noise(100 * 120);
        double[] expected = values(sent(compressor, x));
        Vectors.scale(Math.scalb(1.0, exponent), x);
        Vectors.scale(Math.scalb(1.0, exponent), expected);

        assertThat(values(sent(compressor, x))).isEqualTo(expected);
    }

    /** A direction has 34 bytes for each 64 rows or columns. The message begins and ends within a row. */
    @ParameterizedTest
    @CsvSource({"768, 4, 816", "64, 4, 442", "32, 2, 426", "8, 1, 414", "3, 0, 0"})
    void theRankFollowsTheRowsOfAFragment(int rows, int rank, int bytesOfDirection) throws DecodeException {
        ModelLayer layer = new ModelLayer("w", -100, 800, 768);
        Span span = new Span(600, 700 + rows * 768);
        double[] x = noise(span.to() + 1);

        Payload both = sent(new FragmentCompressor(round -> span, round -> compressor(1, layer)), x);
        Payload signs = sent(new FragmentCompressor(round -> span, round -> new BlockSigns(1)), x);

        assertThat(both.span()).isEqualTo(span);
        assertThat(new Tiling(4, List.of(layer)).bits(span.inModel(0))).isEqualTo(8L * rank * bytesOfDirection);
        assertThat(both.bytes().length - signs.bytes().length - rank * bytesOfDirection)
                .as("the heads")
                .isBetween(0, 7);
        assertThat(meanSquaredError(both, x)).isLessThanOrEqualTo(meanSquaredError(signs, x));
    }

    @Test
    void vectorsGetFactorsOnlyIfTheyAreASmallPartOfTheModel() {
        ModelLayer bias = new ModelLayer("w", 0, 1, 64);

        assertThat(Tiling.of(4, List.of(bias, new ModelLayer("w", 64, 64, 64))).bits(ModelSpan.all(64)))
                .isEqualTo(8 * (34 + 3));
        assertThat(Tiling.of(4, List.of(bias, new ModelLayer("w", 64, 8, 8))).bits(ModelSpan.all(64)))
                .isZero();
    }

    @Test
    void rowsAndColumnsOfZerosStayZero() throws DecodeException {
        double[] x = new double[120 * 130];
        Arrays.setAll(x, j -> j / 130 % 3 == 0 || j % 130 == 7 ? 0 : random.nextGaussian());

        double[] v = values(sent(compressor(2, new ModelLayer("w", 0, 120, 130)), x));

        Arrays.setAll(v, j -> x[j] == 0 ? Math.abs(v[j]) : 0);
        assertThat(v).containsOnly(0);
    }

    /** The split rule knows a change that all workers have made by their equal updates. */
    @Test
    void workersWithEqualUpdatesSendEqualBytes() {
        double[] x = noise(900);
        Compressor.Encoder encoder =
                compressor(1, new ModelLayer("w", 0, 30, 30)).encoder(900, Wire.FLOAT32);

        assertThat(encoder.encode(x, new SeededRandomness(1, 2).draw(Purpose.UP, 1, 0)))
                .isEqualTo(encoder.encode(x, DRAW));
    }

    /** {@code WideKernelsTest} repeats this test in a JVM in which the long vector has the SIMD kernels. */
    @Test
    public void aFragmentOfALongVectorHasTheBitsOfAShortVectorAlsoInParts() throws DecodeException {
        Compressor compressor = compressor(
                2,
                new ModelLayer("w", 3, 131, 203),
                new ModelLayer("w", 27_000, 1, 77),
                new ModelLayer("w", 28_000, 41, 333));
        double[] x = noise(70_000);
        double[] expected = Arrays.copyOf(values(sent(compressor, Arrays.copyOf(x, 50_000))), x.length);
        Arrays.fill(x, 50_000, x.length, 0);

        Payload payload = sent(new FragmentCompressor(round -> Span.all(69_000), round -> compressor), x);

        assertThat(payload.hasParts()).isTrue();
        double[] wide = new double[x.length];
        float[] narrow = new float[x.length];
        for (int from = 0; from < x.length; from += 2500) {
            payload.addTo(wide, from, 1, from, from + 2500);
            payload.addTo(narrow, from, -1, from, from + 2500);
        }
        assertThat(wide).isEqualTo(expected).isEqualTo(values(payload));
        Arrays.setAll(wide, j -> Math.abs(narrow[j] + (float) expected[j]));
        assertThat(wide).containsOnly(0);
    }
}
