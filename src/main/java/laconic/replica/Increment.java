package laconic.replica;

import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;

/**
 * One compressed update of a replicated vector, as it is sent: its round and its bytes.
 *
 * @param round the algorithm's round in which the increment was written; it selects the random numbers
 * @param bytes the encoded payload, which must not be modified
 */
public record Increment(long round, byte[] bytes) {

    /** Bits of the payload, headers excluded. */
    public long bits() {
        return 8L * bytes.length;
    }

    public void save(StateWriter out) {
        out.number(round).blob(bytes);
    }

    public static Increment load(StateReader in) throws DecodeException {
        return new Increment(in.number(), in.blob());
    }

    @Override
    public String toString() {
        return "Increment[round " + round + ", " + bytes.length + " bytes]";
    }
}
