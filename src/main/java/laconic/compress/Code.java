package laconic.compress;

import laconic.coding.DecodeException;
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
     * The vector by its entries, with which {@link Entries#addTo} does to the bit what {@link #read} does, where these are few and
     * quickly known; otherwise null. Bytes that are to be checked are, or null is the answer.
     */
    default Entries entries(Input in, int m, Draw draw) throws DecodeException {
        return null;
    }

    /**
     * The vector by any part of it, with the cursor moved behind it; null where that takes longer than {@link #read}. The bytes have been
     * checked.
     */
    default Ranged ranged(Input in, int m) throws DecodeException {
        return null;
    }
}
