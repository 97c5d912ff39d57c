package laconic.method.split;

import laconic.math.SeededRandomness;

/**
 * Follows the steep directions V of a matrix's rows, by one power iteration for each tile. With the tile's sum of updates S, the <b>sketch</b>
 * becomes K ← K/2 + (S Vᵀ)ᵀ S / ‖S‖². The rows of V are those of K, made orthonormal.
 *
 * @param <A> the type of the rows' array, as in {@link Arithmetic}
 */
public abstract class Directions<A> {

    /** The kernels take so many directions or rows in one pass. */
    public static final int FEW = 8;

    /** The most directions. */
    public static final int MOST = 2 * FEW;

    /** A row's projection has a coordinate for each direction, and the row's energy at this index. */
    static final int ENERGY = MOST;

    /** The length of a row's projection. */
    public static final int PROJECTION = ENERGY + 1;

    static final double MEMORY = 0.5;

    /** A row of the sketch adds no direction if less than this share of its energy is new. */
    static final double NEW_ENERGY_MIN = 1e-8;

    final A sketches;
    final int at;
    final int rank;
    final int columns;

    /** The distance of two directions in their array. A multiple of 512 would put them all into one set of the cache. */
    final int stride;

    /**
     * @param at the index in {@code sketches} of this matrix's K
     * @param rank the leading rows of K that are used, a multiple of {@link #FEW}
     */
    Directions(A sketches, int at, int rank, int columns) {
        this.sketches = sketches;
        this.at = at;
        this.rank = rank;
        this.columns = columns;
        stride = (columns + 127 & -128) + 64;
    }

    /** Entry j of a fixed pseudo-random vector. It stands in for a row k of the sketch that adds no direction, as at the start. */
    final double standIn(int k, int j) {
        return SeededRandomness.mix((long) k * columns + j + 1) * 0x1p-63;
    }

    /** Writes the projections of the first {@code count} rows, one after the other. */
    public abstract void project(A rows, int count, double[] projections);

    /** Adds each row times its rate, and the vector of its projection, to v from the index {@code to} on. A row's zeros change nothing. */
    public abstract void addUnlessZero(double[] rates, A rows, double[] projections, A v, int to);

    /** Adds projectionsᵀ · rows to the tile's product. Zero rows must follow the {@code count} rows, up to a multiple of {@link #FEW}. */
    public abstract void addProduct(double[] projections, A rows, int count);

    /** Takes the tile's product into the sketch, with the positive energy of its rows. */
    abstract void learn(double energy);
}
