package laconic.math;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.module.ModuleFinder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import laconic.compress.BlockSignsTest;
import laconic.compress.LowRankSignsTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the SIMD and scalar kernels give identical bits. It starts a JVM, with the launcher's option for the vector module. */
class WideKernelsTest {

    private static final String MODULE = "jdk.incubator.vector";

    /** Of little use as gradients: what the two could treat differently. */
    private static final double[] ODD = {
        0,
        -0.0,
        1e-45,
        -1e-42,
        Double.MIN_VALUE,
        1e-38,
        3e38,
        3.5e38,
        -1e300,
        Double.NaN,
        Double.NEGATIVE_INFINITY,
        1 + 0x1p-24
    };

    @ParameterizedTest
    @ValueSource(ints = {32, 64})
    void wideAndPlainPassesGiveTheSameBits(int registerBytes) throws Exception {
        String output = outputOf(WideKernelsTest.class, registerBytes);

        assumeTrue(!output.endsWith("none\n"), "this processor has no AVX2");
        assertThat(output).endsWith("compared 600\n").doesNotContain("WARNING");
    }

    /** Some virtual machines have AVX2, but vectors of only 16 bytes. The wide kernel for signs would never end there. */
    @Test
    void narrowVectorsGetThePlainKernels() throws Exception {
        assertThat(outputOf(ChosenKernels.class, 16)).endsWith("plain");
    }

    static final class ChosenKernels {
        public static void main(String[] none) {
            System.out.print(Simd.FLOAT_SIGNS == FloatSignKernels.PLAIN ? "plain" : "wide");
        }
    }

