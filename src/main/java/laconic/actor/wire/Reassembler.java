package laconic.actor.wire;

import java.util.ArrayList;
import java.util.List;
import laconic.network.frame.CompositeBuffer;

/** Reassembles frames from the numbered pieces of a {@link FrameSender}, and says when to acknowledge them. */
public final class Reassembler {

    private static final int CREDIT_EVERY = FrameSender.WINDOW / 4;

    private final int frameBytesMax;
    private List<byte[]> parts;
    private int length;
    private long expected;
    private long lost;
    private boolean overflows;

    public Reassembler() {
        this(FrameSender.FRAME_BYTES_MAX);
    }

    public Reassembler(int frameBytesMax) {
        this.frameBytesMax = frameBytesMax;
    }

    /** Returns the frame that the piece completes, or null. A frame with a missing piece never completes. */
    public CompositeBuffer add(TransportMessage.Piece piece) {
        overflows = false;
        if (piece.number() < expected) {
            return null;
        }
        lost += piece.number() - expected;
        boolean follows = piece.number() == expected && parts != null && !piece.first();
        expected = piece.number() + 1;
        if (piece.first()) {
            if (piece.last()) {
                parts = null;
                return CompositeBuffer.of(piece.bytes());
            }
            parts = new ArrayList<>();
            length = 0;
        } else if (!follows || length + piece.bytes().length > frameBytesMax) {
            overflows = follows;
            parts = null;
            return null;
        }
        parts.add(piece.bytes());
        length += piece.bytes().length;
        if (!piece.last()) {
            return null;
        }
        CompositeBuffer frame = CompositeBuffer.of(parts);
        parts = null;
        return frame;
    }

    /** Pieces seen or missed so far: what the next credit says. */
    public long received() {
        return expected;
    }

    public boolean creditDue() {
        return expected % CREDIT_EVERY == 0;
    }

    /** Whether the newest piece made its frame too long, so that the frame was abandoned. */
    public boolean overflows() {
        return overflows;
    }

    /** Pieces that never came. */
    public long lost() {
        return lost;
    }
}
