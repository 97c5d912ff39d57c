package laconic.research.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import laconic.compress.BlockSigns;
import laconic.compress.Compressor;
import laconic.compress.LowRankSigns;
import laconic.compress.NaturalCompression;
import laconic.compress.Norm;
import laconic.compress.Payload;
import laconic.compress.Qsgd;
import laconic.compress.RandK;
import laconic.compress.ScaledSign;
import laconic.compress.Size;
import laconic.compress.Tiling;
import laconic.compress.TopK;
import laconic.compress.Wire;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.LevelCode;
import laconic.compress.coding.LevelReader;
import laconic.compress.coding.Sink;
import laconic.compress.coding.Source;
import laconic.math.Draw;
import laconic.math.ModelLayer;
import laconic.math.Purpose;
import laconic.math.Quantisation;
import laconic.math.SeededRandomness;
import laconic.math.Selection;

/**
 * The benchmark {@code bench kernels}: nanoseconds per element of compressing, encoding, decoding and adding, compared with copying the
 * vector. The entropy coder is timed per coded symbol. Values travel as float32.
 *
 * <p>Every group of kernels has a process of its own, as a run has one compressor: a compiler that has seen other kernels
 * before makes other code. The floor of adding a sparse message is a loop that adds 1 at its positions, known already.
 *
 * <p>What bounds them: Top-k takes one pass with a comparison per entry, and ranks the 1.5 % that pass. QSGD and natural compression take a
 * 64-bit hash per entry, signs two passes. Each Rice code starts where the last one ends, so decoding Top-k waits for every entry. The
 * entropy coder is a chain of a multiplication and two shifts per symbol; two states halve the wait.
 */
public final class KernelBench {

    private static final long WARM_UP_NANOS = 500_000_000;
    private static final long MEASURE_NANOS = 500_000_000;
    private static final long BATCH_NANOS = 2_000_000;

    /** The length of most of GPT-2's rows. */
    private static final int COLUMNS = 768;

    /** Kernels that are measured in one process. */
    private static final List<String> COMPRESSORS = List.of(
            "top-k", "rand-k", "qsgd-1", "qsgd", "tern-grad", "natural", "scaled-sign", "block-signs", "low-rank");

    private static final List<String> CODES = List.of("levels", "exponents");

    private final Sample sample;

    private final int d;
    private final boolean json;
    private final PrintStream out;
    private final double[] x;
    private final double[] v;
    private final Draw draw;
    private double memcpy;
    /** Takes what kernels return, so that nothing measured is dead code. */
    private volatile double sink;

    private KernelBench(Sample sample, int d, boolean json, PrintStream out) {
        this.sample = sample;
        this.d = d;
        this.json = json;
        this.out = out;
        x = sample.of(d);
        v = new double[d];
        draw = new SeededRandomness(1, 1).draw(Purpose.UP, 0, 0);
    }

    /** Something that can be run again and again. */
    private interface Kernel {
        double run() throws DecodeException;
    }

    /** Measures at every dimension and prints a line for each kernel. */
    public static void run(int[] dimensions, boolean json, PrintStream out) throws IOException, InterruptedException {
        if (!json) {
            out.printf(
                    "%-24s %-8s %10s %16s %16s %16s%n", "kernel", "vector", "d", "ns per element", "memcpy", "floor");
        }
        for (int d : dimensions) {
            for (String group : COMPRESSORS) {
                for (Sample sample : Sample.values()) {
                    fork(group, sample, d, json, out);
                }
            }
            for (String group : CODES) {
                fork(group, Sample.GAUSSIAN, d, json, out);
            }
        }
    }

    private static void fork(String group, Sample sample, int d, boolean json, PrintStream out)
            throws IOException, InterruptedException {
        Process process = Children.java(
                        KernelBench.class, group, sample.name(), Integer.toString(d), Boolean.toString(json))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String name = "the process that measures " + group;
        int code = Children.await(process, name, Children.PATIENCE, () -> {
            process.getInputStream().transferTo(out);
            return process.waitFor();
        });
        if (code != 0) {
            throw new IllegalStateException(name + " ended with " + code);
        }
    }

    /** One group in this process: its name, the vector, d, and whether to print JSON. */
    public static void main(String[] args) throws DecodeException {
        Sample sample = Sample.valueOf(args[1]);
        new KernelBench(sample, Integer.parseInt(args[2]), Boolean.parseBoolean(args[3]), System.out).measure(args[0]);
    }

    private void measure(String group) throws DecodeException {
        memcpy = time(d, () -> {
            System.arraycopy(x, 0, v, 0, d);
            return v[d - 1];
        });
        print("memcpy", memcpy, memcpy);
        switch (group) {
            case "top-k" -> {
                selection();
                whole(group, new TopK(Size.ratio(0.01)));
            }
            case "rand-k" -> whole(group, RandK.unbiased(Size.ratio(0.01)));
            case "qsgd-1" -> whole(group, new Qsgd(1, Norm.L2));
            case "qsgd" -> {
                evenLevels();
                whole(group, new Qsgd(4, Norm.L2));
            }
            case "tern-grad" -> whole(group, Qsgd.ternGrad());
            case "natural" -> {
                powers();
                whole(group, new NaturalCompression());
            }
            case "scaled-sign" -> whole(group, new ScaledSign());
            case "block-signs" -> whole(group, new BlockSigns(1, true));
            case "low-rank" -> {
                int columns = Math.min(COLUMNS, (int) Math.sqrt(d));
                Tiling tiling =
                        new Tiling(Tiling.RANK_OF_ONE_PASS, List.of(new ModelLayer("w", 0, d / columns, columns)));
                whole(group, new LowRankSigns(tiling, new BlockSigns(1, true)));
            }
            case "levels" -> entropy(group, 1, 1.2);
            case "exponents" -> entropy(group, 3, 2.5);
            default -> throw new IllegalArgumentException("no kernels " + group);
        }
    }

