package laconic.math;

/** The consecutive coordinates {@code from} … {@code to} − 1 of an array, or of one range of a model. */
public record Span(int from, int to) {

    public static final Span EMPTY = new Span(0, 0);

    /** All coordinates of a vector. */
    public static Span all(int length) {
        return new Span(0, length);
    }

    public int length() {
        return to - from;
    }

    public boolean isEmpty() {
        return from == to;
    }

    public Span shifted(int by) {
        return new Span(from + by, to + by);
    }

    /** These coordinates in the whole model, if their range begins at {@code offset}. */
    public ModelSpan inModel(long offset) {
        return new ModelSpan(offset + from, offset + to);
    }

    /** The coordinates that are in both spans. */
    public Span and(Span other) {
        int first = Math.max(from, other.from);
        int end = Math.min(to, other.to);
        return first < end ? new Span(first, end) : EMPTY;
    }

    /** The rows of a matrix that lie within this span. A row begins at {@code origin}. */
    public Span wholeRows(int origin, int columns) {
        long first = (long) from + Math.floorMod(origin - from, columns);
        int end = to - Math.floorMod(to - origin, columns);
        return first < end ? new Span((int) first, end) : EMPTY;
    }

    /** The shortest span that contains both. */
    public Span hull(Span other) {
        return isEmpty()
                ? other
                : other.isEmpty() ? this : new Span(Math.min(from, other.from), Math.max(to, other.to));
    }
}
