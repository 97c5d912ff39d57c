package laconic.compress;

import laconic.compress.coding.LevelCode;
import laconic.math.Quantisation;

/** The base of the quantisers' encoders: holds the buffers for turning every coordinate into a small signed integer. */
abstract class LevelEncoder extends NodeEncoder {

    /** Uniform random numbers are drawn in blocks of this many. */
    static final int BLOCK = Quantisation.BLOCK;

    /** Null until it is needed. */
    private int[] level;

    final double[] uniform;
    final LevelCode code = new LevelCode();

    LevelEncoder(int dimension, Wire wire) {
        super(dimension, wire);
        uniform = new double[Math.min(dimension, BLOCK)];
    }

    /** The buffer with a level for every coordinate, allocated at the first call. Not thread-safe. */
    final int[] level() {
        if (level == null) {
            level = new int[dimension];
        }
        return level;
    }
}