    private static String outputOf(Class<?> program, int registerBytes) throws Exception {
        assumeTrue(ModuleFinder.ofSystem().find(MODULE).isPresent(), "this JDK has no " + MODULE);
        assumeTrue(System.getProperty("os.arch").equals("amd64"), "wide passes are for amd64");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--add-exports=java.base/jdk.internal.module=ALL-UNNAMED",
                        "-XX:TieredStopAtLevel=4",
                        "-XX:MaxVectorSize=" + registerBytes,
                        "-cp",
                        System.getProperty("java.class.path"),
                        program.getName())
                .redirectErrorStream(true)
                .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    public static void main(String[] none) throws Exception {
        if (Kernels.wide() == Kernels.PLAIN) {
            Class.forName(MODULE + ".DoubleVector"); // The module must be loaded even so.
            System.out.print("none\n");
            return;
        }
        for (int bits = 1; bits <= 2; bits++) {
            new BlockSignsTest().aLongVectorHasTheValuesOfItsBlocksAlone(bits);
            new BlockSignsTest().aSumInFloat32IsTheFloat64SumRounded(bits, -1, 1);
            new BlockSignsTest().aFloat32VectorHasTheSameMessage(bits);
        }
        new LowRankSignsTest().aFragmentOfALongVectorHasTheBitsOfAShortVectorAlsoInParts();
        new FloatProductKernelsTest().productsOfSmallIntegersAreExact();
        new FloatProductKernelsTest().addedRowsHaveTheBitsOfThePortableKernels();
        int compared = 0;
        for (int seed = 0; seed < 600; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int count = random.nextInt(1, seed % 20 == 0 ? 3000 : 140);
            int from = random.nextInt(5);
            int at = random.nextInt(9);
            boolean odd = seed % 3 == 0;
            double[] x = vector(random, from + count, odd);
            double[] y = vector(random, from + count, odd);
            byte[] plain = new byte[at + 4 * count + 3];
            byte[] wide = plain.clone();
            same(
                    Kernels.PLAIN.put(0.3, x, from, count, plain, at),
                    Kernels.wide().put(0.3, x, from, count, wide, at),
                    plain,
                    wide,
                    x,
                    x);
            same(
                    Kernels.PLAIN.put(x, y, from, count, plain, at),
                    Kernels.wide().put(x, y, from, count, wide, at),
                    plain,
                    wide,
                    x,
                    x);
            double[] z = y.clone();
            same(
                    Kernels.PLAIN.scan(plain, at, count) + Kernels.PLAIN.add(plain, at, count, -0.7, y, from),
                    Kernels.wide().scan(wide, at, count) + Kernels.wide().add(wide, at, count, -0.7, z, from),
                    plain,
                    wide,
                    y,
                    z);
            int[] position = new int[count + 10];
            int[] positionToo = new int[count + 10];
            long[] magnitude = new long[count + 10];
            long[] magnitudeToo = new long[count + 10];
            long bound = Double.doubleToRawLongBits(0.4);
            long found = Kernels.PLAIN.collect(x, from, 1, count, bound, position, magnitude, 3);
            long foundToo = Kernels.wide().collect(x, from, 1, count, bound, positionToo, magnitudeToo, 3);
            if (found != foundToo
                    || !Arrays.equals(position, 0, (int) found, positionToo, 0, (int) found)
                    || !Arrays.equals(magnitude, 0, (int) found, magnitudeToo, 0, (int) found)
                    || Kernels.PLAIN.digest(x, from, x.length) != Kernels.wide().digest(x, from, x.length)) {
                throw new AssertionError(found + " " + foundToo);
            }
            int[] zero = random.ints(count / 32)
                    .map(bits -> random.nextBoolean() ? 0 : bits)
                    .toArray();
            int[] below =
                    Arrays.stream(zero).map(bits -> bits | random.nextInt()).toArray();
            long step = Double.doubleToRawLongBits(seed % 5 == 0 ? ODD[seed % ODD.length] : random.nextDouble(-1, 1));
            double[] moved = x.clone();
            double[] movedToo = x.clone();
            SignKernels.PLAIN.addSigns(below, zero, 0, count / 32, step, moved, from);
            Simd.SIGNS.addSigns(below, zero, 0, count / 32, step, movedToo, from);
            if (!Arrays.equals(moved, movedToo)) {
                throw new AssertionError("signs of " + count);
            }
            int[] negative = new int[count / 32];
            int[] nought = new int[count / 32];
            int[] negativeToo = new int[count / 32];
            int[] noneToo = new int[count / 32];
            double[] sums = {1, 2, 3, 4};
            double[] sumsToo = sums.clone();
            SignKernels.PLAIN.signs(x, from, 0, count / 32, negative, nought, sums);
            Simd.SIGNS.signs(x, from, 0, count / 32, negativeToo, noneToo, sumsToo);
            if (!Arrays.equals(negative, negativeToo)
                    || !Arrays.equals(nought, noneToo)
                    || !Arrays.equals(sums, sumsToo)) {
                throw new AssertionError("signs of " + count);
            }
            long[] uniform = random.longs(count, 0, 1L << 53).toArray();
            int[] level = new int[from + count];
            double[] z1 = vector(random, from + count, false);
            Kernels.wide().even(z1, from, count, 7, 8, uniform, level, from);
            for (int j = from; j < level.length; j++) {
                double expected = Math.min(Math.floor(Math.abs(z1[j]) * 7 + uniform[j - from] * 0x1p-53), 8);
                if (level[j] != (int) (Math.signum(z1[j]) * expected)) {
                    throw new AssertionError(z1[j] + " to level " + level[j]);
                }
            }
            long key = random.nextLong();
            int[] near = Kernels.PLAIN.reaching(z1, from, 1, count, 0.4, key);
            int[] nearToo = Kernels.wide().reaching(z1, from, 1, count, 0.4, key);
            for (int j = 1; j < count; j++) {
                double u = SeededRandomness.unit(SeededRandomness.mix(key + (j + 1) * SeededRandomness.GAMMA));
                boolean due = Math.abs(z1[from + j]) * 0.4 + u >= 1;
                if (due != Arrays.binarySearch(near, j) >= 0 || due && Arrays.binarySearch(nearToo, j) < 0) {
                    throw new AssertionError("entry " + j + " of " + count + ", due: " + due);
                }
            }
            convertAndDrain(x, y, from);
            multiply(random, count, from);
            compared++;
        }
        System.out.print("compared " + compared + "\n");
    }

