package laconic.network.frame;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import laconic.network.frame.CompositeBuffer.Part;

/** Reads the {@link CompositeBuffer}s of a {@link CompositeBufferWriter}, from bytes that arrive in pieces of any size. */
public final class CompositeBufferReader {

    /** A longer part gets its array only after so many of its bytes have come. So a wrong length alone takes little memory. */
    private static final int TRUSTED_LENGTH = 8 << 20;

    private static final int PARTS_MAX = 1 << 20;

    private final int most;
    private final ByteBuffer mark = ByteBuffer.allocate(Integer.BYTES);
    private final CRC32C partSum = new CRC32C();
    private List<Part> held = List.of();
    private List<Part> parts = new ArrayList<>();
    private int length;
    private int spared;

    /** The part that is arriving; null between two parts. */
    private ByteBuffer part;

    private int partLength;

    /** @param most the size limit of a buffer in bytes; nothing is allocated beyond it */
    public CompositeBufferReader(int most) {
        this.most = most;
    }

    /**
     * Consumes bytes up to the end of the next buffer, and returns that buffer. Returns null if the bytes end earlier. Parts that the buffer
     * shares with the previous buffer are the same arrays.
     */
    public CompositeBuffer read(ByteBuffer in) throws IOException {
        while (in.hasRemaining()) {
            if (part != null) {
                readPart(in);
            } else if (!mark.put(in.get()).hasRemaining()) {
                int value = mark.clear().getInt(0);
                if (value == CompositeBufferWriter.END || value == CompositeBufferWriter.HOLD) {
                    return finish(value == CompositeBufferWriter.HOLD);
                }
                begin(value);
            }
        }
        return null;
    }

    private void begin(int value) throws IOException {
        partLength = value > 0 ? value : held(value).length();
        if (partLength > most - length || parts.size() == PARTS_MAX) {
            throw new IOException("a frame of more than " + most + " bytes");
        }
        length += partLength;
        if (value > 0) {
            part = ByteBuffer.allocate(Math.min(partLength, TRUSTED_LENGTH));
            partSum.reset();
        } else {
            spared += partLength;
            parts.add(held(value));
        }
    }

    private Part held(int value) throws IOException {
        if (CompositeBufferWriter.HELD - value >= held.size()) {
            throw new IOException("a part that did not come before");
        }
        return held.get(CompositeBufferWriter.HELD - value);
    }

    private void readPart(ByteBuffer in) {
        int from = part.position();
        int count = Math.min(in.remaining(), part.remaining());
        in.get(part.array(), from, count);
        partSum.update(part.array(), from, count);
        part.position(from + count);
        if (part.position() == partLength) {
            parts.add(new CompositeBuffer.Received(part.array(), (int) partSum.getValue()));
            part = null;
        } else if (!part.hasRemaining()) {
            part = ByteBuffer.allocate(partLength).put(part.flip());
        }
    }

    private CompositeBuffer finish(boolean holds) {
        CompositeBuffer buffer = new CompositeBuffer(parts);
        buffer.spares(spared);
        held = holds ? parts : List.of();
        parts = new ArrayList<>();
        length = 0;
        spared = 0;
        return buffer;
    }
}
