package laconic.actor.wire;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import laconic.network.frame.CompositeBuffer;
import laconic.network.socket.EventLoops;
import laconic.network.socket.Lifetime;
import laconic.network.socket.TcpConnection;

/** Queues the frames of a {@link DirectConnection}, and writes them as fast as the kernel takes them. */
final class DirectSender {

    /** The most frames that may wait; the same limit as in Akka's own queue. */
    private static final int QUEUE_MAX = 1 << 14;

    private static final int WRITE_BYTES = 1 << 19;

    /** Shorter pieces are copied together. Shorter frames are encoded on the event loop, which saves a short round a change of threads. */
    private static final int SMALL = 1 << 14;

    /** @param to the receiving actor's name */
    private record Outgoing(String to, CompositeBuffer frame, Consumer<Boolean> written) {}

    private final TcpConnection connection;
    private final Lifetime lifetime;
    private final Executor encoder = EventLoops.nextEncoder();
    private final DirectStream.Writer frames = new DirectStream.Writer();
    private final BlockingQueue<Outgoing> queue = new LinkedBlockingQueue<>(QUEUE_MAX);

    /** Whether a write is being encoded, or waits for the kernel. Only the thread that has set it may encode. */
    private final AtomicBoolean isBusy = new AtomicBoolean();

    /** The frame that is being written; null between two frames. */
    private final AtomicReference<Outgoing> current = new AtomicReference<>();

    private Iterator<ByteBuffer> pieces = Collections.emptyIterator();

    DirectSender(TcpConnection connection, Lifetime lifetime) {
        this.connection = connection;
        this.lifetime = lifetime;
        lifetime.onEnd(this::dropAll);
    }

    /** See {@link DirectConnection#send}. */
    void send(String to, CompositeBuffer frame, Consumer<Boolean> written) {
        if (!queue.offer(new Outgoing(to, frame, written))) {
            written.accept(false);
        }
        advance();
    }

    private void dropAll() {
        finish(false);
        for (Outgoing lost = queue.poll(); lost != null; lost = queue.poll()) {
            lost.written.accept(false);
        }
    }

    private void finish(boolean isWritten) {
        Optional.ofNullable(current.getAndSet(null)).ifPresent(frame -> frame.written.accept(isWritten));
    }

    private void advance() {
        if (lifetime.hasEnded()) {
            dropAll();
        } else if ((current.get() != null || !queue.isEmpty()) && isBusy.compareAndSet(false, true)) {
            boolean isSmall = current.get() == null && isNextSmall();
            (isSmall ? connection.loop() : encoder).execute(() -> lifetime.run(() -> write(isSmall)));
        }
    }

    private boolean isNextSmall() {
        Outgoing next = queue.peek();
        return next == null || next.frame.length() < SMALL;
    }

    private void write(boolean onlySmall) {
        List<ByteBuffer> batch = new ArrayList<>();
        ByteArrayOutputStream shortPieces = new ByteArrayOutputStream();
        int bytes = 0;
        for (ByteBuffer piece = nextPiece(onlySmall);
                piece != null;
                piece = bytes < WRITE_BYTES ? nextPiece(onlySmall) : null) {
            bytes += piece.remaining();
            if (piece.remaining() < SMALL) {
                shortPieces.write(piece.array(), piece.arrayOffset() + piece.position(), piece.remaining());
            } else {
                batch.addAll(List.of(ByteBuffer.wrap(shortPieces.toByteArray()), piece));
                shortPieces.reset();
            }
        }
        batch.add(ByteBuffer.wrap(shortPieces.toByteArray()));
        connection.write(batch).addListener(written -> {
            isBusy.set(false);
            advance();
        });
    }

    /** Null if no frame is left. */
    private ByteBuffer nextPiece(boolean onlySmall) {
        if (pieces.hasNext()) {
            ByteBuffer piece = pieces.next();
            if (!pieces.hasNext()) {
                pieces = Collections.emptyIterator();
                finish(true);
            }
            return piece;
        }
        Outgoing next = onlySmall && !isNextSmall() ? null : queue.poll();
        if (next == null) {
            return null;
        }
        current.set(next);
        pieces = frames.pieces(next.frame, () -> {
            Outgoing after = queue.peek();
            return after == null ? null : after.frame;
        });
        return frames.header(next.to);
    }
}
