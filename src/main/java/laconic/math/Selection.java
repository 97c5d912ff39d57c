package laconic.math;

import java.util.Arrays;

/**
 * Finds the k entries of largest magnitude, exactly; ties go to the lower index. It holds scratch space and serves one thread at a time.
 *
 * <p>Magnitudes compare as the bits of their doubles. A sample guesses a lower bound of the k-th largest; one pass
 * collects what reaches it, and only if the guess was bad (which changes the time, never the result) all entries are ranked.
 */
public final class Selection {

    private static final long MAGNITUDE = Long.MAX_VALUE;
    private static final int SAMPLED_FROM = 2048;
    private static final int BUCKETS = 1 << 15;
    /** The initial room for a piece's candidates, which is enough for most pieces. */
    private static final int FEW = ParallelPasses.LENGTH / 16;
    /** The lower limit of {@link #surplus}. */
    private static final double SURPLUS_MIN = 0.25;

    private static final double SURPLUS_MAX = 2;
    /** Buckets of the histogram that brackets the k-th largest entry; fewer entries need no histogram. */
    private static final int NARROW = 1 << 10;

    private long[] keys = new long[0];
    private long[] ranked = new long[0];
    private int[] candidates = new int[0];
    private int[] histogram = new int[0];
    /** For each piece of a long vector, the positions of the entries that reach the bound. The arrays grow on demand. */
    private int[][] positions = new int[0][];

    private long[][] magnitudes = new long[0][];
    /** A bound a little below the previous vector's k-th largest magnitude, which rarely changes much; 0 for none. */
    private long expected;

    /** The candidates beyond k that should reach {@link #expected}, as a share of k. Too few cost a second pass. */
    private double surplus = SURPLUS_MIN;

    /**
     * Writes the positions of the k largest magnitudes among {@code x[offset … offset+m-1]}, less those that are zero, to
     * {@code into}, ascending and relative to {@code offset}; an infinity or NaN counts as largest. Returns how many there are.
     */
    public int largest(double[] x, int offset, int m, int k, int[] into) {
        if (k == 1) {
            return largestOne(x, offset, m, into);
        }
        if (k >= m) {
            return reaching(x, offset, m, 1, into, into.length);
        }
        if (m >= SAMPLED_FROM) {
            int found = sampled(x, offset, m, k, into);
            if (found >= 0) {
                return found;
            }
        }
        long threshold = threshold(x, offset, m, k);
        return threshold == 0 ? reaching(x, offset, m, 1, into, m) : gather(x, offset, m, k, threshold, into);
    }

    /**
     * Selects from a whole vector that the formula computes into {@code x}. One pass suffices if the k-th largest magnitude is near that of
     * the previous vector.
     */
    public int largest(Formula formula, double[] x, int k, int[] into) {
        int m = x.length;
        if (expected == 0 || k >= m) {
            formula.write(x);
            return largest(x, 0, m, k, into);
        }
        int count = collect(formula, x, 0, m, expected, most(m, k));
        if (count < k) {
            surplus = count < 0 ? Math.max(SURPLUS_MIN, surplus / 2) : Math.min(SURPLUS_MAX, 2 * surplus);
            return largest(x, 0, m, k, into);
        }
        surplus = Math.max(SURPLUS_MIN, 0.99 * surplus);
        return among(count, expected, k, into);
    }

    private static int largestOne(double[] x, int offset, int m, int[] into) {
        long most = 0;
        int at = -1;
        for (int j = 0; j < m; j++) {
            long key = Double.doubleToRawLongBits(x[offset + j]) & MAGNITUDE;
            if (key > most) {
                most = key;
                at = j;
            }
        }
        into[0] = at;
        return at < 0 ? 0 : 1;
    }

    /** The positions whose magnitude reaches a threshold, up to {@code limit} of them. */
    private static int reaching(double[] x, int offset, int m, long threshold, int[] into, int limit) {
        int found = 0;
        for (int j = 0; j < m && found < limit; j++) {
            if ((Double.doubleToRawLongBits(x[offset + j]) & MAGNITUDE) >= threshold) {
                into[found++] = j;
            }
        }
        return found;
    }

