package laconic.method;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import laconic.math.ParallelPasses;
import laconic.math.Vectors;
import laconic.replica.Reader;
import laconic.replica.Stream;

/**
 * The server's copies of all workers' gradient memories ({@link Memory}), and their mean, which estimates the gradient. If an uplink is
 * missing, the worker's memory is used instead. Means are over {@link Responders#members}.
 */
public final class Memories {

    private final ServerMethod.ServerEnds ends;
    private final Stream h;
    /** The mean of the memories. If increments have changed few entries of a long vector, only these are recomputed. */
    private final double[] mean;
    /** The workers in the mean, and the versions of their memories; empty if unknown. */
    private int[] members = {};

    private long[] versions = {};
    /** The entries of the mean that increments were added to. */
    private int[] estimated = {};

    /**
     * @param h the memories' stream
     * @param mean the result of {@link #mean} and {@link #estimate}, shape (d); nothing else may write to it. If a later round needs it, it
     *     must be a {@link ServerMethod.ServerEnds#vector}
     */
    public Memories(ServerMethod.ServerEnds ends, Stream h, double[] mean) {
        this.ends = ends;
        this.h = h;
        this.mean = mean;
    }

    /** Computes ĝ = mean_i h_i, with the increments of this round, as EF21 does. */
    public void mean(Responders responders) {
        double[][] held = Arrays.stream(responders.members())
                .mapToObj(i -> ends.up(h, i).now())
                .toArray(double[][]::new);
        List<int[]> changes = changes(responders.members());
        if (changes == null) {
            Vectors.mean(held, mean);
            return;
        }
        for (int[] entries : changes) {
            each(entries, j -> {
                double sum = 0;
                for (double[] one : held) {
                    sum += one[j];
                }
                mean[j] = sum / held.length;
            });
        }
    }

    /**
     * Computes ĝ = mean_i h_i + (1/n) Σ weight_i · increment_i, with the memories from before this round, as DIANA does. The sum is over
     * the responders, and the weights keep the estimate unbiased. The stream must be {@link Stream#lookingBack}.
     */
    public void estimate(Responders responders) {
        List<int[]> changes = changes(responders.members());
        int[] increments = changes == null ? null : union(changes);
        int[] entries = increments == null || estimated == null ? null : union(List.of(estimated, increments));
        estimated = increments;
        int r = 0;
        for (int i : responders.members()) {
            Reader memory = ends.up(h, i);
            boolean responded = r < responders.count() && responders.workers()[r] == i;
            Consumer<double[]> take =
                    i == responders.members()[0] ? held -> copy(held, entries) : held -> add(held, entries);
            if (responded) {
                memory.before(take);
                memory.newest().addTo(mean, responders.weights()[r++]);
            } else {
                take.accept(memory.now());
            }
        }
        divide(responders.members().length, entries);
    }

    /** The entries that the newest increments have changed since the last call; null if anything else has changed. */
    private List<int[]> changes(int[] now) {
        if (!ParallelPasses.shares(mean.length) || !h.fold().adds()) {
            return null;
        }
        boolean known = Arrays.equals(members, now);
        List<int[]> changes = new ArrayList<>();
        long[] newer = new long[now.length];
        for (int k = 0; k < now.length; k++) {
            Reader memory = ends.up(h, now[k]);
            newer[k] = memory.version();
            if (known && newer[k] > versions[k]) {
                int[] entries = newer[k] == versions[k] + 1 ? memory.newest().touched() : null;
                known = entries != null;
                changes.add(entries);
            }
        }
        members = now;
        versions = newer;
        return known ? changes : null;
    }

    private static int[] union(List<int[]> sets) {
        int[] union = {};
        for (int[] set : sets) {
            union = union.length == 0 ? set : union(union, set);
        }
        return union;
    }

    private static int[] union(int[] a, int[] b) {
        int[] union = new int[a.length + b.length];
        int count = 0;
        int i = 0;
        int k = 0;
        while (i < a.length || k < b.length) {
            int next = k == b.length || i < a.length && a[i] < b[k] ? a[i] : b[k];
            i += i < a.length && a[i] == next ? 1 : 0;
            k += k < b.length && b[k] == next ? 1 : 0;
            union[count++] = next;
        }
        return Arrays.copyOf(union, count);
    }

    private static void each(int[] entries, IntConsumer entry) {
        ParallelPasses.each(entries.length, ParallelPasses.APART, (from, to) -> {
            for (int i = from; i < to; i++) {
                entry.accept(entries[i]);
            }
        });
    }

    private void copy(double[] held, int[] entries) {
        if (entries == null) {
            Vectors.copy(held, mean);
        } else {
            each(entries, j -> mean[j] = held[j]);
        }
    }

    private void add(double[] held, int[] entries) {
        if (entries == null) {
            Vectors.add(held, mean);
        } else {
            each(entries, j -> mean[j] += held[j]);
        }
    }

    private void divide(int n, int[] entries) {
        if (entries == null) {
            Vectors.divide(mean, n);
        } else {
            each(entries, j -> mean[j] /= n);
        }
    }
}
