package laconic.node.gossip;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import laconic.math.StateVector;

/** Writes the pieces of a whole vector to their places as they arrive, so that no second vector is needed. */
final class PieceWriter {

    private int at;

    /** Entries beyond the vector's end are dropped. */
    void write(byte[] piece, StateVector into) {
        ByteBuffer bytes = ByteBuffer.wrap(piece).order(ByteOrder.LITTLE_ENDIAN);
        int count = Math.min(piece.length / into.entryBytes(), into.length() - at);
        if (into.isPacked()) {
            bytes.asFloatBuffer().get(into.floats(), at, count);
        } else {
            bytes.asDoubleBuffer().get(into.doubles(), at, count);
        }
        at += count;
    }
}