    private static void multiply(SplittableRandom random, int count, int from) {
        int stride = count + from;
        double[] matrix = vector(random, 1 + ProductKernels.RANK * stride, false);
        double[] x = vector(random, stride, false);
        x[random.nextInt(stride)] = 0;
        double[] start = vector(random, 40 + count, false);
        List<double[]> results = Stream.of(ProductKernels.PLAIN, Simd.PRODUCTS)
                .map(kernels -> {
                    double[] v = start.clone();
                    kernels.project(matrix, 1, stride, x, from, count, v, 2);
                    kernels.combine(matrix, 1, stride, start, 3, 2, count, v, 1);
                    kernels.addUnlessZero(matrix, 1, stride, start, 2, 0.3, x, from, count, v, 3);
                    int whole = count - count % SignKernels.LANES;
                    SignKernels signs = kernels == Simd.PRODUCTS ? Simd.SIGNS : SignKernels.PLAIN;
                    double most = Arrays.stream(x, from, from + whole)
                            .map(Math::abs)
                            .max()
                            .orElse(0);
                    assertThat(signs.exceeds(x, from, whole, most)).isFalse();
                    assertThat(signs.exceeds(x, from, whole, most / 2)).isEqualTo(most > 0);
                    double[] drained = x.clone();
                    v[v.length - 1] = kernels.drainSquares(drained, from, count, v) + Vectors.squaredNorm(drained);
                    return v;
                })
                .toList();
        assertThat(results.get(1)).isEqualTo(results.get(0));
    }

    private static void convertAndDrain(double[] x, double[] y, int from) {
        float[] start = new float[x.length];
        float[] narrow = new float[x.length];
        double[] wide = new double[x.length];
        double[] part = x.clone();
        double[] sum = y.clone();
        Arrays.fill(start, 0.1f);
        System.arraycopy(start, from, narrow, from, x.length - from);
        Kernels.wide().addRounded(x, from, x.length - from, narrow, from);
        boolean finite = new Float32Summary(Kernels.wide().widen(narrow, from, x.length - from, wide, from)).finite();
        Kernels.wide().drain(part, x.length - from, 0.25, -0.3, sum, from);
        double[] rounded = x.clone();
        Kernels.wide().round(rounded, from, x.length);
        Kernels.wide().narrow(x, from, x.length - from, start, 0);
        for (int j = from; j < x.length; j++) {
            if (Double.compare(wide[j], (float) (0.1f + x[j])) != 0
                    || Float.compare(start[j - from], (float) x[j]) != 0
                    || Double.compare(rounded[j], (float) x[j]) != 0
                    || Double.compare(sum[j], y[j] - 0.3 * (x[j - from] / 4)) != 0
                    || part[j - from] != 0) {
                throw new AssertionError("entry " + j + ": " + x[j]);
            }
        }
        if (finite != Arrays.stream(wide).allMatch(Double::isFinite)) {
            throw new AssertionError("finite: " + finite);
        }
    }

    private static double[] vector(SplittableRandom random, int length, boolean odd) {
        double[] x = new double[length];
        Arrays.setAll(
                x, j -> odd && random.nextInt(4) == 0 ? ODD[random.nextInt(ODD.length)] : random.nextDouble(-1, 1));
        return x;
    }

    private static void same(long summary, long otherSummary, byte[] bytes, byte[] bytesToo, double[] x, double[] too) {
        Float32Summary one = new Float32Summary(summary);
        Float32Summary other = new Float32Summary(otherSummary);
        if (one.any() != other.any() || one.finite() != other.finite() || !Arrays.equals(bytes, bytesToo)) {
            throw new AssertionError(summary + " " + otherSummary);
        }
        for (int j = 0; j < x.length; j++) {
            if (Double.doubleToLongBits(x[j]) != Double.doubleToLongBits(too[j])) {
                throw new AssertionError(x[j] + " " + too[j]);
            }
        }
    }
}
