package laconic.cluster.wire;

import java.util.ArrayDeque;
import laconic.frame.CompositeBuffer;

/**
 * The sending end of the way from one actor to an actor in another JVM. Frames arrive in the order in which they were sent.
 *
 * <p>Akka drops what is larger than its frame, and what overflows its queue, without a word to the sender. So a large frame
 * goes in pieces, of which no more than a window are under way until the receiver has given credit; frames behind it wait.
 * Where there is a connection for them, large frames go over that as a whole, one at a time.
 *
 * <p>Small frames have a connection of their own, too. They must not overtake those that Akka still carries. So some of them go as
 * numbered pieces, and the lane changes over when the newest frame has its credit.
 */
public final class FrameSender {

    /** What carries a lane's messages to the other JVM, in their order. */
    public interface Wire {

        void send(TransportMessage message);

        /**
         * Sends a large frame over a connection of its own.
         *
         * @return that connection; null where there is none: then nothing was sent
         */
        default Bulk sendWhole(TransportMessage.Whole whole) {
            return null;
        }

        /** Whether small frames may get a connection of their own. */
        default boolean connects() {
            return false;
        }

        /** Sends a small frame over that connection; false where it is not open: then nothing was sent. */
        default boolean sendDirect(TransportMessage.Frame frame) {
            return false;
        }

        /** A frame that went as a whole has arrived. */
        default void arrived(CompositeBuffer frame) {}

        /** A frame that was under way is given up. */
        default void lost() {}
    }

    /** A connection for large frames. */
    public interface Bulk {

        boolean closed();

        /** When it has last moved a byte, by {@link System#nanoTime}. */
        long movedAt();

        void close();
    }

    /** Largest size of a {@link TransportMessage}; Akka's own frame is larger. */
    static final int PIECE_BYTES = 128 << 10;

    /** Pieces that may be under way. */
    static final int WINDOW = 16;

    /**
     * The largest frame that a lane carries and that a receiver puts together. The system property lowers the limit, so
     * that a developer can try segments with a small model.
     */
    public static final int FRAME_BYTES_MAX = Integer.getInteger("laconic.frame.bytes", 1 << 30);

    private static final long STALLED_NANOS = 5_000_000_000L;

    /** So many small frames in a row go as numbered pieces, to change over. */
    private static final int TRIES = 32;

    /** If that has failed, it is tried again after so many. */
    private static final int TRY_EVERY = 256;

    /** Small frames that go by way of Akka in any case. They follow its messages that set up their receiver. */
    private static final int FIRST = 2;

    private final int from;
    private final boolean counted;
    private final int queueMax;
    private final Wire wire;
    private final ArrayDeque<CompositeBuffer> queue = new ArrayDeque<>();
    private int offset;
    private long next;
    private long credited;
    private long progressAt;
    /** Over which the first of the queue is under way as a whole; null where it is not. */
    private Bulk bulk;

    /** Small frames that Akka has carried since one went directly, without the {@link #FIRST}. */
    private long indirect = -FIRST;

    /** Whether Akka may still carry a frame that no credit will tell of. */
    private boolean unconfirmed = true;

    private boolean large;

    /**
     * @param from the sending node
     * @param counted whether small frames go as numbered pieces too, so that the receiver notices a loss
     * @param queueMax frames that may wait
     * @param wire takes what is to be sent
     */
    public FrameSender(int from, boolean counted, int queueMax, Wire wire) {
        this.from = from;
        this.counted = counted;
        this.queueMax = queueMax;
        this.wire = wire;
    }

    /**
     * Sends a frame as soon as it may go.
     *
     * @param nanos the time, by which a lane whose pieces were lost starts again
     * @return false if it was not taken because too many frames wait
     */
    public boolean send(CompositeBuffer frame, long nanos) {
        if (frame.length() > FRAME_BYTES_MAX) {
            throw new IllegalStateException(
                    "a frame of " + frame.length() + " bytes; at most " + FRAME_BYTES_MAX + " are sent");
        }
        if (!counted && queue.isEmpty() && frame.length() <= PIECE_BYTES) {
            sendSmall(frame.toBytes(), nanos);
            return true;
        }
        large |= frame.length() > PIECE_BYTES;
        restartIfStalled(nanos);
        if (queue.size() >= queueMax) {
            return false;
        }
        queue.add(frame);
        pump(nanos);
        return true;
    }

