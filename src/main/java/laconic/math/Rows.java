package laconic.math;

/** A view of {@code count} rows of a float32 matrix. Row i has {@code columns} entries from the index {@code at + i · stride} on. */
public record Rows(float[] array, int at, int stride, int count, int columns) {

    /** Rows that lie one behind the other. */
    public static Rows of(float[] array, int at, int count, int columns) {
        return new Rows(array, at, columns, count, columns);
    }

    public static Rows zeros(int count, int columns) {
        return of(new float[count * columns], 0, count, columns);
    }

    /** The index of a row's first entry. */
    public int start(int row) {
        return at + row * stride;
    }

    /** The rows from {@code from} to {@code to} − 1. */
    public Rows some(int from, int to) {
        return new Rows(array, start(from), stride, to - from, columns);
    }

    /** A transposed copy. */
    public Rows transposed() {
        Rows result = zeros(columns, count);
        for (int i = 0; i < count; i++) {
            for (int j = 0; j < columns; j++) {
                result.array[j * count + i] = array[start(i) + j];
            }
        }
        return result;
    }

    public void scale(float factor) {
        for (int i = 0; i < count; i++) {
            for (int j = start(i), end = j + columns; j < end; j++) {
                array[j] *= factor;
            }
        }
    }
}
