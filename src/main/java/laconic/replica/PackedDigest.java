package laconic.replica;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import laconic.math.ParallelPasses;
import laconic.math.SeededRandomness;
import laconic.math.SignKernels;
import laconic.math.Span;

/** The checksum of a state in float32. It is a sum over pieces, so a change of one span reads no other coordinate. */
final class PackedDigest {

    private static final int PIECE = 4096;

    private static final ThreadLocal<ByteBuffer> BYTES = ThreadLocal.withInitial(() ->
            ByteBuffer.allocateDirect(Float.BYTES * PIECE + 64).alignedSlice(64).order(ByteOrder.LITTLE_ENDIAN));

    private final float[] state;
    private final long[] pieces;

    PackedDigest(float[] state) {
        this.state = state;
        pieces = new long[(state.length - 1) / PIECE + 1];
    }

    /** Reads a span again, and returns the checksum of the whole state. The first span must be all of it. */
    long after(Span changed) {
        return after(changed, (from, to) -> {});
    }

    /** The same with a pass that makes the change. Each part is then read while it is in the processor's cache. */
    long after(Span changed, ParallelPasses.Pass change) {
        int first = changed.from() / PIECE * PIECE;
        ParallelPasses.each(changed.to() - first, (start, end) -> {
            ByteBuffer bytes = BYTES.get();
            FloatBuffer floats = bytes.clear().asFloatBuffer();
            int done = Math.max(changed.from(), first + start);
            for (int from = first + start; from < first + end; from += PIECE) {
                int count = Math.min(PIECE, state.length - from);
                // A message's blocks are counted from the span's start, and whole blocks are added faster.
                int next = Math.min(first + end, from + PIECE + changed.from() % SignKernels.SIGNS);
                if (done < next) {
                    change.over(done, next);
                    done = next;
                }
                floats.put(0, state, from, count);
                CRC32C crc = new CRC32C();
                crc.update(bytes.clear().limit(Float.BYTES * count));
                pieces[from / PIECE] = SeededRandomness.mix(crc.getValue() << Integer.SIZE | from);
            }
        });
        return Arrays.stream(pieces).sum();
    }
}
