package laconic.compress;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import laconic.math.Draw;
import laconic.math.Formula;
import laconic.math.Purpose;
import laconic.math.SeededRandomness;
import org.junit.jupiter.api.Test;

/** Tests that long vectors, which are compressed in parallel, give the same result as compressing each entry alone. */
class LongVectorsTest {

    private static final int D = 300_001;
    private static final Draw DRAW = new SeededRandomness(3, 1).draw(Purpose.UP, 0, 7);

    private final double[] x = new SplittableRandom(1).doubles(D, -1, 1).toArray();

    private double[] compressed(Compressor compressor) throws Exception {
        Payload payload = compressor.encoder(D, Wire.FLOAT32).encode(x, DRAW);
        double[] decoded = new double[D];
        Payload.decode(payload.bytes(), D, DRAW).addTo(decoded, 1);
        return decoded;
    }

    @Test
    void denseEntriesAreRoundedToTheWire() throws Exception {
        double[] rounded = Arrays.stream(x).map(each -> (float) each).toArray();
        assertThat(compressed(new Identity())).isEqualTo(rounded);
    }

    @Test
    void anEntryThatIsNotFiniteIsFoundWhereverItIs() {
        x[D - 2] = Double.NaN;
        Compressor.Encoder encoder = new Identity().encoder(D, Wire.FLOAT32);
        org.assertj.core.api.Assertions.assertThatThrownBy(() -> encoder.encode(x, DRAW))
                .isInstanceOf(NonFiniteException.class);
    }

    /** The largest entry is 1, so that a level is one of 4. */
    @Test
    void levelsAreThoseOfTheFormula() throws Exception {
        x[5] = 1;
        double[] expected = new double[D];
        Arrays.setAll(expected, j -> 0.0 + Math.signum(x[j]) * Math.floor(4 * Math.abs(x[j]) + DRAW.uniform(j)) / 4);
        assertThat(compressed(new Qsgd(4, Norm.LINF))).isEqualTo(expected);
    }

    /** By the 2-norm nearly all levels are zero; one block of the vector has more than the others. */
    @Test
    void fewLevelsAreThoseOfTheFormula() throws Exception {
        Arrays.setAll(x, j -> j / 3000 == 40 ? 30 * x[j] : x[j]);
        double scale = (float) Norm.L2.of(x);
        double[] expected = new double[D];
        Arrays.setAll(expected, j -> {
            double level = Math.floor(Math.abs(x[j]) * Math.nextUp(4 / scale) + DRAW.uniform(j));
            return 0.0 + Math.signum(x[j]) * level * scale / 4;
        });
        assertThat(Arrays.stream(expected).filter(each -> each != 0).count()).isBetween(500L, 5000L);
        assertThat(compressed(new Qsgd(4, Norm.L2))).isEqualTo(expected);
    }

    /** In one pass, or in two: the payload is that of the difference. */
    @Test
    void aFormulaIsCompressedAsItsVector() {
        double[] y = new SplittableRandom(2).doubles(D, -1, 1).toArray();
        double[] difference = new double[D];
        Arrays.setAll(difference, j -> x[j] - y[j]);
        for (Compressor compressor : new Compressor[] {
            new TopK(Size.count(900)), new Qsgd(4, Norm.L2), new Qsgd(4, Norm.LINF), new Identity(), new ScaledSign()
        }) {
            Payload expected = compressor.encoder(D, Wire.FLOAT32).encode(difference, DRAW);
            Compressor.Encoder encoder = compressor.encoder(D, Wire.FLOAT32);
            for (int again = 0; again < 3; again++) {
                assertThat(encoder.encode(x, y, DRAW)).isEqualTo(expected);
                double[] into = x.clone();
                assertThat(encoder.encode(Formula.difference(into, y), into, DRAW))
                        .isEqualTo(expected);
                assertThat(Arrays.equals(into, difference)).isTrue();
            }
        }
    }

    @Test
    void manyEntriesAreAddedAsOneByOne() throws Exception {
        int k = 36_000;
        double[] magnitudes = Arrays.stream(x).map(Math::abs).sorted().toArray();
        double[] expected = Arrays.stream(x)
                .map(each -> Math.abs(each) >= magnitudes[D - k] ? (float) each : 0)
                .toArray();
        assertThat(compressed(new TopK(Size.count(k)))).isEqualTo(expected);
    }

    /** The writer's payload, a reader's cached form and the bytes alone agree. -0.0 reveals entries that are not added. */
    @Test
    void isAddedAlikeHoweverOftenItIsRead() throws Exception {
        int d = 3000;
        for (double power : new double[] {1, 9}) { // many levels that are not zero, and few
            double[] y =
                    Arrays.stream(x, 0, d).map(each -> Math.pow(each, power)).toArray();
            for (Map.Entry<String, Compressor> each : Specs.all().entrySet()) {
                Payload written = each.getValue().encoder(d, Wire.FLOAT32).encode(y, DRAW);
                Payload read = Payload.decode(written.bytes(), d, DRAW);
                double[] expected = added(v -> Format.addTo(written.bytes(), d, DRAW, new Levels(), 0.7, v), d);
                for (int again = 0; again < 3; again++) {
                    assertThat(Arrays.equals(added(v -> written.addTo(v, 0.7), d), expected))
                            .as(each.getKey())
                            .isTrue();
                    assertThat(Arrays.equals(added(v -> read.addTo(v, 0.7), d), expected))
                            .as(each.getKey())
                            .isTrue();
                }
                assertThat(written.theoryBits()).isEqualTo(read.theoryBits());
            }
        }
    }

    private static double[] added(Consumer<double[]> payload, int d) {
        double[] v = new double[d];
        Arrays.fill(v, -0.0);
        payload.accept(v);
        return v;
    }
}
