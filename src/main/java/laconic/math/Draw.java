package laconic.math;

import java.util.stream.IntStream;

/**
 * The random numbers for one purpose, node and round of a {@link Randomness}; immutable, so repeated calls return the same values.
 *
 * <p>Uniforms, subsets and permutations are separate families: a subset does not use up uniforms.
 */
public interface Draw {

    /** The round of this draw's address; 0 for a draw whose numbers are given by a formula. */
    default long round() {
        return 0;
    }

    /** The uniform number u_index in [0, 1), index ≥ 0. */
    double uniform(int index);

    /** Writes u_from … u_(from+count-1) to {@code into[0 … count-1]}; the bulk form of {@link #uniform}. */
    default void uniforms(int from, int count, double[] into) {
        for (int j = 0; j < count; j++) {
            into[j] = uniform(from + j);
        }
    }

    /** Writes ⌊2^53 u_from⌋ … ⌊2^53 u_(from+count-1)⌋ to {@code into[0 … count-1]}: what a kernel that compares integers wants. */
    default void integers(int from, int count, long[] into) {
        for (int j = 0; j < count; j++) {
            into[j] = (long) (uniform(from + j) * 0x1p53);
        }
    }

    /**
     * Every j from {@code from} to {@code to} − 1 for which |x[offset + j]| factor + u_j reaches 1, and perhaps others near them;
     * ascending. Random rounding of a long vector to mostly zeros can skip all other entries.
     */
    default int[] reaching(double[] x, int offset, int from, int to, double factor) {
        return IntStream.range(from, to)
                .filter(j -> Math.abs(x[offset + j]) * factor + uniform(j) >= 1)
                .toArray();
    }

    /** A standard normal number, index ≥ 0: Box and Muller's transform of the uniforms 2·index and 2·index + 1. */
    default double gaussian(int index) {
        double radius = Math.sqrt(-2 * StrictMath.log(1 - uniform(2 * index)));
        return radius * StrictMath.cos(2 * Math.PI * uniform(2 * index + 1));
    }

    /** A uniformly chosen set of {@code k} of the indices 0 … size-1, ascending; 0 ≤ k ≤ size. */
    int[] subset(int k, int size);

    /** A uniformly chosen permutation of 0 … size-1: entry j is the index that comes j-th. */
    int[] permutation(int size);

    /**
     * The draw that all members of a correlated collection of compressors share in this round (PermK, SameRandK): same
     * purpose and round, at the server's address.
     */
    Draw common();

    /**
     * A further draw at this address, independent of this one: the choices of a compressor within a compressor. Draws that
     * are given by formula have no further parts and answer with themselves.
     *
     * @param index which part, from 0 up
     */
    default Draw part(int index) {
        return this;
    }
}
