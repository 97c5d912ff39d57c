package laconic.cluster.wire;

import java.util.ArrayList;
import java.util.List;
import laconic.frame.CompositeBuffer;

/** The receiving end of a {@link FrameSender}: it puts frames together again and says when credit is due. */
public final class Reassembler {

    private static final int CREDIT_EVERY = FrameSender.WINDOW / 4;

    private final int frameBytesMax;
    private List<byte[]> parts;
    private int length;
    private long expected;
    private long lost;
    private boolean overflows;
    private boolean due;

    public Reassembler() {
        this(FrameSender.FRAME_BYTES_MAX);
    }

    public Reassembler(int frameBytesMax) {
        this.frameBytesMax = frameBytesMax;
    }

    /** Takes a piece; the frame that it completes, or null. A frame of which a piece is missing never completes. */
    public CompositeBuffer add(TransportMessage.Piece piece) {
        overflows = false;
        due = piece.last() && !piece.first();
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

    /** Takes a frame that came in one piece; null where that or a later one has come before. */
    public CompositeBuffer add(TransportMessage.Whole whole) {
        overflows = false;
        due = true;
        if (whole.number() < expected) {
            return null;
        }
        lost += whole.number() - expected;
        expected = whole.number() + 1;
        parts = null;
        return whole.frame();
    }

    /** Pieces seen or missed so far: what the next credit says. */
    public long received() {
        return expected;
    }

    /** Now and then, and behind the last piece of a frame of several: what comes next may go another way. */
    public boolean creditDue() {
        return due || expected % CREDIT_EVERY == 0;
    }

    /** Whether the newest piece made its frame longer than a frame may be, which was given up. */
    public boolean overflows() {
        return overflows;
    }

    /** Pieces that never came. */
    public long lost() {
        return lost;
    }
}
