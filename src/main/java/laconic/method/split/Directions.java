package laconic.method.split;

import java.util.Arrays;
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

    /** A matrix with so few columns or rows has hardly any flat direction. */
    private static final int NARROW = 16;

    /** The fewest entries from which a large tile learns. */
    static final int SAMPLE = 1 << 16;

    /** The entries from which on a tile is large. */
    private static final int LARGE = 200_000;

    /** The fewest rows from which a large tile learns, for each direction. */
    private static final int SAMPLE_ROWS = 4;

    static final double MEMORY = 0.5;

    /** A row of the sketch adds no direction if less than this share of its energy is new. */
    static final double NEW_ENERGY_MIN = 1e-8;

    /** Gives some rows of a tile. */
    interface RowSource<A> {
        /** @param into has zeros */
        void read(int first, int count, A into);
    }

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

    /** The directions that a matrix has; 0 if it is too narrow to be split. */
    static int rank(int rows, int columns) {
        int side = Math.min(rows, columns);
        return side <= NARROW ? 0 : side < 4 * MOST ? FEW : MOST;
    }

    /** A sample of so many entries takes one in so many blocks of a tile. */
    static int blocksPerSample(int tileEntries, int entries) {
        return tileEntries < LARGE ? 1 : Math.max(1, tileEntries / entries);
    }

    /**
     * One power iteration with a tile of so many rows, or with a sample of a large one.
     *
     * @param rowEnergyMin a tile whose rows have no more energy on average changes nothing
     */
    final void learnFrom(int rows, Arithmetic<A> arithmetic, double rowEnergyMin, RowSource<A> source) {
        int some = FEW * Math.max(1, arithmetic.blockRows(columns) / FEW);
        int gap = some * blocksPerSample(rows * columns, Math.max(SAMPLE, SAMPLE_ROWS * rank * columns));
        double[] projected = new double[some * PROJECTION];
        double energy = 0;
        int sampled = 0;
        for (int first = 0; first < rows; first += gap) {
            int count = Math.min(some, rows - first);
            A block = arithmetic.zeros(0, some * columns);
            source.read(first, count, block);
            project(block, count, projected);
            addProduct(projected, block, count);
            for (int row = 0; row < count; row++) {
                energy += projected[row * PROJECTION + ENERGY];
            }
            sampled += count;
        }
        if (energy > rowEnergyMin * sampled) {
            learn(energy);
        }
    }

    /** Entry j of a fixed pseudo-random vector. It stands in for a row k of the sketch that adds no direction, as at the start. */
    final double standIn(int k, int j) {
        return SeededRandomness.mix((long) k * columns + j + 1) * 0x1p-63;
    }

    /** For each direction, the energy of the steepest direction divided by its own. */
    final double[] flatness() {
        double[] energies = new double[rank];
        Arrays.setAll(energies, k -> Math.abs(energy(k)));
        double most = Arrays.stream(energies).max().orElseThrow();
        return Arrays.stream(energies)
                .map(each -> each > 0 ? most / each : Double.POSITIVE_INFINITY)
                .toArray();
    }

    /** The inner product of direction k with its row of the sketch. */
    abstract double energy(int k);

    /** Writes the projections of the first {@code count} rows, one after the other. */
    public abstract void project(A rows, int count, double[] projections);

    /** Adds each row times its rate, and the vector of its projection, to v from the index {@code to} on. A row's zeros change nothing. */
    public abstract void addUnlessZero(double[] rates, A rows, double[] projections, A v, int to);

    /** Adds projectionsᵀ · rows to the tile's product. Zero rows must follow the {@code count} rows, up to a multiple of {@link #FEW}. */
    public abstract void addProduct(double[] projections, A rows, int count);

    /** Takes the tile's product into the sketch, with the positive energy of its rows. */
    abstract void learn(double energy);
}
