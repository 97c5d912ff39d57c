package laconic.network.election;

import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import laconic.compress.coding.DecodeException;
import laconic.network.connection.Connection;
import laconic.network.connection.Outage;
import laconic.network.socket.Threads;
import laconic.process.Timeouts;

/** One connection of {@link ElectionLinks}. Sending never waits. The channel ends when its other end is silent. */
final class ElectionChannel {

    @FunctionalInterface
    interface Receiver {
        void onMessage(byte[] message) throws DecodeException;
    }

    static final int HEARTBEAT_MILLIS = 2000;

    private static final int MESSAGE_BYTES_MAX = 4 << 20;
    private static final int QUEUE = 64;
    private static final byte[] HEARTBEAT = {};

    private final Connection connection;
    private final Outage outage;
    private final Threads threads = new Threads("election");
    private final BlockingQueue<byte[]> unsent = new LinkedBlockingQueue<>(QUEUE);
    private volatile long heard = System.nanoTime();

    ElectionChannel(Connection connection, Outage outage) {
        this.connection = connection;
        this.outage = outage;
        threads.onEnd(connection::close);
    }

    void start(Receiver receiver) {
        threads.startOrEnd(this::write);
        threads.startOrEnd(() -> read(receiver));
    }

    Threads threads() {
        return threads;
    }

    boolean wasHeardSince(long nanos) {
        return heard - nanos > 0 && !threads.ended().isDone();
    }

    /** The message is lost if the queue is full. */
    void send(byte[] message) {
        unsent.offer(message);
    }

    private void write() throws IOException, InterruptedException {
        while (true) {
            byte[] next = unsent.poll(HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
            if (!outage.isOn()) {
                connection.writeBytes(next == null ? HEARTBEAT : next);
                connection.out().flush();
            }
        }
    }

    private void read(Receiver receiver) throws IOException {
        connection.expectHeartbeats(
                HEARTBEAT_MILLIS + Timeouts.millis(Timeouts.current().leader()));
        while (true) {
            byte[] bytes = connection.readBytes(MESSAGE_BYTES_MAX);
            heard = System.nanoTime();
            try {
                if (bytes.length > 0 && !outage.isOn()) {
                    receiver.onMessage(bytes);
                }
            } catch (DecodeException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }
}