    private void sendSmall(byte[] bytes, long nanos) {
        TransportMessage.Frame frame = new TransportMessage.Frame(bytes);
        if (!unconfirmed && credited == next && wire.sendDirect(frame)) {
            indirect = 0;
            return;
        }
        boolean tries = wire.connects() && Math.floorMod(indirect++, TRY_EVERY) < TRIES;
        if (tries && (credited == next || nanos - progressAt > STALLED_NANOS)) {
            credited = next; // Pieces that were lost do not keep it from trying.
            progressAt = nanos;
        }
        unconfirmed = !tries || next - credited >= WINDOW / 2;
        wire.send(unconfirmed ? frame : new TransportMessage.Piece(from, next++, true, true, bytes));
    }

    /** Whether it has had a frame that is larger than a piece. */
    public boolean hasLarge() {
        return large;
    }

    /** The receiver has seen that many pieces. */
    public void credit(long received, long nanos) {
        if (received > credited && received <= next) {
            credited = received;
            progressAt = nanos;
            if (bulk != null) {
                bulk = null;
                wire.arrived(queue.remove());
            }
            pump(nanos);
        }
    }

    /** Bytes of a frame that is under way over a connection of its own. */
    public int underWay() {
        return bulk == null ? 0 : queue.element().length();
    }

    /** Whether the receiver has seen everything. */
    public boolean idle() {
        return queue.isEmpty() && credited == next;
    }

    /**
     * Without credit for a while, pieces or credits were lost: the frame under way is given up. One whose connection has broken goes
     * again in pieces. A counted lane goes on with its frame: nobody would send it again, and its receiver notices a loss.
     */
    private void restartIfStalled(long nanos) {
        if (bulk != null && bulk.closed()) {
            bulk = null;
        } else if (stalls(nanos)) {
            if (!counted && (bulk != null || offset > 0)) {
                queue.remove();
                wire.lost();
                offset = 0;
            }
            if (bulk != null) {
                bulk.close();
                bulk = null;
            }
        } else {
            return;
        }
        credited = next;
        pump(nanos);
    }

    private boolean stalls(long nanos) {
        boolean waits = bulk == null ? next - credited >= WINDOW : nanos - bulk.movedAt() > STALLED_NANOS;
        return waits && nanos - progressAt > STALLED_NANOS;
    }

    private void pump(long nanos) {
        if (credited == next) {
            progressAt = nanos;
        }
        while (!queue.isEmpty() && bulk == null && next - credited < WINDOW) {
            CompositeBuffer frame = queue.peek();
            if (!counted && frame.length() <= PIECE_BYTES) {
                sendSmall(queue.remove().toBytes(), nanos);
            } else if (!goesWhole(frame)) {
                sendPiece(frame);
                progressAt = nanos;
            }
        }
    }

    /** A frame that has not begun goes as a whole where all before it have arrived, so that none overtakes another. */
    private boolean goesWhole(CompositeBuffer frame) {
        if (offset > 0 || credited < next || frame.length() <= PIECE_BYTES) {
            return false;
        }
        bulk = wire.sendWhole(new TransportMessage.Whole(from, next, frame));
        next += bulk == null ? 0 : 1;
        return bulk != null;
    }

    private void sendPiece(CompositeBuffer frame) {
        int end = Math.min(frame.length(), offset + PIECE_BYTES);
        boolean last = end == frame.length();
        wire.send(new TransportMessage.Piece(from, next++, offset == 0, last, frame.toBytes(offset, end)));
        offset = end;
        if (last) {
            queue.remove();
            offset = 0;
        }
    }
}
