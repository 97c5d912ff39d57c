package laconic.method.split;

import laconic.math.FloatProductKernels;
import laconic.math.FloatSource;
import laconic.math.Span;

/**
 * Measures whether the model moves straight away from its start.
 *
 * <p>A short run with a cautious learning rate never reaches the bottom, not even in its steep directions. Their mean then costs much of what
 * a second machine could add. In such a run each update points the way that the model has come. With a high rate, or late in a long run, it
 * does not.
 */
final class Straightness {

    /** A random walk with momentum has about this cosine. */
    private static final double COSINE_MIN = 0.02;

    /** From this cosine on, the way counts as straight. */
    private static final double COSINE_MAX = 0.12;

    /** The sample has at most so many blocks. */
    private static final int BLOCKS = 32;

    private static final int BLOCK = 512;

    private Straightness() {}

    /**
     * From 0 to 1.
     *
     * @param updates which the model will subtract
     * @param moved the model minus its start
     */
    static double of(Updates<float[]> updates, FloatSource moved, FloatProductKernels kernels) {
        Span span = updates.span();
        int gap = BLOCK * ((span.length() - 1) / (BLOCKS * BLOCK) + 1);
        int most = Math.min(span.length(), BLOCKS * BLOCK);
        float[] sum = updates.arithmetic().zeros(0, most);
        float[] way = updates.arithmetic().zeros(1, most);
        int count = 0;
        for (int from = span.from(); from < span.to(); from += gap) {
            Span block = span.and(Span.all(BLOCK).shifted(from));
            updates.addSum(block, sum, count, -1);
            moved.read(from, block.length(), way, count);
            count += block.length();
        }
        double lengths = Math.sqrt((double) kernels.energy(sum, 0, count) * kernels.energy(way, 0, count));
        double chance = 1 / Math.sqrt(count);
        double excess = kernels.dot(sum, 0, way, 0, count) / lengths - Math.max(COSINE_MIN, 2 * chance);
        return lengths > 0 && excess > 0 ? Math.min(1, excess / (COSINE_MAX - COSINE_MIN)) : 0;
    }
}
