package laconic.compress;

import laconic.compress.coding.DecodeException;
import laconic.math.Draw;

/** The decoder of one kind of compressed vector: reads the body after the tag. Each implementation has the matching writer, too. */
interface Code {

    /**
     * Reads the body of a vector of m coordinates and adds it: {@code v[offset + j] += rate · value_j}; with v null it only
     * reads. Refuses what the writing side would not have written for the same vector.
     *
     * @return the bits that the papers count for the vector; {@link ZeroCode#BITS} for the zero vector alone
     */
    double read(Input in, int m, Draw draw, double[] v, int offset, double rate) throws DecodeException;

    /**
     * Decodes the vector as sparse entries, or returns null if the entries are many or slow to decode. {@link Entries#addTo} gives the same
     * bits as {@link #read}. If {@link Input#check} is set, a result other than null has been validated.
     */
    default Entries entries(Input in, int m, Draw draw) throws DecodeException {
        return null;
    }

    /**
     * Returns a random-access view of the vector, and moves the cursor behind it; null if that is slower than {@link #read}. The bytes have
     * been validated.
     */
    default Ranged ranged(Input in, int m) throws DecodeException {
        return null;
    }
}
