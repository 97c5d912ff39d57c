package laconic.process;

import java.util.Arrays;
import laconic.math.Kernels;
import laconic.math.Pieces;

/**
 * One thread's arrays for some coordinates of a long vector. They stay in the processor's second cache. The processor takes several numbers
 * at a time only where all arrays have the same index, so a pass copies its operands here first.
 */
final class Block {

    static final int LENGTH = 1 << 13;

    private static final ThreadLocal<Block> OWN = ThreadLocal.withInitial(Block::new);

    /** Work on the coordinates from {@code from} to {@code from + count} − 1. */
    @FunctionalInterface
    interface Pass {
        void over(Block block, int from, int count);
    }

    final double[] wide = new double[LENGTH];
    final float[] narrow = new float[LENGTH];
    final float[] other = new float[LENGTH];

    private Block() {}

    /** Goes through the coordinates from {@code from} to {@code to} − 1 in this thread. */
    static void each(int from, int to, Pass pass) {
        Block block = OWN.get();
        for (int at = from; at < to; at += LENGTH) {
            pass.over(block, at, Math.min(LENGTH, to - at));
        }
    }

    /** The same on all cores. */
    static void inParallel(int length, Pass pass) {
        Pieces.each(length, (from, to) -> each(from, to, pass));
    }

    /** narrow := narrow + wide, rounded to float32. */
    void addWide(Kernels kernels, int count) {
        kernels.narrow(narrow, wide, narrow, 0, count);
    }

    /** narrow := wide, rounded to float32. */
    void round(Kernels kernels, int count) {
        Arrays.fill(narrow, 0, count, 0);
        addWide(kernels, count);
    }

    /** narrow := narrow − other. */
    void subtractOther(int count) {
        for (int j = 0; j < count; j++) {
            narrow[j] -= other[j];
        }
    }
}