    /** One pass over x with a guessed bound; -1 when the guess was bad. */
    int sampled(double[] x, int offset, int m, int k, int[] into) {
        int size = sampleSize(m);
        double expected = (double) k * size / m;
        int rank = (int) (expected + 3 * Math.sqrt(expected) + 4);
        if (rank > size / 2) {
            return -1;
        }
        reserve(size);
        for (int i = 0; i < size; i++) {
            ranked[i] = Double.doubleToRawLongBits(x[offset + sample(i, m / size)]) & MAGNITUDE;
        }
        long bound = Math.max(1, select(ranked, size, rank));
        int count = collect(Formula.written(), x, offset, m, bound, most(m, k));
        if (count < 0) {
            return -1;
        }
        if (count < k) {
            if (bound > 1) {
                return -1;
            }
            System.arraycopy(candidates, 0, into, 0, count);
            return count;
        }
        return among(count, bound, k, into);
    }

    static int sampleSize(int m) {
        return Math.max(256, Math.min(16384, m >>> 7));
    }

    /**
     * The index of the sample from the i-th block of the vector. The offset within the block varies: a layer's rows are often a multiple of
     * the block length, and a fixed offset would sample only a few columns.
     */
    static int sample(int i, int blockLength) {
        long share = i * 0x9E3779B9L & 0xFFFFFFFFL; // of 2^32, spread evenly by the golden ratio
        return i * blockLength + (int) (share * blockLength >>> 32);
    }

    /** The most candidates that are worth ranking. With more, starting again is faster. */
    private static int most(int m, int k) {
        return 2 * k + m / 16 + 64;
    }

    /** Selects the k largest of the candidates, which are all entries that reach the bound. */
    private int among(int count, long bound, int k, int[] into) {
        System.arraycopy(keys, 0, ranked, 0, count);
        long threshold = select(ranked, count, k);
        // The next bound assumes that entries lie as densely as they do here between bound and threshold.
        expected = Math.max(0, threshold - (long) ((threshold - bound) * (surplus * k / (count - k + 1))) - 1);
        int ties = k - above(keys, count, threshold);
        int found = 0;
        for (int i = 0; i < count && found < k; i++) {
            into[found] = candidates[i];
            found += (int) (threshold - keys[i] >>> 63); // Branch-free, because a branch would be mispredicted.
            if (keys[i] == threshold && ties-- > 0) {
                found++;
            }
        }
        return found;
    }

    /**
     * Collects the entries that reach the bound into {@link #candidates} and {@link #keys}. Returns their number; -1 if it exceeds
     * {@code most}. The formula's vector is complete afterwards in any case.
     */
    private int collect(Formula formula, double[] x, int offset, int m, long bound, int most) {
        if (!ParallelPasses.shares(m)) {
            reserve(most);
            return collect(Kernels.of(m), formula, x, offset, 0, m, bound, candidates, keys);
        }
        int pieces = (m + ParallelPasses.LENGTH - 1) / ParallelPasses.LENGTH;
        if (positions.length < pieces) {
            positions = new int[pieces][FEW];
            magnitudes = new long[pieces][FEW];
        }
        int[] counts = new int[pieces];
        ParallelPasses.each(m, (from, to) -> {
            int piece = from / ParallelPasses.LENGTH;
            int count =
                    collect(Kernels.wide(), formula, x, offset, from, to, bound, positions[piece], magnitudes[piece]);
            if (count < 0) {
                int[] here = new int[to - from];
                long[] key = new long[to - from];
                count = Kernels.wide().collect(x, offset, from, to, bound, here, key, 0);
                positions[piece] = Arrays.copyOf(here, Math.min(2 * count, ParallelPasses.LENGTH));
                magnitudes[piece] = Arrays.copyOf(key, positions[piece].length);
            }
            counts[piece] = count;
        });
        int found = Arrays.stream(counts).sum();
        if (found > most) { // Frees the room that only this unusual vector needed.
            positions = new int[0][];
            magnitudes = new long[0][];
            return -1;
        }
        reserve(found);
        int count = 0;
        for (int k = 0; k < pieces; k++) {
            System.arraycopy(positions[k], 0, candidates, count, counts[k]);
            System.arraycopy(magnitudes[k], 0, keys, count, counts[k]);
            count += counts[k];
        }
        return count;
    }

    /** Collects from a range of entries into the given arrays; -1 if these are too short. */
    private static int collect(
            Kernels kernels,
            Formula formula,
            double[] x,
            int offset,
            int from,
            int to,
            long bound,
            int[] position,
            long[] magnitude) {
        int count = 0;
        for (int start = from; start < to; start += Formula.PART) {
            int end = Math.min(to, start + Formula.PART);
            formula.write(x, start, end);
            count = count < 0 ? count : kernels.collect(x, offset, start, end, bound, position, magnitude, count);
        }
        return count;
    }

