package laconic.math;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The consecutive coordinates {@code from} … {@code to} − 1 of a whole model, which may have more than 2³¹. A {@link Span} counts within
 * one range of that model.
 */
public record ModelSpan(long from, long to) {

    public static final ModelSpan EMPTY = new ModelSpan(0, 0);

    /** The length of most {@link #pieces}, if that length does not matter. */
    public static final int LONGEST_PIECE = 1 << 30;

    /** All coordinates of a model. */
    public static ModelSpan all(long length) {
        return new ModelSpan(0, length);
    }

    /** The coordinates of any of these spans, in ascending spans that do not overlap. */
    public static List<ModelSpan> union(List<ModelSpan> spans) {
        List<ModelSpan> union = new ArrayList<>();
        for (ModelSpan next :
                spans.stream().sorted(Comparator.comparingLong(ModelSpan::from)).toList()) {
            if (!union.isEmpty() && next.from < union.getLast().to) {
                union.add(union.removeLast().hull(next));
            } else if (!next.isEmpty()) {
                union.add(next);
            }
        }
        return union;
    }

    public long length() {
        return to - from;
    }

    public boolean isEmpty() {
        return from == to;
    }

    /** The coordinates that are in both spans. */
    public ModelSpan and(ModelSpan other) {
        long first = Math.max(from, other.from);
        long end = Math.min(to, other.to);
        return first < end ? new ModelSpan(first, end) : EMPTY;
    }

    /** The coordinates that are also in a range, counted from that range's first. */
    public Span within(ModelSpan range) {
        ModelSpan both = and(range);
        return both.isEmpty()
                ? Span.EMPTY
                : new Span(Math.toIntExact(both.from - range.from), Math.toIntExact(both.to - range.from));
    }

    /** The shortest span that contains both. */
    public ModelSpan hull(ModelSpan other) {
        return isEmpty()
                ? other
                : other.isEmpty() ? this : new ModelSpan(Math.min(from, other.from), Math.max(to, other.to));
    }

    /** This span, cut into pieces of this length. The last piece may be shorter. */
    public List<ModelSpan> pieces(int length) {
        List<ModelSpan> pieces = new ArrayList<>();
        for (long first = from; first < to; first += length) {
            pieces.add(new ModelSpan(first, Math.min(to, first + length)));
        }
        return pieces;
    }
}
