package laconic.replica;

import java.util.function.Consumer;
import laconic.math.ParallelPasses;
import laconic.math.Vectors;

/** The values that a replica's newest increment has overwritten. They show the state before that increment. */
final class EarlierValues {

    /** The coordinates that the newest increment may have changed; null for all. */
    private int[] changed = {};
    /** The values of {@link #changed} before the newest increment. */
    private double[] before = {};

    /** Saves the values that are about to change. {@code touched} is null if all may change. */
    void save(double[] now, int[] touched) {
        int length = touched == null ? now.length : touched.length;
        changed = touched;
        before = before.length == length ? before : new double[length];
        if (touched == null) {
            Vectors.copy(now, before);
        } else {
            ParallelPasses.each(length, ParallelPasses.APART, (from, to) -> {
                for (int i = from; i < to; i++) {
                    before[i] = now[touched[i]];
                }
            });
        }
    }

    /** Shows the earlier state. {@code now} may hold it meanwhile. */
    void show(double[] now, Consumer<double[]> consumer) {
        if (changed == null) {
            consumer.accept(before);
            return;
        }
        exchange(now);
        try {
            consumer.accept(now);
        } finally {
            exchange(now);
        }
    }

    /** Swaps the present values of the changed coordinates with their earlier values. */
    private void exchange(double[] now) {
        ParallelPasses.each(changed.length, ParallelPasses.APART, (from, to) -> {
            for (int i = from; i < to; i++) {
                double held = now[changed[i]];
                now[changed[i]] = before[i];
                before[i] = held;
            }
        });
    }

    /** The state has been replaced. */
    void clear() {
        changed = new int[0];
        before = new double[0];
    }
}
