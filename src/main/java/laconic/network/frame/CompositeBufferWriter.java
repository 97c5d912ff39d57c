package laconic.network.frame;

import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import laconic.network.frame.CompositeBuffer.Part;

/** Writes {@link CompositeBuffer}s to a connection. A part that consecutive buffers share, as in a broadcast, is sent once. */
public final class CompositeBufferWriter {

    /** Ends a buffer. */
    static final int END = 0;
    /** Ends a buffer whose parts the receiver must retain for the next buffer. */
    static final int HOLD = -1;
    /** Refers to the first retained part; smaller numbers refer to the following parts. */
    static final int HELD = -2;

    private final DataOutputStream out;
    private List<Part> held = List.of();
    private int[] heldSums = {};

    public CompositeBufferWriter(DataOutputStream out) {
        this.out = out;
    }

    /**
     * Writes each part after its length, so the receiver allocates each array once and need not copy it.
     *
     * @param next supplies the next buffer, at the moment when it is needed; null for none
     */
    public void write(CompositeBuffer buffer, Supplier<CompositeBuffer> next) throws IOException {
        List<Part> parts = buffer.parts();
        int[] sums = new int[parts.size()];
        int sum = buffer.begun();
        int spared = 0;
        for (int k = 0; k < sums.length; k++) {
            Part part = parts.get(k);
            if (part instanceof CompositeBuffer.Seal seal) {
                seal.is(sum);
            }
            int same = find(part, held);
            if (same < 0) {
                sums[k] = write(part);
            } else {
                out.writeInt(HELD - same);
                sums[k] = heldSums[same];
                spared += part.length();
            }
            sum = Crc.joined(sum, sums[k], part.length());
        }
        buffer.spares(spared);
        CompositeBuffer behind = next.get();
        boolean sharesParts = behind != null && behind.parts().stream().anyMatch(part -> find(part, parts) >= 0);
        held = sharesParts ? parts : List.of();
        heldSums = sums;
        out.writeInt(sharesParts ? HOLD : END);
    }

    private static int find(Part part, List<Part> among) {
        for (int k = 0; k < among.size(); k++) {
            if (part.origin() != null && part.origin() == among.get(k).origin()) {
                return k;
            }
        }
        return -1;
    }

    private int write(Part part) throws IOException {
        CRC32C sum = new CRC32C();
        out.writeInt(part.length());
        for (int from = 0; from < part.length(); from += CompositeBuffer.TOGETHER) {
            var some = part.bytes(from, Math.min(CompositeBuffer.TOGETHER, part.length() - from));
            out.write(some.array(), some.arrayOffset() + some.position(), some.remaining());
            sum.update(some);
        }
        return (int) sum.getValue();
    }
}
