package laconic.math;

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
    private final float[] packed;
    private boolean isSavedWide;

    /** Null for none. */
    private Runnable postponed;

    private StateVector(double[] wide, float[] packed) {
        this.wide = wide;
        this.packed = packed;
    }

    /** The array is not copied. */
    public static StateVector of(double[] values) {
        return new StateVector(values, null);
    }

    public static StateVector of(float[] values) {
        return new StateVector(null, values);
    }

    public static StateVector packedZeros(int length) {
        return new StateVector(null, new float[length]);
    }

    /** A vector of zeros with this vector's length and type. */
    public StateVector zeros() {
        return isPacked() ? packedZeros(length()) : of(new double[length()]);
    }

    public int length() {
        return isPacked() ? packed.length : wide.length;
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

    /** The array of a packed vector. */
    public float[] floats() {
        return packed;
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
        for (int done = 0; done < count; done += BLOCK) { // Short calls get compiled sooner.
            Kernels.of(length()).widen(packed, from + done, Math.min(BLOCK, count - done), into, at + done);
        }
    }

    /** The same, rounded to float32. */
    public void read(int from, int count, float[] into, int at) {
        if (isPacked()) {
            System.arraycopy(packed, from, into, at, count);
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
        for (int done = 0; done < count; done += BLOCK) {
            Kernels.of(length()).narrow(values, at + done, Math.min(BLOCK, count - done), packed, from + done);
        }
    }

    public void set(StateVector other) {
        if (isPacked()) {
            other.read(0, length(), packed, 0);
        } else {
            Vectors.copy(other.doubles(), wide);
        }
    }

    /** Copies no packed vector. */
    public double squaredDistance(StateVector other) {
        if (!isPacked() || !other.isPacked()) {
            return Vectors.squaredDistance(doubles(), other.doubles());
        }
        double sum = 0;
        for (int j = 0; j < packed.length; j++) {
            double difference = (double) packed[j] - other.packed[j];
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
