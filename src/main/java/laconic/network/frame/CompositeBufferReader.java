package laconic.network.frame;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import laconic.network.frame.CompositeBuffer.Part;

/** Reads from a connection the {@link CompositeBuffer}s that a {@link CompositeBufferWriter} wrote. */
public final class CompositeBufferReader {

    private final DataInputStream in;
    private final int most;
    private List<Part> held = List.of();

    /** @param most the size limit of a buffer in bytes; nothing is allocated beyond it */
    public CompositeBufferReader(DataInputStream in, int most) {
        this.in = in;
        this.most = most;
    }

    /** Reads the next buffer. Parts that it shares with the previous buffer are the same arrays. */
    public CompositeBuffer read() throws IOException {
        List<Part> parts = new ArrayList<>();
        int left = most;
        int spared = 0;
        int next = in.readInt();
        while (next != CompositeBufferWriter.END && next != CompositeBufferWriter.HOLD) {
            boolean comes = next > 0;
            int length = comes ? next : held(next).length();
            if (length > left) {
                throw new IOException("a frame of more than " + most + " bytes");
            }
            left -= length;
            spared += comes ? 0 : length;
            parts.add(comes ? part(length) : held(next));
            next = in.readInt();
        }
        held = next == CompositeBufferWriter.HOLD ? parts : List.of();
        CompositeBuffer buffer = new CompositeBuffer(parts);
        buffer.spares(spared);
        return buffer;
    }

    private Part held(int mark) throws IOException {
        if (CompositeBufferWriter.HELD - mark >= held.size()) {
            throw new IOException("a part that did not come before");
        }
        return held.get(CompositeBufferWriter.HELD - mark);
    }

    private Part part(int length) throws IOException {
        byte[] part = new byte[length];
        CRC32C sum = new CRC32C();
        for (int from = 0; from < length; from += CompositeBuffer.TOGETHER) {
            int count = Math.min(CompositeBuffer.TOGETHER, length - from);
            in.readFully(part, from, count);
            sum.update(part, from, count);
        }
        return new CompositeBuffer.Received(part, (int) sum.getValue());
    }
}
