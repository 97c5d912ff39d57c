package laconic.replica;

import java.util.List;
import laconic.compress.Compressor;
import laconic.math.Purpose;
import laconic.math.StartVector;

/**
 * Declares one replicated vector: its writer, its readers, its compressor, and how an increment updates it.
 *
 * @param name the vector's symbol, for error messages
 * @param copies how many independent states the writing side has: for {@link Way#DOWN} worker i reads copy {@code i mod copies}, so 1 is a
 *     broadcast and n is a vector per worker; for {@link Way#UP} the number of workers; 1 for EDGE
 * @param origin the state at version 0, known to both ends without a message; shape (d), or empty in message mode
 * @param width coordinates of an increment: d, but for streams whose fold rebuilds a vector from fewer numbers (CORE)
 * @param purpose selects the compressor's random numbers; the streams of one method must differ in it
 * @param retainsBefore whether a reader may read the state before the newest increment
 * @param range the index of the model's range that the stream carries; {@link #WHOLE} for a whole model
 */
public record Stream(
        String name,
        Way way,
        int copies,
        Mode mode,
        StartVector origin,
        int width,
        Fold fold,
        Compressor compressor,
        Purpose purpose,
        boolean retainsBefore,
        int range) {

    /** The {@code range} of a stream that carries a whole model. */
    public static final int WHOLE = -1;

    /** From whom to whom increments go. */
    public enum Way {
        /** Server to workers. */
        DOWN,
        /** Worker to server. */
        UP,
        /** Peer to its neighbours. */
        EDGE
    }

    /** When an increment changes the shared state. */
    public enum Mode {
        /** The writer advances at once; a reader that is behind gets a replay or a snapshot. */
        LOG,
        /** The increment counts when the server acknowledges it. */
        COMMIT,
        /** There is no shared state: a reader sees the increments of the current round and nothing else. */
        MESSAGE
    }

    /** A stream for a whole model that begins at {@code start}. */
    private static Stream of(
            String name, Way way, int copies, double[] start, Fold fold, Compressor compressor, Purpose purpose) {
        Mode mode = way == Way.UP ? Mode.COMMIT : Mode.LOG;
        StartVector origin = new StartVector(start);
        return new Stream(name, way, copies, mode, origin, start.length, fold, compressor, purpose, false, WHOLE);
    }

    /** A memory h_i, g_i that worker i writes and the server decides on. */
    public static Stream memory(String name, int n, double[] start, Fold fold, Compressor compressor) {
        return of(name, Way.UP, n, start, fold, compressor, Purpose.UP);
    }

    /** Uplinks without shared state; {@code dimension} is d. */
    public static Stream messages(String name, int n, int dimension, Compressor compressor) {
        StartVector none = new StartVector(new double[0]);
        return new Stream(
                name, Way.UP, n, Mode.MESSAGE, none, dimension, Fold.NONE, compressor, Purpose.UP, false, WHOLE);
    }

    /** A vector that the server broadcasts to all workers. */
    public static Stream broadcast(String name, double[] start, Fold fold, Compressor compressor) {
        return perWorker(name, 1, start, fold, compressor);
    }

    /** A vector of which every worker i holds a version of its own, w_i. */
    public static Stream perWorker(String name, int n, double[] start, Fold fold, Compressor compressor) {
        return of(name, Way.DOWN, n, start, fold, compressor, Purpose.DOWN);
    }

    /** A vector that a peer sends to its neighbours. */
    public static Stream edge(String name, double[] start, Fold fold, Compressor compressor) {
        return of(name, Way.EDGE, 1, start, fold, compressor, Purpose.GOSSIP);
    }

    /** The same for a vector that starts at zero, without an array of its length. */
    public static Stream edge(String name, int dimension, Fold fold, Compressor compressor) {
        StartVector zeros = new StartVector(dimension);
        return new Stream(
                name, Way.EDGE, 1, Mode.LOG, zeros, dimension, fold, compressor, Purpose.GOSSIP, false, WHOLE);
    }

    /** The same stream, whose readers may read the state before the newest increment (MCM's ŵ = H + Ω). */
    public Stream lookingBack() {
        return new Stream(name, way, copies, mode, origin, width, fold, compressor, purpose, true, range);
    }

    /**
     * The same stream, whose state is rounded to float32 after each increment. Its fold must be a {@link Fold.Add}.
     *
     * @param mayPack whether all readers use {@link Reader#state}, so that the state can be stored in float32
     */
    public Stream inFloat32(boolean mayPack) {
        Fold rounded = new Fold.Rounded((Fold.Add) fold, mayPack && origin.isZero() && !retainsBefore);
        return new Stream(name, way, copies, mode, origin, width, rounded, compressor, purpose, retainsBefore, range);
    }

    /** The same stream, with other random numbers for its compressor. */
    public Stream drawing(Purpose other) {
        return new Stream(name, way, copies, mode, origin, width, fold, compressor, other, retainsBefore, range);
    }

    /** The same stream, whose increments have another number of coordinates than its state. */
    public Stream ofWidth(int other) {
        return new Stream(name, way, copies, mode, origin, other, fold, compressor, purpose, retainsBefore, range);
    }

    /** The same stream for one range of a large model. It has random choices of its own, and its ends retain no buffers. */
    public Stream inRange(int index) {
        return new Stream(name, way, copies, mode, origin, width, fold, compressor, purpose, retainsBefore, index);
    }

    public boolean isPacked() {
        return fold instanceof Fold.Rounded rounded && rounded.isPacked();
    }

    public boolean isRange() {
        return range != WHOLE;
    }

    /** A copy of the state at version 0. */
    public double[] start() {
        return origin.vector();
    }

    /** The copy that worker or peer {@code node} holds. */
    public int copyOf(int node) {
        return way == Way.EDGE ? 0 : node % copies;
    }

    /**
     * The address of the writer's random choices for one copy: a worker's own index for its uplink, the server's n for a
     * broadcast, n + 1 + copy otherwise, a peer's own index on its edges.
     */
    public int address(int copy, int n) {
        if (way == Way.DOWN) {
            return copies == 1 ? n : n + 1 + copy;
        }
        return copy;
    }

    @Override
    public String toString() {
        return "stream " + name + (isRange() ? " of range " + range : "");
    }

    /**
     * As {@link List#indexOf}. Each message needs this search, and a large model has thousands of ranges. All of them have equally many
     * streams, in their order. So the search begins where this stream's range should be.
     */
    public int indexIn(List<Stream> streams) {
        int count = streams.size();
        int first = isRange() && count > 0 ? range * (count / Math.max(1, streams.getLast().range + 1)) : 0;
        for (int step = 0; step < count; step++) {
            int k = (first + step) % count;
            Stream each = streams.get(k);
            if (each == this || each.range == range && each.name.equals(name) && each.equals(this)) {
                return k;
            }
        }
        return -1;
    }
}
