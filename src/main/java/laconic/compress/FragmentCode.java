package laconic.compress;

import java.util.Arrays;
import laconic.compress.coding.DecodeException;
import laconic.math.Draw;
import laconic.math.Span;

/** The wire format of a vector that is zero outside one span: the span, and its values as a nested part. */
final class FragmentCode implements Code {

    /** Writes the header. The nested part follows. */
    static void write(Span span, Output out) {
        out.tag(Kind.FRAGMENT);
        out.sink.varint(span.from());
        out.sink.varint(span.length());
    }

    static Span span(Input in, int m) throws DecodeException {
        int from = in.count(0, m - 1);
        return new Span(from, from + in.count(1, Math.min(m - 1, m - from)));
    }

    @Override
    public double read(Input in, int m, Draw draw, double[] v, int offset, double rate) throws DecodeException {
        Span span = span(in, m);
        return in.readNonZero(span.length(), draw, v, offset + span.from(), rate);
    }

    @Override
    public Entries entries(Input in, int m, Draw draw) throws DecodeException {
        Span span = span(in, m);
        Entries part = in.entries(span.length(), draw);
        if (part == null || part.position().length == 0) {
            return null;
        }
        int[] position =
                Arrays.stream(part.position()).map(j -> span.from() + j).toArray();
        return new Entries(position, part.value(), part.factor(), part.theoryBits());
    }

    @Override
    public Ranged ranged(Input in, int m) throws DecodeException {
        Span span = span(in, m);
        Ranged part = in.ranged(span.length());
        return part == null ? null : new Within(span, part);
    }

    private record Within(Span span, Ranged part) implements Ranged {
        @Override
        public void addTo(double[] v, int at, double rate, int from, int to) {
            Span both = span.and(new Span(from, to));
            if (!both.isEmpty()) {
                part.addTo(v, at + both.from() - from, rate, both.from() - span.from(), both.to() - span.from());
            }
        }

        @Override
        public void addTo(float[] v, int at, double rate, int from, int to) {
            Span both = span.and(new Span(from, to));
            if (!both.isEmpty()) {
                part.addTo(v, at + both.from() - from, rate, both.from() - span.from(), both.to() - span.from());
            }
        }

        @Override
        public double squaredNorm(int from, int to, boolean countsZeros) {
            Span both = span.and(new Span(from, to));
            return both.isEmpty()
                    ? 0
                    : part.squaredNorm(both.from() - span.from(), both.to() - span.from(), countsZeros);
        }

        @Override
        public SignMessage asSigns() {
            SignMessage message = part.asSigns();
            return message == null ? null : message.shifted(span.from());
        }
    }
}
