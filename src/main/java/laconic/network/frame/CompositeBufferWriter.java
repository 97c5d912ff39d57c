package laconic.network.frame;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import laconic.network.frame.CompositeBuffer.Part;

/**
 * Turns {@link CompositeBuffer}s into the bytes of a connection, piece by piece. Each part comes after its length, so the receiver need not
 * copy it. A part that consecutive buffers share, as in a broadcast, is sent once.
 */
public final class CompositeBufferWriter {

    /** Ends a buffer. */
    static final int END = 0;

    /** Ends a buffer whose parts the receiver must retain for the next buffer. */
    static final int HOLD = -1;

    /** Refers to the first retained part; smaller numbers refer to the following parts. */
    static final int HELD = -2;

    private List<Part> held = List.of();
    private int[] heldSums = {};

    /**
     * The pieces of a buffer, each of which is encoded when it is taken. They must all be taken before the next call, and must not be changed.
     *
     * @param next supplies the next buffer, at the moment when it is needed; null for none
     */
    public Iterator<ByteBuffer> pieces(CompositeBuffer buffer, Supplier<CompositeBuffer> next) {
        return new Pieces(buffer, next);
    }

    private static int find(Part part, List<Part> among) {
        for (int k = 0; k < among.size(); k++) {
            if (part.origin() != null && part.origin() == among.get(k).origin()) {
                return k;
            }
        }
        return -1;
    }

    private static ByteBuffer mark(int value) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(0, value);
    }

    private final class Pieces implements Iterator<ByteBuffer> {
        private final CompositeBuffer buffer;
        private final Supplier<CompositeBuffer> following;
        private final List<Part> parts;
        private final int[] sums;
        private int sum;
        private int spared;
        private int index;

        /** The checksum of the present part's bytes so far; null before that part's mark. */
        private CRC32C partSum;

        private int offset;

        Pieces(CompositeBuffer buffer, Supplier<CompositeBuffer> following) {
            this.buffer = buffer;
            this.following = following;
            parts = buffer.parts();
            sums = new int[parts.size()];
            sum = buffer.begun();
        }

        @Override
        public boolean hasNext() {
            return index <= parts.size();
        }

        @Override
        public ByteBuffer next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            if (index == parts.size()) {
                return end();
            }
            return partSum == null ? begin(parts.get(index)) : bytesOf(parts.get(index));
        }

        private ByteBuffer begin(Part part) {
            if (part instanceof CompositeBuffer.Seal seal) {
                seal.is(sum);
            }
            int same = find(part, held);
            if (same >= 0) {
                spared += part.length();
                finish(part, heldSums[same]);
                return mark(HELD - same);
            }
            partSum = new CRC32C();
            offset = 0;
            return mark(part.length());
        }

        private ByteBuffer bytesOf(Part part) {
            ByteBuffer some = part.bytes(offset, Math.min(CompositeBuffer.TOGETHER, part.length() - offset));
            offset += some.remaining();
            partSum.update(some.duplicate());
            if (offset == part.length()) {
                finish(part, (int) partSum.getValue());
            }
            return some;
        }

        private void finish(Part part, int checksum) {
            sums[index++] = checksum;
            sum = Crc.joined(sum, checksum, part.length());
            partSum = null;
        }

        private ByteBuffer end() {
            index++;
            buffer.spares(spared);
            CompositeBuffer behind = following.get();
            boolean sharesParts = behind != null && behind.parts().stream().anyMatch(part -> find(part, parts) >= 0);
            held = sharesParts ? parts : List.of();
            heldSums = sums;
            return mark(sharesParts ? HOLD : END);
        }
    }
}
