package laconic.compress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import laconic.compress.coding.DecodeException;
import laconic.math.Draw;
import laconic.math.Purpose;
import laconic.math.SeededRandomness;
import org.junit.jupiter.api.Test;

/** Compares the kernels and encoding of the scaled-sign compressor with plain loops, bit for bit. */
class ScaledSignTest {

    private static final Draw DRAW = new SeededRandomness(1, 1).draw(Purpose.values()[0], 0, 0);

    /** Entries whose bits are next to those of a zero, then the zeros. */
    private static final double[] SMALL = {Double.MIN_VALUE, -Double.MIN_VALUE, 0, -0.0};

    @Test
    void signsAreAddedAsByAPlainLoop() throws DecodeException {
        for (int seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int first = seed % 2 == 0 ? 0 : random.nextInt(1, 100);
            int second = seed < 4 ? 300_001 : random.nextInt(1, 2500);
            int kinds = seed % 4 < 2 ? 2 : SMALL.length;
            int spacing = 2 << random.nextInt(8);
            double[] x = new double[first + second];
            Arrays.setAll(
                    x, j -> random.nextInt(spacing) == 0 ? SMALL[random.nextInt(kinds)] : random.nextDouble(-1, 1));
            double[] start = new double[x.length];
            Arrays.setAll(start, j -> random.nextBoolean() ? -0.0 : random.nextDouble(-1, 1));
            double rate = random.nextDouble(-1, 1);
            double[] expected = start.clone();
            add(x, 0, first, rate, expected);
            add(x, first, x.length, rate, expected);

            Compressor signs = first == 0 ? new ScaledSign() : Blocks.of(new ScaledSign(), List.of(first, second));
            Payload written = signs.encoder(x.length, Wire.FLOAT64).encode(x, DRAW);
            for (Payload payload : List.of(written, Payload.decode(written.bytes(), x.length, DRAW))) {
                double[] v = start.clone();
                payload.addTo(v, rate);
                assertThat(Arrays.mismatch(v, expected)).as("seed %d", seed).isEqualTo(-1);
            }
        }
    }

    @Test
    void aCodeThatEndsEarlyIsRefused() {
        double[] x = new SplittableRandom(1).doubles(100, -1, 1).toArray();
        byte[] bytes =
                new ScaledSign().encoder(x.length, Wire.FLOAT32).encode(x, DRAW).bytes();
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> Payload.decode(cut, x.length, DRAW)).isInstanceOf(DecodeException.class);
        }
    }

    /** v += rate · C(x) on one block. The magnitudes go to four sums in turn, and those left over to the first. */
    private static void add(double[] x, int from, int to, double rate, double[] v) {
        int m = to - from;
        double[] sum = new double[4];
        for (int j = 0; j < m; j++) {
            sum[j < m - m % 4 ? j % 4 : 0] += Math.abs(x[from + j]);
        }
        double scale = (sum[0] + sum[1] + sum[2] + sum[3]) / m;
        for (int j = from; j < to; j++) {
            if (x[j] != 0 && scale != 0) {
                v[j] += rate * scale * Math.signum(x[j]);
            }
        }
    }
}
