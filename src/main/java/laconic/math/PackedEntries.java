package laconic.math;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * The float32 entries of a {@link StateVector}, which take memory only where they must. Entries that have always been zero share one array.
 * Two equal vectors can share an array, too, until one of them changes. And entries can lie in a {@link FloatStore}.
 *
 * <p>A shared array never changes. Several threads may read, or change different entries, at once.
 */
final class PackedEntries {

    /** Arrays for {@link #edit}. There are no more than threads. */
    private static final Queue<float[]> SCRATCH = new ArrayDeque<>();

    /** As long as the longest empty vector. */
    private static float[] zeros = {};

    private final int length;
    private volatile float[] array;
    private volatile boolean isShared;
    private volatile boolean isEmpty;

    /** Null if the entries are on the heap. */
    private FloatStore store;

    private long position;

    /** The threads that are reading the array. */
    private int readers;

    PackedEntries(float[] own) {
        length = own.length;
        array = own;
    }

    /** Zeros that take no memory until they change. */
    PackedEntries(int length) {
        this.length = length;
        array = zeros(length);
        isShared = true;
        isEmpty = true;
    }

    private static synchronized float[] zeros(int length) {
        zeros = zeros.length < length ? new float[length] : zeros;
        return zeros;
    }

    int length() {
        return length;
    }

    boolean isEmpty() {
        return isEmpty;
    }

    void storeIn(FloatStore room, long from) {
        if (!isEmpty) {
            throw new IllegalStateException("only an empty vector can move to a store");
        }
        store = room;
        position = from;
    }

    float[] toRead() {
        requireHeap();
        return array;
    }

    float[] toChange() {
        requireHeap();
        beforeChange();
        return array;
    }

    private void requireHeap() {
        if (store != null) {
            throw new IllegalStateException("a vector in a store has no array");
        }
    }

    private void beforeChange() {
        if (isShared) {
            separate();
        }
    }

    private synchronized void separate() {
        if (!isShared) {
            return;
        }
        if (store != null) {
            store.write(position, length, array, 0);
        } else {
            array = isEmpty ? new float[length] : array.clone();
        }
        isEmpty = false;
        isShared = false;
    }

    /** Ends the sharing without an allocation. {@code copy} must have these entries. */
    void separate(float[] copy) {
        array = copy;
        isEmpty = false;
        isShared = false;
    }

    /** Returns the former array; null if that is the array of zeros, or if another thread is reading it. */
    synchronized float[] share(PackedEntries other) {
        float[] former = isEmpty ? null : toRead();
        other.isShared = true;
        isShared = true;
        array = other.toRead();
        isEmpty = other.isEmpty;
        return readers == 0 ? former : null;
    }

    boolean shares(PackedEntries other) {
        return array == other.array || isEmpty && other.isEmpty;
    }

    /** Work on entries that an array has from the index {@code first} on. */
    interface Reading {
        void of(float[] array, int first);
    }

    void read(int from, int count, Reading reading) {
        if (store != null && !isEmpty) {
            float[] copy = new float[count];
            store.read(position + from, count, copy, 0);
            reading.of(copy, 0);
            return;
        }
        countReaders(1);
        try {
            reading.of(array, from);
        } finally {
            countReaders(-1);
        }
    }

    private synchronized void countReaders(int more) {
        readers += more;
    }

    void read(int from, int count, float[] into, int at) {
        if (store == null || isEmpty) {
            read(from, count, (entries, first) -> System.arraycopy(entries, first, into, at, count));
        } else {
            store.read(position + from, count, into, at);
        }
    }

    /** Zeros leave an empty vector empty. */
    void write(int from, int count, float[] values, int at) {
        if (isEmpty && Arrays.equals(values, at, at + count, zeros(count), 0, count)) {
            return;
        }
        beforeChange();
        if (store == null) {
            System.arraycopy(values, at, array, from, count);
        } else {
            store.write(position + from, count, values, at);
        }
    }

    /** Whether {@link #toChange} neither fails nor takes memory. */
    boolean hasOwnArray() {
        return store == null && !isShared;
    }

    void edit(Span span, Consumer<float[]> change) {
        if (store == null) {
            change.accept(toChange());
            return;
        }
        float[] scratch = takeScratch(length);
        read(span.from(), span.length(), scratch, span.from());
        change.accept(scratch);
        write(span.from(), span.length(), scratch, span.from());
        returnScratch(scratch);
    }

    private static synchronized float[] takeScratch(int length) {
        float[] scratch = SCRATCH.poll();
        return scratch == null || scratch.length < length ? new float[length] : scratch;
    }

    private static synchronized void returnScratch(float[] scratch) {
        SCRATCH.add(scratch);
    }
}
