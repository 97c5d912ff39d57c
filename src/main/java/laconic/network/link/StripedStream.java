package laconic.network.link;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import laconic.network.connection.Connection;
import laconic.network.socket.Threads;

/**
 * An ordered stream of bytes in both directions, over several connections. A lost packet halves the rate of one TCP connection only, so
 * several fill a long, lossy link. Numbered chunks go to the connections in turn, and skip one whose buffer is full.
 *
 * <p>On a link without losses one connection is better. Several would overflow the router's buffer at the start of each message.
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

    /** A single connection's writer takes so many chunks at once. Waking it costs more than encrypting a chunk. */
    private static final int BATCH = 8;

    /** A reader that has waited so long for a chunk is much faster than its link. */
    private static final int WAIT_NANOS = 400_000;

    /** Within a long frame, such a reader lets packets gather for up to this time. Else each packet would wake the reader. */
    private static final int GATHER_MILLIS = 6;

    /** One chunk, or at the sending end a batch of them. */
    private record Chunk(long number, byte[] bytes) {

        int count() {
            return (bytes.length - 1) / CHUNK + 1;
        }
    }

    private static final Chunk HEARTBEAT = new Chunk(-1, new byte[0]);

    /** The sending side of one connection. It holds at most one chunk, and a heartbeat. */
    private final class Inbox {
        private final Connection connection;
        private final Queue<Chunk> chunks = new ConcurrentLinkedQueue<>();
        private final Pump pump = new Pump(threads, this::writeAll);

        Inbox(Connection connection) {
            this.connection = connection;
        }

        void add(Chunk chunk) {
            chunks.add(chunk);
            pump.wake();
        }

        private void writeAll() throws IOException, InterruptedException {
            for (Chunk next = chunks.poll(); next != null; next = chunks.poll()) {
                write(connection, next);
                if (next != HEARTBEAT) {
                    if (isSlow) {
                        pace.run();
                    }
                    onCarried(next);
                    inboxes.onReady(this);
                }
            }
        }
    }

    /** The inboxes of the connections' writers. */
    private static final class Inboxes {
        private final List<Inbox> all = new ArrayList<>();
        private final Deque<Inbox> ready = new ArrayDeque<>();
        private int limit = Integer.MAX_VALUE;

        synchronized void add(Inbox inbox) {
            all.add(inbox);
            onReady(inbox);
        }

        synchronized void onReady(Inbox inbox) {
            ready.add(inbox);
            notifyAll();
        }

        synchronized Inbox takeReady() throws InterruptedException {
            while (ready.stream().noneMatch(this::isUsed)) {
                wait();
            }
            Inbox next = ready.stream().filter(this::isUsed).findFirst().orElseThrow();
            ready.remove(next);
            return next;
        }

        private boolean isUsed(Inbox inbox) {
            return all.indexOf(inbox) < limit;
        }

        synchronized void useAtMost(int connections) {
            limit = connections;
            notifyAll();
        }

        synchronized int inUse() {
            return Math.max(1, Math.min(limit, all.size()));
        }
    }

    private final Threads threads;
    private final Threads.Work pace;
    private final Runnable onReadable;
    private final LinkBudget budget;
    private final Inboxes inboxes = new Inboxes();

    private final Map<Long, byte[]> arrived = new HashMap<>();
    private final Semaphore carried = new Semaphore(0);
    private volatile boolean isSlow;
    private long wanted;
    private long receivedBytes;
    /** The size at which the sending end closes a chunk. */
    private int chunkBytes = CHUNK;

    /**
     * @param pace runs after each chunk of a slow link, and may wait
     * @param onReadable runs when the next chunk of the input has arrived, and must not wait
     */
    StripedStream(Threads threads, LinkBudget budget, Threads.Work pace, Runnable onReadable) {
        this.budget = budget;
        this.onReadable = onReadable;
        this.pace = pace;
        this.threads = threads;
    }

    void add(Connection connection) {
        Inbox inbox = new Inbox(connection);
        threads.onEnd(connection::close);
        inbox.pump.start();
        inbox.pump.whenIdle(HEARTBEAT_MILLIS, () -> inbox.add(HEARTBEAT));
        inboxes.add(inbox);
        threads.start(() -> read(connection));
    }

    private void read(Connection connection) throws IOException, InterruptedException {
        connection.expectHeartbeats(SILENCE_MILLIS);
        for (long fullInRow = 0; ; ) {
            long began = System.nanoTime();
            Chunk chunk = new Chunk(connection.in().readLong(), connection.readBytes(CHUNK));
            boolean hasWaited = System.nanoTime() - began > WAIT_NANOS;
            put(chunk);
            fullInRow = chunk.bytes.length == CHUNK ? fullInRow + 1 : 0;
            if (hasWaited && fullInRow > 2) {
                Thread.sleep(Math.min(fullInRow, GATHER_MILLIS));
            }
        }
    }

    /** Limits the connections that the sending end uses. */
    void useAtMost(int connections) {
        inboxes.useAtMost(connections);
    }

    /** From now on, the chunks are small and paced. */
    void slowDown() {
        isSlow = true;
    }

    boolean isSlow() {
        return isSlow;
    }

    /** Waits until the stream has carried so many further bytes, in both directions together. */
    void awaitCarried(int bytes) throws InterruptedException {
        carried.acquire(bytes);
    }

    private void onCarried(Chunk chunk) {
        if (carried.availablePermits() < Integer.MAX_VALUE / 2) {
            carried.release(chunk.bytes.length);
        }
    }

    private static void write(Connection connection, Chunk chunk) throws IOException {
        for (int k = 0; k < chunk.count(); k++) {
            int length = Math.min(CHUNK, chunk.bytes.length - k * CHUNK);
            connection.out().writeLong(chunk.number + k);
            connection.out().writeInt(length);
            connection.out().write(chunk.bytes, k * CHUNK, length);
            connection.out().flush();
        }
    }

    /** Each connection's chunks are in order, so the wanted chunk never waits behind a later one. */
    private synchronized void put(Chunk chunk) throws InterruptedException {
        onCarried(chunk);
        receivedBytes += chunk.bytes.length;
        while (chunk.number - wanted >= budget.partOf(WINDOW)) {
            wait();
        }
        if (chunk.number >= wanted) {
            arrived.put(chunk.number, chunk.bytes);
        }
        if (chunk.number == wanted) {
            notifyAll();
            onReadable.run();
        }
    }

    /** Includes chunks that wait for an earlier one. On a slow link a lost packet can hold these up for a second. */
    synchronized long receivedBytes() {
        return receivedBytes;
    }

    private synchronized boolean hasNextChunk() {
        return arrived.containsKey(wanted);
    }

    private synchronized byte[] take() throws InterruptedException {
        while (!hasNextChunk()) {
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
        int most = inboxes.inUse() == 1 ? BATCH * CHUNK : CHUNK;
        chunkBytes = isSlow ? CHUNK_MIN : (int) Math.min(most, Math.max(CHUNK_MIN, bytes / inboxes.inUse() + 1));
    }

    /** The sending end of the stream. Only one thread at a time may use it. */
    OutputStream output() {
        return new OutputStream() {
            private byte[] buffer = {};
            private int length;
            private long number;

            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int count) throws IOException {
                buffer = buffer.length < chunkBytes ? Arrays.copyOf(buffer, chunkBytes) : buffer;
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
                        Chunk next = new Chunk(number, Arrays.copyOf(buffer, length));
                        inboxes.takeReady().add(next);
                        number += next.count();
                        length = 0;
                    }
                } catch (InterruptedException e) {
                    throw new InterruptedIOException();
                }
            }
        };
    }

    /** The receiving end of the stream. Only one thread at a time may use it. */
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

            @Override
            public int available() {
                return at < chunk.length || hasNextChunk() ? 1 : 0;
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
