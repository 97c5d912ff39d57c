package laconic.compress;

import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Source;
import laconic.math.Draw;
import laconic.math.Span;

/** Reads one compressed vector's bytes: tracks position and wire type, and passes each part to the decoder of its kind. */
final class Input {

    private static final int KIND = 31;
    private static final Wire[] WIRES = Wire.values();

    final Source source;
    final Wire wire;
    /** Whether the bytes are being validated. Then the encoder's choices must also be the canonical ones. */
    final boolean check;

    /** The payload's cache of decoded levels, which reading uses and fills. */
    final Levels levels;

    private final int head;
    private int depth;
    private boolean fragment;

    /** Starts at the head of a payload for {@code dimension} coordinates. */
    Input(byte[] bytes, int dimension, boolean check, Levels levels) throws DecodeException {
        this.levels = levels;
        this.source = new Source(bytes);
        this.check = check;
        head = source.u8();
        if (head >>> 6 != Format.VERSION) {
            throw new DecodeException("wire version " + (head >>> 6) + " where " + Format.VERSION + " is spoken");
        }
        wire = WIRES[head >>> 5 & 1];
        int announced = source.varint();
        if (announced != dimension) {
            throw new DecodeException("a vector of " + announced + " coordinates where " + dimension + " are due");
        }
    }

    private Code open() throws DecodeException {
        int tag = depth == 0 ? head : source.u8();
        refuseIf(tag >>> 5 != head >>> 5, "a part with another version or wire type");
        int kind = tag & KIND;
        if (kind >= Kind.COUNT) {
            throw new DecodeException("no payload kind " + kind);
        }
        if (kind == Kind.FRAGMENT.ordinal()) { // It precedes the payload's part, and adds no nesting depth.
            refuseIf(depth > 0, "a fragment within a part");
            fragment = true;
        }
        if (++depth > Format.DEPTH_MAX + (fragment ? 1 : 0)) {
            throw new DecodeException("parts within parts beyond depth " + Format.DEPTH_MAX);
        }
        return Kind.of(kind).node();
    }

    /**
     * Reads the next part, a vector of m coordinates, and adds it: {@code v[offset + j] += rate · value_j}. With v null it
     * only reads.
     *
     * @return the bits that the papers count for the part
     */
    double read(int m, Draw draw, double[] v, int offset, double rate) throws DecodeException {
        double bits = open().read(this, m, draw, v, offset, rate);
        depth--;
        return bits;
    }

    /** Reads the next part, and refuses the zero vector: only a whole payload or a block may be zero. */
    double readNonZero(int m, Draw draw, double[] v, int offset, double rate) throws DecodeException {
        double bits = read(m, draw, v, offset, rate);
        refuseIf(bits == ZeroCode.BITS, "a zero vector within a part");
        return bits;
    }

    /**
     * If the next part is k uncompressed values, returns their byte position and moves the cursor behind them; else returns -1. The values
     * are validated if {@link #check} is set.
     */
    int plain(int k) throws DecodeException {
        int at = source.position();
        source.require(1);
        if ((source.u8At(at) & KIND) != Kind.DENSE.ordinal()) {
            return -1;
        }
        readNonZero(k, null, null, 0, 0);
        return at + 1;
    }

    /** Value i of those that {@link #plain} found. */
    double plainValue(int at, int i) {
        return wire == Wire.FLOAT32 ? source.float32At(at + 4 * i) : source.float64At(at + 8 * i);
    }

    /** The next part, a vector of m coordinates, as sparse entries; see {@link Code#entries}. */
    Entries entries(int m, Draw draw) throws DecodeException {
        return open().entries(this, m, draw);
    }

    /** A random-access view of the next part, a vector of m coordinates; see {@link Code#ranged}. */
    Ranged ranged(int m) throws DecodeException {
        Ranged part = open().ranged(this, m);
        depth--;
        return part;
    }

    /** The coordinates of the payload that may not be zero. Call it first. */
    Span span(int dimension) throws DecodeException {
        int kind = head & KIND;
        return kind == Kind.FRAGMENT.ordinal()
                ? FragmentCode.span(this, dimension)
                : kind == Kind.ZERO.ordinal() ? Span.EMPTY : Span.all(dimension);
    }

    /** A value of the wire type; finite. */
    double value() throws DecodeException {
        return finite(wire == Wire.FLOAT32 ? source.float32() : source.float64());
    }

    /** Reads a scale of the wire type, which must be finite and above zero. */
    double scale() throws DecodeException {
        double scale = value();
        refuseIf(!(scale > 0), "a scale that is not above zero");
        return scale;
    }

    /** A parameter of a compressor, always float64; in the given range, the lower end excluded. */
    double parameter(double above, double to) throws DecodeException {
        double value = source.float64();
        if (!(value > above && value <= to)) {
            throw new DecodeException("a parameter of " + value + " outside (" + above + ", " + to + "]");
        }
        return value;
    }

    /** A count in from … to. */
    int count(int from, int to) throws DecodeException {
        int count = source.varint();
        if (count < from || count > to) {
            throw new DecodeException("a count of " + count + " outside " + from + " … " + to);
        }
        return count;
    }

    static double finite(double value) throws DecodeException {
        refuseIf(!Double.isFinite(value), "a value that is not finite");
        return value;
    }

    static void refuseIf(boolean isInvalid, String what) throws DecodeException {
        if (isInvalid) {
            throw new DecodeException(what);
        }
    }
}
