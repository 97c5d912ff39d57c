package laconic.research.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import laconic.compress.BlockSigns;
import laconic.compress.Payload;
import laconic.compress.Wire;
import laconic.math.FloatProductKernels;
import laconic.math.ModelLayer;
import laconic.math.ModelSpan;
import laconic.math.Purpose;
import laconic.math.Ranges;
import laconic.math.SeededRandomness;
import laconic.math.StateVector;
import laconic.method.split.Arithmetic;
import laconic.method.split.Directions;
import laconic.method.split.SplitRule;
import laconic.objective.Normal;

/**
 * The benchmark {@code bench split}: nanoseconds for each entry of a tile with four workers, on one thread. It times the split rule's three kinds of matrix
 * products beside the same products in PyTorch. It also times the whole rule from the signs on, beside the plain sum of those signs.
 */
public final class SplitBench {

    private static final int WORKERS = 4;

    /** The lengths of GPT-2's rows. */
    private static final int[] COLUMNS = {768, 3072};

    /** A larger tile would take several threads. */
    private static final int ENTRIES = 10 * 8 * 3072;

    private static final long NANOS = 3_000_000_000L;

    private static final String TABLE = "%8s %10s %10s %14s %14s %12s %12s%n";
    private static final String JSON =
            "{\"columns\":%s,\"products_ns\":%s,\"plain_products_ns\":%s,\"torch_float64_ns\":%s,"
                    + "\"torch_float32_ns\":%s,\"rule_ns\":%s,\"sum_ns\":%s}%n";

    private SplitBench() {}

    public static void run(boolean json, PrintStream out) throws IOException, InterruptedException {
        if (!json) {
            out.printf(
                    TABLE, "columns", "products", "plain", "torch float64", "torch float32", "whole rule", "plain sum");
        }
        List<Payload> signs = IntStream.range(0, WORKERS)
                .mapToObj(worker -> new SeededRandomness(1, WORKERS).draw(Purpose.UP, worker, 0))
                .map(draw ->
                        new BlockSigns(1).encoder(ENTRIES, Wire.FLOAT32).encode(Normal.vector(draw, ENTRIES), draw))
                .toList();
        float[] v = new float[ENTRIES];
        for (int columns : COLUMNS) {
            double[] torch = Children.numbersOfScript("split", ENTRIES / columns, columns);
            SplitRule rule =
                    new SplitRule(List.of(new ModelLayer("w", 0, ENTRIES / columns, columns)), ModelSpan.all(ENTRIES));
            float[] sketch = new float[rule.sketchLength()];
            String wide = products(columns, FloatProductKernels.of(ENTRIES));
            String whole = best(() -> rule.addTo(signs, Double.NaN, sketch, v, StateVector.of(v)::read));
            String sum = best(() -> signs.forEach(each -> each.addTo(v, 0, 1, 0, ENTRIES)));
            String plain = products(columns, FloatProductKernels.PLAIN);
            out.printf(json ? JSON : TABLE, columns, wide, plain, text(torch[0]), text(torch[1]), whole, sum);
        }
    }

    /** The rule decodes each block of rows just before its products, so the block is in the cache. */
    private static String products(int columns, FloatProductKernels kernels) {
        int rows = Directions.FEW;
        float[] block = Ranges.of(Sample.GAUSSIAN.of(rows * columns)).floats(0, rows * columns);
        double[] projections = new double[rows * Directions.PROJECTION];
        Directions<float[]> directions = new Arithmetic.Float32(kernels)
                .directions(new float[Directions.MOST * columns], 0, Directions.MOST, columns);
        float[] result = new float[block.length];
        return best(() -> {
            for (int done = 0; done < ENTRIES; done += block.length) {
                directions.project(block, rows, projections);
                directions.addProduct(projections, block, rows);
                directions.addUnlessZero(new double[rows], block, projections, result, 0);
            }
        });
    }

    private static String best(Runnable pass) {
        long best = Long.MAX_VALUE;
        for (long first = System.nanoTime(), began = first; began - first < NANOS; began = System.nanoTime()) {
            pass.run();
            best = Math.min(best, System.nanoTime() - began);
        }
        return text((double) best / ENTRIES);
    }

    private static String text(double nanos) {
        return String.format(Locale.ROOT, "%.2f", nanos);
    }
}
