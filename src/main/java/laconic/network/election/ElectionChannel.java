package laconic.network.election;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import laconic.compress.coding.DecodeException;
import laconic.network.connection.Connection;
import laconic.network.socket.TcpConnection;
import laconic.process.Timeouts;

/** One connection of {@link ElectionLinks}. Sending never waits. The channel closes when its other end is silent. */
final class ElectionChannel {

    @FunctionalInterface
    interface Receiver {
        void onMessage(byte[] message) throws DecodeException;
    }

    static final int HEARTBEAT_MILLIS = 2000;

    private static final int MESSAGE_BYTES_MAX = 4 << 20;
    private static final int QUEUE = 64;
    private static final byte[] HEARTBEAT = {};

    private final TcpConnection tcp;
    private final Semaphore room = new Semaphore(QUEUE);
    private final byte[] ends;

    /** Null until the accepting end has told its {@link #ends}. */
    private volatile Boolean isDirect;

    private volatile long heard = System.nanoTime();
    private volatile CompletableFuture<Boolean> nextSign = new CompletableFuture<>();

    ElectionChannel(Connection connection) {
        tcp = connection.tcp();
        ends = ByteBuffer.allocate(Long.BYTES).putLong(connection.hashOfEnds()).array();
        tcp.closed().thenRun(() -> nextSign.complete(false));
    }

    /** Call it on the connection's event loop, after the welcome. */
    void start(Receiver receiver) {
        int silenceMillis =
                HEARTBEAT_MILLIS + Timeouts.millis(Timeouts.current().leader());
        tcp.exchangeHeartbeats(HEARTBEAT_MILLIS, silenceMillis, () -> send(HEARTBEAT));
        tcp.readMessages(Integer.BYTES, MESSAGE_BYTES_MAX, message -> onMessage(message, receiver));
    }

    /** For the accepting end, before any other message. */
    void tellEnds() {
        send(ends);
    }

    /** For the dialling end: a receiver that takes the message of {@link #tellEnds} for itself. */
    Receiver afterEnds(Receiver receiver) {
        return message -> {
            if (isDirect == null) {
                isDirect = Arrays.equals(message, ends);
            } else {
                receiver.onMessage(message);
            }
        };
    }

    /** Whether nothing lies between the two ends. A tunnel or a router may close the connection of a live machine. */
    boolean isDirect() {
        return Boolean.TRUE.equals(isDirect);
    }

    private void onMessage(ByteBuf message, Receiver receiver) throws IOException {
        heard = System.nanoTime();
        CompletableFuture<Boolean> awaited = nextSign;
        nextSign = new CompletableFuture<>();
        awaited.complete(true);
        try {
            if (message.isReadable()) {
                receiver.onMessage(ByteBufUtil.getBytes(message));
            }
        } catch (DecodeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    boolean wasHeardSince(long nanos) {
        return heard - nanos > 0 && !closed().isDone();
    }

    /** Completes with whether a further message or heartbeat has come within that time. */
    CompletableFuture<Boolean> isHeardWithin(long nanos) {
        return nextSign.copy().completeOnTimeout(false, nanos, TimeUnit.NANOSECONDS);
    }

    /** The message is lost if the queue is full. */
    void send(byte[] message) {
        if (room.tryAcquire()) {
            tcp.write(out -> {
                        out.writeInt(message.length);
                        out.write(message);
                    })
                    .addListener(written -> room.release());
        }
    }

    CompletableFuture<Throwable> closed() {
        return tcp.closed();
    }

    void close() {
        tcp.close();
    }
}
