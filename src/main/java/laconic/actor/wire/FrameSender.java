package laconic.actor.wire;

import java.util.ArrayDeque;
import laconic.network.frame.CompositeBuffer;

/**
 * Sends frames from one actor to an actor in another JVM, in order, through Akka or over the direct connection.
 *
 * <p>The rule: a frame goes directly if the connection is open. The first such frame waits until the receiver has acknowledged what Akka
 * still carries.
 *
 * <p>Akka silently drops a message that is too large or overflows its queue. So a large frame goes through Akka in numbered pieces, with a
 * sliding window.
 */
public final class FrameSender {

    /** The two transports to the receiver. */
    public interface Transports {

        void sendThroughAkka(TransportMessage message);

        default boolean isDirectOpen() {
            return false;
        }

        default void sendDirectly(CompositeBuffer frame) {
            throw new IllegalStateException("there is no direct connection");
        }

        /** Called when a partly sent frame is abandoned. */
        default void onLost() {}
    }

    /** The largest content of an Akka message. Akka's own limit is larger. */
    static final int PIECE_BYTES = 128 << 10;

    /** Pieces that may be unacknowledged. */
    static final int WINDOW = 16;

    /** The largest frame. The system property lowers the limit, so that a developer can try segments with a small model. */
    public static final int FRAME_BYTES_MAX = Integer.getInteger("laconic.frame.bytes", 1 << 30);

    private static final long STALL_NANOS = 5_000_000_000L;

    private final int from;
    private final boolean numbersAll;
    private final int queueMax;
    private final Transports transports;
    private final ArrayDeque<CompositeBuffer> queue = new ArrayDeque<>();
    /** Bytes of the queue's first frame that have been sent. */
    private int offset;

    private long next;
    private long acknowledged;
    private long progressAt;
    /** Whether the newest Akka message has no number, so that no credit will acknowledge it. */
    private boolean unnumbered;

    /**
     * @param from the sending node
     * @param numbersAll whether small frames go as numbered pieces too, so that the receiver notices a loss
     * @param queueMax frames that may wait
     */
    public FrameSender(int from, boolean numbersAll, int queueMax, Transports transports) {
        this.from = from;
        this.numbersAll = numbersAll;
        this.queueMax = queueMax;
        this.transports = transports;
    }

    /** Sends or queues a frame. Returns false if the queue is full. */
    public boolean send(CompositeBuffer frame, long nanos) {
        if (frame.length() > FRAME_BYTES_MAX) {
            throw new IllegalStateException(
                    "a frame of " + frame.length() + " bytes; at most " + FRAME_BYTES_MAX + " are sent");
        }
        restartIfStalled(nanos);
        if (queue.size() >= queueMax) {
            return false;
        }
        queue.add(frame);
        pump(nanos);
        return true;
    }

    /** @param received the number of the newest piece that has arrived, plus one */
    public void credit(long received, long nanos) {
        if (received > acknowledged && received <= next) {
            acknowledged = received;
            progressAt = nanos;
            pump(nanos);
        }
    }

    /** Whether a frame waits for credit. */
    public boolean hasQueue() {
        return !queue.isEmpty();
    }

    /** Whether no frame waits, and all pieces are acknowledged. */
    public boolean idle() {
        return queue.isEmpty() && acknowledged == next;
    }

    /**
     * Frames that wait for long mean that pieces or credits were lost. The partly sent frame is abandoned, and nodes retry. With
     * {@code numbersAll} it continues, because nobody would retry.
     */
    private void restartIfStalled(long nanos) {
        if (queue.isEmpty() || nanos - progressAt <= STALL_NANOS) {
            return;
        }
        if (!numbersAll && offset > 0) {
            queue.remove();
            transports.onLost();
            offset = 0;
        }
        acknowledged = next;
        pump(nanos);
    }

    private void pump(long nanos) {
        while (!queue.isEmpty()) {
            boolean open = offset == 0 && transports.isDirectOpen();
            if (open && !unnumbered) {
                if (acknowledged < next) {
                    return;
                }
                transports.sendDirectly(queue.remove());
            } else if (!open && !numbersAll && queue.element().length() <= PIECE_BYTES) {
                transports.sendThroughAkka(
                        new TransportMessage.Frame(queue.remove().toBytes()));
                unnumbered = true;
            } else if (next - acknowledged < WINDOW) {
                sendPiece(queue.element());
                unnumbered = false;
                progressAt = nanos;
            } else {
                return;
            }
        }
    }

    private void sendPiece(CompositeBuffer frame) {
        int end = Math.min(frame.length(), offset + PIECE_BYTES);
        boolean last = end == frame.length();
        transports.sendThroughAkka(
                new TransportMessage.Piece(from, next++, offset == 0, last, frame.toBytes(offset, end)));
        offset = end;
        if (last) {
            queue.remove();
            offset = 0;
        }
    }
}
