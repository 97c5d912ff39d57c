package laconic.cluster.site;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An ordered stream of bytes in both directions, over several connections. A lost packet halves the rate of one TCP connection only, so
 * several fill a long, lossy link. Numbered chunks go to the connections in turn, and skip one whose buffer is full.
 */
final class StripedStream {

    /** With its header, a chunk fills one TLS record. */
    static final int CHUNK = Connection.RECORD - Long.BYTES - Integer.BYTES;

    /** A smaller chunk would not fill two packets. */
    private static final int CHUNK_MIN = 2800;

    /** The chunks that may arrive ahead of the reader. Beyond them the connections are not read, which stops the sender. */
    static final int WINDOW = 2048;

    /** The heartbeat interval of an idle connection, because routers forget a connection that is idle for minutes. */
    private static final int HEARTBEAT_MILLIS = 15_000;

    private static final int SILENCE_MILLIS = 4 * HEARTBEAT_MILLIS;

    private record Chunk(long number, byte[] bytes) {}

    private static final Chunk HEARTBEAT = new Chunk(-1, new byte[0]);

    private final Threads threads;
    /** The inboxes of the connections that can take a chunk. */
    private final BlockingQueue<BlockingQueue<Chunk>> ready = new LinkedBlockingQueue<>();

    private final Map<Long, byte[]> arrived = new HashMap<>();
    private final AtomicInteger connections = new AtomicInteger();
    private long wanted;
    /** The size at which the sending end closes a chunk. */
    private int chunkBytes = CHUNK;

    StripedStream(Threads threads) {
        this.threads = threads;
    }

    void add(Connection connection) {
        connections.incrementAndGet();
        threads.onEnd(connection::close);
        threads.start(() -> write(connection));
        threads.start(() -> {
            connection.expectHeartbeats(SILENCE_MILLIS);
            while (true) {
                put(new Chunk(connection.in().readLong(), connection.readBytes(CHUNK)));
            }
        });
    }

    private void write(Connection connection) throws IOException, InterruptedException {
        BlockingQueue<Chunk> inbox = new ArrayBlockingQueue<>(1);
        ready.add(inbox);
        while (true) {
            Chunk next = inbox.poll(HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
            Chunk chunk = next == null ? HEARTBEAT : next;
            connection.out().writeLong(chunk.number);
            connection.writeBytes(chunk.bytes);
            connection.out().flush();
            if (next != null) {
                ready.add(inbox);
            }
        }
    }

    /** Each connection's chunks are in order, so the wanted chunk never waits behind a later one. */
    private synchronized void put(Chunk chunk) throws InterruptedException {
        while (chunk.number - wanted >= WINDOW) {
            wait();
        }
        if (chunk.number >= wanted) {
            arrived.put(chunk.number, chunk.bytes);
        }
        if (chunk.number == wanted) {
            notifyAll();
        }
    }

    private synchronized byte[] take() throws InterruptedException {
        while (!arrived.containsKey(wanted)) {
            wait();
        }
        notifyAll();
        return arrived.remove(wanted++);
    }

    /**
     * Tells the sending end the length of its next frame, which then goes to all connections in equal parts. With full chunks, several
     * frames would travel side by side, and the first would arrive only with the last.
     */
    void expect(long bytes) {
        chunkBytes = (int) Math.min(CHUNK, Math.max(CHUNK_MIN, bytes / Math.max(1, connections.get()) + 1));
    }

    /** The sending end of the stream. Only one thread may use it. */
    OutputStream output() {
        return new OutputStream() {
            private final byte[] buffer = new byte[CHUNK];
            private int length;
            private long number;

            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int count) throws IOException {
                for (int done = 0; done < count; ) {
                    int part = Math.min(count - done, Math.max(0, chunkBytes - length));
                    System.arraycopy(bytes, offset + done, buffer, length, part);
                    length += part;
                    done += part;
                    if (length >= chunkBytes) {
                        flush();
                    }
                }
            }

            @Override
            public void flush() throws IOException {
                try {
                    if (length > 0) {
                        ready.take().add(new Chunk(number++, Arrays.copyOf(buffer, length)));
                        length = 0;
                    }
                } catch (InterruptedException e) {
                    throw new InterruptedIOException();
                }
            }
        };
    }

    /** The receiving end of the stream. Only one thread may use it. */
    InputStream input() {
        return new InputStream() {
            private byte[] chunk = {};
            private int at;

            @Override
            public int read() throws IOException {
                fill();
                return chunk[at++] & 0xff;
            }

            @Override
            public int read(byte[] bytes, int offset, int count) throws IOException {
                if (count == 0) {
                    return 0;
                }
                fill();
                int part = Math.min(count, chunk.length - at);
                System.arraycopy(chunk, at, bytes, offset, part);
                at += part;
                return part;
            }

            private void fill() throws IOException {
                try {
                    while (at == chunk.length) {
                        chunk = take();
                        at = 0;
                    }
                } catch (InterruptedException e) {
                    throw new InterruptedIOException();
                }
            }
        };
    }
}