    private void selection() throws DecodeException {
        int k = Math.max(1, d / 100);
        Selection selection = new Selection();
        int[] position = new int[k];
        float[] value = new float[k];
        print("top-k compress", time(d, () -> {
            int found = selection.largest(x, 0, d, k, position);
            for (int i = 0; i < found; i++) {
                value[i] = (float) x[position[i]];
            }
            return value[0];
        }));
    }

    private void evenLevels() throws DecodeException {
        Quantisation quantisation = new Quantisation(d);
        int[] level = new int[d];
        long[] uniform = new long[Quantisation.BLOCK];
        print("qsgd compress", time(d, () -> {
            double scale = Norm.L2.of(x);
            for (int from = 0; from < d; from += Quantisation.BLOCK) {
                int n = Math.min(Quantisation.BLOCK, d - from);
                draw.integers(from, n, uniform);
                quantisation.even(x, from, n, 4, scale, uniform, level, from);
            }
            return level[0];
        }));
    }

    private void powers() throws DecodeException {
        Quantisation quantisation = new Quantisation(d);
        int[] level = new int[d];
        long[] uniform = new long[Quantisation.BLOCK];
        print("natural compress", time(d, () -> {
            quantisation.clear();
            for (int from = 0; from < d; from += Quantisation.BLOCK) {
                int n = Math.min(Quantisation.BLOCK, d - from);
                draw.integers(from, n, uniform);
                quantisation.powers(x, from, n, -149, 150, uniform, level, from);
            }
            return level[0] + quantisation.most();
        }));
    }

    /** The entropy coder alone, on symbols of a rounded Gaussian of the given width. */
    private void entropy(String name, int most, double width) throws DecodeException {
        int[] level = new int[d];
        Arrays.setAll(level, j -> (int) Math.max(-most, Math.min(most, Math.rint(width * x[j]))));
        LevelCode code = new LevelCode();
        Sink bytes = new Sink();
        print(name + " rans encode", time(d, () -> {
            bytes.rewind(0);
            code.write(level, d, bytes);
            return bytes.position();
        }));
        byte[] coded = bytes.toBytes();
        int[] decoded = new int[512];
        print(name + " rans decode", time(d, () -> {
            LevelReader reader = new LevelReader(new Source(coded), d, false);
            for (int from = 0; from < d; from += decoded.length) {
                reader.next(Math.min(decoded.length, d - from), decoded);
            }
            reader.close();
            return decoded[0];
        }));
    }

    private void whole(String name, Compressor compressor) throws DecodeException {
        Compressor.Encoder encoder = compressor.encoder(d, Wire.FLOAT32);
        Payload payload = encoder.encode(x, draw);
        print(name + " encode", time(d, () -> encoder.encode(x, draw).bytes().length));
        print(
                name + " decode",
                time(d, () -> Payload.decode(payload.bytes(), d, draw).dimension()));
        int[] position = touched(payload);
        double floor = position.length == d
                ? memcpy
                : time(d, () -> {
                    for (int j : position) {
                        v[j] += 1;
                    }
                    return v[0];
                });
        print(
                name + " decode, add",
                time(d, () -> {
                    Payload.decode(payload.bytes(), d, draw).addTo(v, 1e-3);
                    return v[0];
                }),
                floor);
    }

    /** The positions at which a payload is not zero. */
    private int[] touched(Payload payload) {
        Arrays.fill(v, 0);
        payload.addTo(v, 1);
        return IntStream.range(0, d).filter(j -> v[j] != 0).toArray();
    }

    /** Nanoseconds per element in the fastest of many batches, after a warm-up: other programs only add time. */
    private double time(int elements, Kernel kernel) throws DecodeException {
        batches(kernel, WARM_UP_NANOS, 2);
        return batches(kernel, MEASURE_NANOS, 5) / elements;
    }

    /** Nanoseconds per run in the fastest of as many batches as the time allows, but at least a few. */
    private double batches(Kernel kernel, long nanos, int least) throws DecodeException {
        double fastest = Double.POSITIVE_INFINITY;
        double result = 0;
        long start = processorNanos();
        long now = start;
        for (int b = 0; b < least || now - start < nanos; b++) {
            long begin = now;
            int runs = 0;
            while (runs == 0 || now - begin < BATCH_NANOS) {
                result += kernel.run();
                runs++;
                now = processorNanos();
            }
            fastest = Math.min(fastest, (double) (now - begin) / runs);
        }
        sink = result;
        return fastest;
    }

    /** This thread's own time, so that a pause in favour of another program is not counted. */
    private static long processorNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private void print(String kernel, double nanos) {
        print(kernel, nanos, memcpy);
    }

    private void print(String kernel, double nanos, double floor) {
        String format = json
                ? "{\"kernel\":\"%s\",\"vector\":\"%s\",\"d\":%d,\"ns_per_element\":%.4f,\"memcpy_ns_per_element\":%.4f,\"floor_ns_per_element\":%.4f}%n"
                : "%-24s %-8s %10d %16.4f %16.4f %16.4f%n";
        out.printf(Locale.ROOT, format, kernel, sample, d, nanos, memcpy, floor);
    }
}
