package laconic.math;

import java.util.function.Consumer;

/** A lasting vector of a node, stored in float64, or <b>packed</b> in float32 to halve its memory. */
public final class StateVector {

    /** So many widened entries fit the processor's first-level cache. */
    static final int BLOCK = 2048;

    /** Gets the entries {@code at} … {@code at + count} − 1 of the vector, which {@code array} has from {@code from} on. */
    @FunctionalInterface
    public interface Visitor {
        void visit(double[] array, int from, int count, int at);
    }

    private final double[] wide;
    private final PackedEntries packed;
    private boolean isSavedWide;

    /** Null for none. */
    private Runnable postponed;

    private StateVector(double[] wide, PackedEntries packed) {
        this.wide = wide;
        this.packed = packed;
    }

    /** The array is not copied. */
    public static StateVector of(double[] values) {
        return new StateVector(values, null);
    }

    public static StateVector of(float[] values) {
        return new StateVector(null, new PackedEntries(values));
    }

    public static StateVector packedZeros(int length) {
        return of(new float[length]);
    }

    /** Packed zeros for one range of a model. They take no memory until they change. */
    public static StateVector empty(int length) {
        return new StateVector(null, new PackedEntries(length));
    }

    /** Whether this vector has been {@link #empty} so far. */
    public boolean isEmpty() {
        return isPacked() && packed.isEmpty();
    }

    /** Keeps the entries of an empty vector in a store, from this position on. Such a vector has no {@link #floats}. */
    public void storeIn(FloatStore store, long position) {
        packed.storeIn(store, position);
    }

    /**
     * Takes the entries of another packed vector, without a copy until one of the two changes.
     *
     * @return the former array, if nobody reads it through this vector any more; else null
     */
    public float[] share(StateVector other) {
        return packed.share(other.packed);
    }

    public boolean shares(StateVector other) {
        return packed.shares(other.packed);
    }

    /** Stops sharing without an allocation. {@code copy} must have this vector's entries. */
    public void separate(float[] copy) {
        packed.separate(copy);
    }

    /** A vector of zeros with this vector's length and type. */
    public StateVector zeros() {
        return isPacked() ? packedZeros(length()) : of(new double[length()]);
    }

    public int length() {
        return isPacked() ? packed.length() : wide.length;
    }

    public boolean isPacked() {
        return packed != null;
    }

    /** Makes checkpoints have this vector in float64, because a released format has it so. Returns this vector. */
    public StateVector saveWide() {
        isSavedWide = true;
        return this;
    }

    public boolean isSavedPacked() {
        return isPacked() && !isSavedWide;
    }

    /** The size of one entry. */
    public int entryBytes() {
        return isPacked() ? Float.BYTES : Double.BYTES;
    }

    /** The array of a packed vector, which the caller may change until the vector is next shared. */
    public float[] floats() {
        return packed.toChange();
    }

    /** The same for reading, by the thread that changes the vector. The array may be longer than the vector. */
    public float[] floatsToRead() {
        return packed.toRead();
    }

    /** Lets the caller change a span of a packed vector, also of one in a store. Only that span of the array is valid. */
    public void edit(Span span, Consumer<float[]> change) {
        packed.edit(span, change);
    }

    /** The vector's own array; of a packed vector, a copy. */
    public double[] doubles() {
        return isPacked() ? copy() : wide;
    }

    public double[] copy() {
        double[] copy = new double[length()];
        read(0, copy.length, copy, 0);
        return copy;
    }

    /** Writes {@code count} entries from {@code from} on to {@code into}, from {@code at} on. */
    public void read(int from, int count, double[] into, int at) {
        if (!isPacked()) {
            System.arraycopy(wide, from, into, at, count);
            return;
        }
        packed.read(from, count, (array, first) -> {
            for (int done = 0; done < count; done += BLOCK) { // Short calls get compiled sooner.
                Kernels.of(length()).widen(array, first + done, Math.min(BLOCK, count - done), into, at + done);
            }
        });
    }

    /** Adds such entries of a packed vector to {@code into}. */
    void addTo(int from, int count, float[] into, int at, FloatProductKernels kernels) {
        packed.read(from, count, (array, first) -> kernels.add(1, array, first, count, into, at));
    }

    /** The same, rounded to float32. */
    public void read(int from, int count, float[] into, int at) {
        if (isPacked()) {
            packed.read(from, count, into, at);
        } else {
            Kernels.of(length()).narrow(wide, from, count, into, at);
        }
    }

    /** Sets {@code count} entries from {@code from} on to the values from {@code at} on. */
    public void write(int from, int count, double[] values, int at) {
        if (!isPacked()) {
            System.arraycopy(values, at, wide, from, count);
            return;
        }
        boolean isDirect = packed.hasOwnArray();
        float[] array = isDirect ? packed.toChange() : new float[count];
        for (int done = 0; done < count; done += BLOCK) {
            Kernels.of(length())
                    .narrow(values, at + done, Math.min(BLOCK, count - done), array, (isDirect ? from : 0) + done);
        }
        if (!isDirect) {
            packed.write(from, count, array, 0);
        }
    }

    /** The same for a packed vector. */
    public void write(int from, int count, float[] values, int at) {
        packed.write(from, count, values, at);
    }

    public void set(StateVector other) {
        if (!isPacked()) {
            Vectors.copy(other.doubles(), wide);
        } else if (packed.hasOwnArray()) {
            other.read(0, length(), packed.toChange(), 0);
        } else {
            float[] values = new float[length()];
            other.read(0, values.length, values, 0);
            write(0, values.length, values, 0);
        }
    }

    /** Copies no packed vector. */
    public double squaredDistance(StateVector other) {
        if (!isPacked() || !other.isPacked()) {
            return Vectors.squaredDistance(doubles(), other.doubles());
        }
        double sum = 0;
        float[] mine = floatsToRead();
        float[] theirs = other.floatsToRead();
        for (int j = 0; j < packed.length(); j++) {
            double difference = (double) mine[j] - theirs[j];
            sum += difference * difference;
        }
        return sum;
    }

    /** Visits the entries {@code from} … {@code to} − 1 in their order. */
    void each(int from, int to, Visitor visitor) {
        if (!isPacked()) {
            visitor.visit(wide, from, to - from, from);
            return;
        }
        double[] block = new double[Math.min(BLOCK, to - from)];
        for (int at = from; at < to; at += BLOCK) {
            int count = Math.min(BLOCK, to - at);
            read(at, count, block, 0);
            visitor.visit(block, 0, count, at);
        }
    }

    /** Puts off a change until {@link #finishChange}, so that several vectors can change at once. */
    public void postpone(Runnable change) {
        finishChange();
        postponed = change;
    }

    /** Makes the postponed change, if there is one. Whoever has been told of that change calls this before reading. */
    public void finishChange() {
        Runnable change = postponed;
        postponed = null;
        if (change != null) {
            change.run();
        }
    }

    /** Lets a visitor change the entries of a span, on all cores. Its blocks are counted from the span's start. */
    public void change(Span span, Visitor visitor) {
        ParallelPasses.each(
                span.length(),
                (start, end) -> each(span.from() + start, span.from() + end, (array, from, count, at) -> {
                    visitor.visit(array, from, count, at);
                    write(at, count, array, from);
                }));
    }
}
