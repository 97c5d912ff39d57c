package laconic.replica;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32C;
import laconic.math.ParallelPasses;
import laconic.math.SeededRandomness;
import laconic.math.SignKernels;
import laconic.math.Span;
import laconic.math.StateVector;

/** The checksum of a state in float32. It is a sum over pieces, so a change of one span reads no other coordinate. */
final class PackedDigest {

    private static final int PIECE = 4096;

    private static final ThreadLocal<ByteBuffer> BYTES = ThreadLocal.withInitial(() ->
            ByteBuffer.allocateDirect(Float.BYTES * PIECE + 64).alignedSlice(64).order(ByteOrder.LITTLE_ENDIAN));

    private static final long OF_ZEROS = crc(new float[PIECE], 0, PIECE);

    private final StateVector state;
    private final long[] pieces;

    PackedDigest(StateVector state) {
        this.state = state;
        pieces = new long[(state.length() - 1) / PIECE + 1];
    }

    private static long crc(float[] entries, int from, int count) {
        ByteBuffer bytes = BYTES.get().clear();
        bytes.asFloatBuffer().put(entries, from, count);
        CRC32C crc = new CRC32C();
        crc.update(bytes.limit(Float.BYTES * count));
        return crc.getValue();
    }

    /** Takes what another checksum knows of an equal state. */
    void copy(PackedDigest other) {
        System.arraycopy(other.pieces, 0, pieces, 0, pieces.length);
    }

    /** Reads a span again, and returns the checksum of the whole state. The first span must be all of it. */
    long after(Span changed) {
        return after(changed, (from, to) -> {});
    }

    /** The same with a pass that makes the change. Each part is then read while it is in the processor's cache. */
    long after(Span changed, ParallelPasses.Pass change) {
        int first = changed.from() / PIECE * PIECE;
        ParallelPasses.each(changed.to() - first, (start, end) -> {
            int done = Math.max(changed.from(), first + start);
            for (int from = first + start; from < first + end; from += PIECE) {
                int count = Math.min(PIECE, state.length() - from);
                // A message's blocks are counted from the span's start, and whole blocks are added faster.
                int next = Math.min(first + end, from + PIECE + changed.from() % SignKernels.SIGNS);
                if (done < next) {
                    change.over(done, next);
                    done = next;
                }
                long crc = state.isEmpty() && count == PIECE ? OF_ZEROS : crc(state.floatsToRead(), from, count);
                pieces[from / PIECE] = SeededRandomness.mix(crc << Integer.SIZE | from);
            }
        });
        return Arrays.stream(pieces).sum();
    }
}
