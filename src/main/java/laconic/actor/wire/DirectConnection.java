package laconic.actor.wire;

import akka.actor.Address;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import laconic.actor.protocol.Addresses;
import laconic.network.frame.CompositeBuffer;
import laconic.network.socket.Threads;
import laconic.network.tls.TlsEngines;
import laconic.process.Timeouts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A TCP connection that sends frames to another member's {@link DirectPort}. Frames in flight are lost when it breaks, and nodes retry. */
final class DirectConnection {

    /** @param to the receiving actor's name */
    private record Outgoing(String to, CompositeBuffer frame, Consumer<Boolean> written) {}

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    private static final long RETRY_NANOS = 60_000_000_000L;
    private static final int BUFFER = 1 << 16;
    /** The most frames that may wait; the same limit as in Akka's own queue. */
    private static final int QUEUE_MAX = 1 << 14;

    private final Address member;
    private final int port;
    private final long key;
    private final LivenessDetector liveness = new LivenessDetector();
    private final BlockingQueue<Outgoing> queue = new LinkedBlockingQueue<>(QUEUE_MAX);
    private final Socket socket = new Socket();
    private final long createdAt = System.nanoTime();
    private final CompletableFuture<Void> opened = new CompletableFuture<>();
    private final CompletableFuture<String> ended = new CompletableFuture<>();
    private final AtomicBoolean fallbackLogged;
    private volatile Thread writer;

    /** @param retry whether an earlier attempt has failed, which the log has reported */
    DirectConnection(Address member, int port, long key, boolean retry) {
        this.member = member;
        this.port = port;
        this.key = key;
        fallbackLogged = new AtomicBoolean(retry);
    }

    /**
     * Connects, and reads heartbeats until the connection ends.
     *
     * @param tls null for none
     * @param self this member's address
     */
    void run(TlsEngines tls, Address self) {
        String host = member.getHost().orElseThrow();
        try (Socket plain = socket) {
            plain.connect(
                    new InetSocketAddress(host, port),
                    Timeouts.millis(Timeouts.current().connect()));
            plain.setTcpNoDelay(true);
            plain.setKeepAlive(true);
            plain.setSoTimeout(Timeouts.millis(Timeouts.current().handshake()));
            Socket secured = tls == null ? plain : tls.secure(plain, host, port);
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(secured.getOutputStream(), BUFFER));
            DirectPort.greet(out, key, self);
            if (secured.getInputStream().read() != DirectPort.HEARTBEAT) {
                throw new IOException("the member has refused it, or is of another release");
            }
            secured.setSoTimeout(0);
            writer = Threads.daemon(Thread.currentThread().getName() + "-writer", () -> write(out));
            liveness.onHeartbeat(System.nanoTime());
            fallbackLogged.set(false);
            opened.complete(null);
            LOG.info("messages to {} go over a direct connection", Addresses.hostPort(member));
            while (secured.getInputStream().read() >= 0) {
                liveness.onHeartbeat(System.nanoTime());
            }
        } catch (IOException e) {
            close(e.getMessage());
        } finally {
            close("the member has closed it");
        }
    }

    private void write(DataOutputStream out) {
        DirectStream.Writer frames = new DirectStream.Writer(out);
        try {
            while (true) {
                Outgoing next = queue.take();
                frames.write(next.to, next.frame, () -> {
                    Outgoing after = queue.peek();
                    return after == null ? null : after.frame;
                });
                next.written.accept(true);
                if (queue.isEmpty()) {
                    out.flush();
                }
            }
        } catch (IOException | InterruptedException e) {
            LOG.debug("a direct connection has ended", e);
        } finally {
            close("writing has failed");
        }
    }

    /** Whether frames can be sent now. Closes a dead connection, and logs once that traffic falls back to Akka. */
    boolean isOpen() {
        if (liveness.isDead(System.nanoTime())) {
            close("its heartbeats have stopped");
        }
        if (ended.isDone() && !fallbackLogged.getAndSet(true)) {
            LOG.info(
                    "messages to {} go through Akka, without the direct connection to port {}: {}",
                    Addresses.hostPort(member),
                    port,
                    ended.join());
        }
        return opened.isDone() && !ended.isDone();
    }

    /** Completes when the connection has opened or failed. */
    CompletableFuture<Object> settled() {
        return CompletableFuture.anyOf(opened, ended);
    }

    /** Completes with the reason when the connection has failed or closed. */
    CompletableFuture<String> ended() {
        return ended;
    }

    /** Whether this connection leads to the process with this port and key. */
    boolean leadsTo(int otherPort, long otherKey) {
        return port == otherPort && key == otherKey;
    }

    /** A broken connection is replaced at once, and one that never opened after a minute. */
    boolean needsReplacing() {
        return ended.isDone() && (opened.isDone() || System.nanoTime() - createdAt > RETRY_NANOS);
    }

    /** Queues a frame. {@code written} is told, on any thread, whether the frame was sent or lost. */
    void send(String to, CompositeBuffer frame, Consumer<Boolean> written) {
        liveness.onSend(System.nanoTime());
        if (ended.isDone() || !queue.offer(new Outgoing(to, frame, written))) {
            written.accept(false);
        }
    }

    void close(String reason) {
        ended.complete(reason);
        Threads.close(socket);
        if (writer != null) {
            writer.interrupt();
        }
        for (Outgoing unsent = queue.poll(); unsent != null; unsent = queue.poll()) {
            unsent.written.accept(false);
        }
    }
}
