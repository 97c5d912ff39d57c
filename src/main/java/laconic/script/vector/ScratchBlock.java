package laconic.script.vector;

import laconic.math.ModelSpan;
import laconic.math.ParallelPasses;

/**
 * Thread-local scratch arrays, small enough for the L2 cache, for processing a long vector block by block. Loops are vectorized only if all
 * arrays have the same index, so a pass copies its operands here first.
 */
public final class ScratchBlock {

    static final int LENGTH = 1 << 15;

    private static final ThreadLocal<ScratchBlock> OWN = ThreadLocal.withInitial(ScratchBlock::new);

    /** Work on the coordinates from {@code from} to {@code from + count} − 1. */
    @FunctionalInterface
    public interface Pass {
        void over(ScratchBlock block, long from, int count);
    }

    public final double[] wide = new double[LENGTH];
    final double[] otherWide = new double[LENGTH];
    public final float[] narrow = new float[LENGTH];
    final float[] other = new float[LENGTH];

    private ScratchBlock() {}

    /** Runs a pass over {@code length} coordinates on all cores. */
    public static void inParallel(long length, Pass pass) {
        for (ModelSpan piece : ModelSpan.all(length).pieces(ModelSpan.LONGEST_PIECE)) {
            ParallelPasses.each((int) piece.length(), (from, to) -> {
                ScratchBlock block = OWN.get();
                for (int at = from; at < to; at += LENGTH) {
                    pass.over(block, piece.from() + at, Math.min(LENGTH, to - at));
                }
            });
        }
    }
}
