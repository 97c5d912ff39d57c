package laconic.network.link;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import laconic.network.socket.TcpConnection;
import laconic.process.Timeouts;

/** Reads the {@link Chunk}s of one bulk connection, on that connection's event loop. */
final class BulkReader {

    /** Routers forget a connection that is idle for minutes. */
    private static final int HEARTBEAT_MILLIS = 15_000;

    private static final int SILENCE_MILLIS = Math.max(
            4 * HEARTBEAT_MILLIS,
            HEARTBEAT_MILLIS + Timeouts.millis(Timeouts.current().heartbeat()));

    /** A reader that waits so long for each chunk is much faster than its link. */
    private static final int WAIT_NANOS = 400_000;

    /** Within a long frame, such a reader lets TCP packets gather for up to this time. Else each packet would wake the event loop. */
    private static final int GATHER_MILLIS = 6;

    private final TcpConnection connection;
    private final Consumer<Chunk> chunks;
    private long waitingSince = System.nanoTime();
    private long lastWait = waitingSince;
    private long chunksSinceWait;
    private long fullInRow;
    private boolean gathers;

    private BulkReader(TcpConnection connection, Consumer<Chunk> chunks) {
        this.connection = connection;
        this.chunks = chunks;
    }

    static void start(TcpConnection connection, Consumer<Chunk> chunks) {
        connection.exchangeHeartbeats(
                HEARTBEAT_MILLIS, SILENCE_MILLIS, () -> connection.write(List.of(Chunk.HEARTBEAT.bytes())));
        connection.readMessages(
                Chunk.LENGTH_BYTES, Long.BYTES + Chunk.CONTENT_MAX, new BulkReader(connection, chunks)::onMessage);
    }

    private void onMessage(ByteBuf message) throws IOException {
        Chunk chunk = Chunk.read(message);
        fullInRow = chunk.bytes().remaining() == Chunk.CONTENT_MAX ? fullInRow + 1 : 0;
        chunksSinceWait++;
        long now = System.nanoTime();
        if (!gathers && now - waitingSince > WAIT_NANOS) {
            if (fullInRow > 2 && now - lastWait > chunksSinceWait * WAIT_NANOS) {
                gather();
            }
            lastWait = now;
            chunksSinceWait = 0;
        }
        chunks.accept(chunk);
        waitingSince = System.nanoTime();
    }

    private void gather() {
        gathers = true;
        connection.pauseReading();
        connection.loop().schedule(this::readOn, Math.min(fullInRow, GATHER_MILLIS), TimeUnit.MILLISECONDS);
    }

    private void readOn() {
        gathers = false;
        waitingSince = System.nanoTime();
        connection.resumeReading();
    }
}