    private void reserve(int entries) {
        if (ranked.length < entries) {
            ranked = new long[entries];
            keys = new long[entries];
            candidates = new int[entries];
        }
    }

    private static int above(long[] keys, int count, long threshold) {
        int above = 0;
        for (int i = 0; i < count; i++) {
            above += (int) (threshold - keys[i] >>> 63);
        }
        return above;
    }

    /** The k-th largest magnitude: a histogram of the 15 bits below the sign, then a selection within one of its buckets. */
    private long threshold(double[] x, int offset, int m, int k) {
        if (m < BUCKETS) {
            reserve(m);
            for (int j = 0; j < m; j++) {
                ranked[j] = Double.doubleToRawLongBits(x[offset + j]) & MAGNITUDE;
            }
            return select(ranked, m, k);
        }
        if (histogram.length == 0) {
            histogram = new int[BUCKETS];
        }
        Arrays.fill(histogram, 0);
        for (int j = 0; j < m; j++) {
            histogram[(int) ((Double.doubleToRawLongBits(x[offset + j]) & MAGNITUDE) >>> 48)]++;
        }
        int bucket = BUCKETS - 1;
        int rank = k;
        while (rank > histogram[bucket]) {
            rank -= histogram[bucket--];
        }
        reserve(histogram[bucket]);
        int count = 0;
        for (int j = 0; j < m; j++) {
            long key = Double.doubleToRawLongBits(x[offset + j]) & MAGNITUDE;
            if (key >>> 48 == bucket) {
                ranked[count++] = key;
            }
        }
        return select(ranked, count, rank);
    }

    private static int gather(double[] x, int offset, int m, int k, long threshold, int[] into) {
        int above = 0;
        for (int j = 0; j < m; j++) {
            above += (Double.doubleToRawLongBits(x[offset + j]) & MAGNITUDE) > threshold ? 1 : 0;
        }
        int ties = k - above;
        int found = 0;
        for (int j = 0; j < m && found < k; j++) {
            long key = Double.doubleToRawLongBits(x[offset + j]) & MAGNITUDE;
            if (key > threshold || key == threshold && ties-- > 0) {
                into[found++] = j;
            }
        }
        return found;
    }

    /** The k-th largest of a[0 … n-1], 1 ≤ k ≤ n, which are not negative and are overwritten. */
    static long select(long[] a, int n, int k) {
        if (n < NARROW) {
            return quickselect(a, n, k);
        }
        long least = a[0];
        long most = a[0];
        for (int i = 0; i < n; i++) {
            least = Math.min(least, a[i]);
            most = Math.max(most, a[i]);
        }
        if (least == most) {
            return most;
        }
        int shift = Long.SIZE - Long.numberOfLeadingZeros((most - least) / NARROW);
        int[] counts = new int[NARROW];
        for (int i = 0; i < n; i++) {
            counts[(int) (a[i] - least >>> shift)]++;
        }
        int bucket = NARROW - 1;
        int rank = k;
        while (rank > counts[bucket]) {
            rank -= counts[bucket--];
        }
        int kept = 0;
        for (int i = 0; i < n; i++) {
            if (a[i] - least >>> shift == bucket) {
                a[kept++] = a[i];
            }
        }
        return select(a, kept, rank);
    }

    /** Quickselect, with a sort as the fallback if the range does not shrink. */
    private static long quickselect(long[] a, int n, int k) {
        int low = 0;
        int high = n - 1;
        int target = n - k;
        for (int rounds = 0; high - low > 16 && rounds <= 64; rounds++) {
            long first = a[low];
            long middle = a[low + high >>> 1];
            long last = a[high];
            long pivot = Math.max(Math.min(first, middle), Math.min(Math.max(first, middle), last));
            int i = low;
            int j = high;
            while (i <= j) {
                while (a[i] < pivot) {
                    i++;
                }
                while (a[j] > pivot) {
                    j--;
                }
                if (i <= j) {
                    long held = a[i];
                    a[i++] = a[j];
                    a[j--] = held;
                }
            }
            if (target <= j) {
                high = j;
            } else if (target >= i) {
                low = i;
            } else {
                return a[target];
            }
        }
        Arrays.sort(a, low, high + 1);
        return a[target];
    }
}
