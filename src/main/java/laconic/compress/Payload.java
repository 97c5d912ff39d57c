package laconic.compress;

import java.util.Arrays;
import laconic.compress.coding.DecodeException;
import laconic.math.Draw;
import laconic.math.Span;

/**
 * A compressed vector: its validated bytes, with the random numbers that decoding needs. Both ends of a stream apply the decoded bytes, so
 * what is counted is what was sent and what is applied.
 *
 * <p>The bytes are canonical: one byte string per compressed vector. They start with a short header (format, dimension, parameters). They
 * are not copied, and must not be modified.
 */
public final class Payload {

    private final byte[] bytes;
    private final int dimension;
    private final Draw draw;
    private Levels levels;
    /** NaN until the bytes have been read. */
    private double theoryBits = Double.NaN;
    /** Null if the entries are many, or not decoded yet. */
    private Entries entries;

    private boolean entriesDecoded;

    /** The random-access view. Null until it is needed, or if the vector can only be read whole. */
    private Ranged ranged;

    /** A payload from an encoder, whose bytes need no validation. */
    Payload(byte[] bytes, int dimension, Draw draw, Levels levels) {
        this.bytes = bytes;
        this.dimension = dimension;
        this.draw = draw;
        this.levels = levels;
    }

    /**
     * The payload that {@code bytes} encode.
     *
     * @throws DecodeException if they are not exactly what an encoder writes for {@code dimension} coordinates with finite
     *     values
     */
    public static Payload decode(byte[] bytes, int dimension, Draw draw) throws DecodeException {
        Payload payload = new Payload(bytes, dimension, draw, new Levels());
        Entries entries = Format.checked(bytes, dimension, draw, payload.levels);
        payload.theoryBits =
                entries == null ? Format.check(bytes, dimension, draw, payload.levels) : entries.theoryBits();
        payload.entries = entries;
        payload.entriesDecoded = entries != null;
        return payload;
    }

    /** The payload of a worker that has written nothing: the zero vector, in no bytes. */
    public static Payload nothing(int dimension, Draw draw) {
        Payload payload = new Payload(new byte[0], dimension, draw, new Levels());
        payload.theoryBits = 0;
        payload.entries = Entries.NONE;
        payload.entriesDecoded = true;
        return payload;
    }

    /** The encoded form; not to be written to. */
    public byte[] bytes() {
        return bytes;
    }

    /** The number of coordinates, d. */
    public int dimension() {
        return dimension;
    }

    /** The random choices of the encoder, from which a shared-seed sparsifier's positions are rebuilt. */
    public Draw draw() {
        return draw;
    }

    /** v += rate · (this vector); v has shape (d). */
    public void addTo(double[] v, double rate) {
        if (entries() != null && v.length == dimension) {
            entries.addTo(v, rate);
        } else {
            theoryBits = Format.addTo(bytes, dimension, draw, levels, rate, v);
        }
    }

    /** Adds as {@link #addTo} does where few coordinates are {@link #touched}, and returns by how much that changes the digest of v. */
    public long move(double[] v, double rate) {
        return entries().move(v, rate);
    }

    /** A span outside which this vector is zero: that of a fragment, none for the zero vector, and else all coordinates. */
    public Span span() {
        return bytes.length == 0 ? Span.EMPTY : Format.read(bytes, dimension, levels, in -> in.span(dimension));
    }

    /** Whether a part of the vector can be added by itself. */
    public boolean hasParts() {
        if (ranged == null) {
            ranged = entries() == null ? Format.read(bytes, dimension, levels, in -> in.ranged(dimension)) : entries;
        }
        return ranged != null;
    }

    /** This payload if it {@link #hasParts}, and else a decoded copy that has. */
    public Payload inParts() {
        if (hasParts()) {
            return this;
        }
        double[] whole = new double[dimension];
        addTo(whole, 1);
        Payload decoded = new Payload(bytes, dimension, draw, levels);
        decoded.ranged = (v, at, rate, from, to) -> {
            for (int j = 0; j < to - from; j++) {
                v[at + j] += rate * whole[from + j];
            }
        };
        return decoded;
    }

    /**
     * Adds the coordinates {@code from} … {@code to} − 1 of a payload that {@link #hasParts} to v.
     *
     * @param at the index in v of coordinate {@code from}
     */
    public void addTo(double[] v, int at, double rate, int from, int to) {
        ranged.addTo(v, at, rate, from, to);
    }

    /** The same, with each sum rounded to float32. */
    public void addTo(float[] v, int at, double rate, int from, int to) {
        ranged.addTo(v, at, rate, from, to);
    }

    /** This vector's signs and scales; null if it has another format. */
    public SignMessage asSigns() {
        return hasParts() ? ranged.asSigns() : null;
    }

    /** The sum of those coordinates' squares; NaN if only decoding them can tell. */
    public double squaredNorm(int from, int to) {
        return squaredNorm(from, to, false);
    }

    /** @param countsZeros whether signs with zeros tell their sum, too. Its last bits can differ from those of the decoded squares */
    public double squaredNorm(int from, int to, boolean countsZeros) {
        return ranged.squaredNorm(from, to, countsZeros);
    }

    /**
     * At this sparse payload's entries from {@code from} to {@code to} − 1: v += rate · (sum / n), and sum := 0. Index 0 of {@code sum} is
     * coordinate {@code from}.
     */
    public void drain(double[] sum, int n, double rate, double[] v, int from, int to) {
        entries().drain(sum, n, rate, v, from, to);
    }

    /** The coordinates that {@link #addTo} may change, ascending, where they are few and known; otherwise null. */
    public int[] touched() {
        return entries() == null ? null : entries.position();
    }

    /** The sparse entries. They are cached, because a sparse payload is usually added to several vectors. */
    private Entries entries() {
        if (!entriesDecoded) {
            entriesDecoded = true;
            entries = Format.read(bytes, dimension, levels, in -> in.entries(dimension, draw));
            theoryBits = entries == null ? theoryBits : entries.theoryBits();
        }
        return entries;
    }

    /** Frees the caches that speed up decoding. Call when most readers are done with this payload. */
    public void rest() {
        levels = new Levels();
        ranged = null;
    }

    /** Like {@link #rest}, and also frees the decoded entries. They are decoded again on demand. */
    public void shrink() {
        rest();
        if (bytes.length > 0) {
            entries = null;
            entriesDecoded = false;
        }
    }

    /** Bits of the encoded form. */
    public long bits() {
        return 8L * bytes.length;
    }

    /** Bits that the papers count for this vector, by the formulas of the literature (see {@link Format}). */
    public double theoryBits() {
        if (Double.isNaN(theoryBits)) {
            theoryBits = Format.read(bytes, dimension, levels, in -> in.read(dimension, draw, null, 0, 0));
        }
        return theoryBits;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Payload that && dimension == that.dimension && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "Payload[" + bytes.length + " bytes, d = " + dimension + "]";
    }
}
