package laconic.cluster.wire;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import laconic.cluster.tls.TlsEngines;
import laconic.frame.CompositeBuffer;
import laconic.frame.CompositeBufferWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection to one member's {@link DirectPort}, for large frames or for small messages. What is under way when it breaks is lost. */
final class DirectConnection implements FrameSender.Bulk {

    /** @param to the actor's name, by which its own member finds it */
    private record Outgoing(String to, TransportMessage message) {}

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    private static final int ANSWER_MILLIS = 5000;
    private static final long AGAIN_NANOS = 60_000_000_000L;
    private static final int BUFFER = 1 << 16;
    /** As many as Akka's own queue takes. */
    private static final int QUEUE_MAX = 1 << 14;

    private final String host;
    private final int port;
    private final long key;
    private final TlsEngines tls;
    private final DirectPort.Size size;
    private final boolean again;
    private final LivenessDetector liveness = new LivenessDetector();
    private final BlockingQueue<Outgoing> queue = new LinkedBlockingQueue<>(QUEUE_MAX);
    private final Socket socket = new Socket();
    private final long begun = System.nanoTime();
    private volatile Thread writer;
    private final CompletableFuture<Void> opened = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile long movedAt;

    /**
     * @param tls null without
     * @param again whether this is a further try, of which nobody need hear that it fails, too
     */
    DirectConnection(String host, int port, long key, DirectPort.Size size, TlsEngines tls, boolean again) {
        this.size = size;
        this.again = again;
        this.host = host;
        this.port = port;
        this.key = key;
        this.tls = tls;
    }

    static Thread thread(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Connects, and holds the connection until one of its ends closes it. */
    void keep() {
        try (Socket plain = socket) {
            plain.connect(new InetSocketAddress(host, port), ANSWER_MILLIS);
            plain.setTcpNoDelay(true);
            plain.setKeepAlive(true);
            plain.setSoTimeout(ANSWER_MILLIS);
            Socket talking = tls == null ? plain : tls.secure(plain, host, port);
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(talking.getOutputStream(), BUFFER));
            out.write(DirectPort.greeting(size, key));
            out.flush();
            if (talking.getInputStream().read() != DirectPort.WELCOME) {
                throw new IOException("it does not answer as a member");
            }
            talking.setSoTimeout(0);
            writer = thread(Thread.currentThread().getName() + "-writer", () -> write(out));
            liveness.heard(System.nanoTime());
            opened.complete(null);
            while (talking.getInputStream().read() >= 0) {
                liveness.heard(System.nanoTime());
            }
        } catch (IOException e) {
            if (size == DirectPort.Size.LARGE && !again && !opened.isDone() && !ended.isDone()) {
                LOG.warn(
                        "large messages to {} go in pieces, which takes longer: its port for them, {}, cannot be reached: {}",
                        host,
                        port,
                        e.getMessage());
            }
        } finally {
            close();
        }
    }

    private void write(DataOutputStream out) {
        CompositeBufferWriter frames = new CompositeBufferWriter(out);
        SmallMessages.Writer small = new SmallMessages.Writer(out);
        try {
            while (true) {
                Outgoing parcel = queue.take();
                if (parcel.message instanceof TransportMessage.Whole whole) {
                    out.writeUTF(parcel.to);
                    out.writeInt(whole.from());
                    out.writeLong(whole.number());
                    frames.write(whole.frame(), this::next, () -> movedAt = System.nanoTime());
                } else {
                    small.write(parcel.to, parcel.message);
                }
                if (queue.isEmpty()) {
                    out.flush();
                }
            }
        } catch (IOException | InterruptedException e) {
            LOG.debug("a connection to a member has ended", e);
        } finally {
            close();
        }
    }

    private CompositeBuffer next() {
        Outgoing next = queue.peek();
        return next != null && next.message instanceof TransportMessage.Whole whole ? whole.frame() : null;
    }

    /** Whether frames can go. */
    boolean open() {
        return opened.isDone() && !ended.isDone();
    }

    /** Done when frames can go, or never will. */
    CompletableFuture<Object> settled() {
        return CompletableFuture.anyOf(opened, ended);
    }

    /** Done when none can go any more. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /** Whether it leads to the process that has this port and key. */
    boolean leadsTo(int thatPort, long thatKey) {
        return port == thatPort && key == thatKey;
    }

    /** Whether it is closed, and time for a new try. */
    boolean isOver() {
        return closed() && System.nanoTime() - begun > AGAIN_NANOS;
    }

    /** Returns false if the link is not open, is full or has fallen silent; then the message does not go. */
    boolean send(String to, TransportMessage message) {
        if (!open()) {
            return false;
        }
        movedAt = System.nanoTime();
        if (size == DirectPort.Size.SMALL && !liveness.admits(movedAt)) {
            close();
            return false;
        }
        return queue.offer(new Outgoing(to, message));
    }

    @Override
    public boolean closed() {
        return ended.isDone();
    }

    @Override
    public long movedAt() {
        return movedAt;
    }

    @Override
    public void close() {
        ended.complete(null);
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("a connection did not close", e);
        }
        if (writer != null) {
            writer.interrupt();
        }
    }
}
