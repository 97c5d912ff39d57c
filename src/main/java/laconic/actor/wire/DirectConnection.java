package laconic.actor.wire;

import akka.actor.Address;
import java.io.EOFException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import laconic.actor.protocol.Addresses;
import laconic.network.frame.CompositeBuffer;
import laconic.network.socket.Failures;
import laconic.network.socket.HostPort;
import laconic.network.socket.Lifetime;
import laconic.network.socket.TcpConnection;
import laconic.network.tls.TlsEngines;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A TCP connection that sends frames to another member's {@link DirectPort}. Frames in flight are lost when it breaks, and nodes retry. */
final class DirectConnection {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    private static final long RETRY_NANOS = 60_000_000_000L;
    private final Address member;
    private final int port;
    private final long key;
    private final LivenessDetector liveness = new LivenessDetector();
    private final Lifetime lifetime = new Lifetime("a direct connection");

    private final long createdAt = System.nanoTime();
    private final CompletableFuture<DirectSender> opened = new CompletableFuture<>();
    private final CompletableFuture<String> ended = lifetime.ended();

    private final AtomicBoolean fallbackLogged;

    /** @param retry whether an earlier attempt has failed, which the log has reported */
    DirectConnection(Address member, int port, long key, boolean retry) {
        this.member = member;
        this.port = port;
        this.key = key;
        fallbackLogged = new AtomicBoolean(retry);
    }

    /**
     * Connects in the background, and then reads heartbeats until the connection ends.
     *
     * @param tls null for none
     * @param self this member's address
     */
    void open(TlsEngines tls, Address self) {
        HostPort at = new HostPort(member.getHost().orElseThrow().replaceAll("[]\\[]", ""), port);
        at.connect(lifetime.loop())
                .thenComposeAsync(
                        tcp -> greet(tcp, tls == null ? null : tls.createClientSSLEngine(at.host(), port), self),
                        lifetime.loop())
                .exceptionally(failure -> {
                    lifetime.fail(failure);
                    return null;
                });
    }

    /** @param engine null without TLS */
    private CompletableFuture<Void> greet(TcpConnection tcp, SSLEngine engine, Address self) {
        lifetime.onEnd(tcp::close);
        tcp.limitHandshake(settled());
        tcp.closed()
                .thenAccept(cause -> close(cause instanceof EOFException ? closedByMember() : Failures.reason(cause)));
        CompletableFuture<Void> secured = engine == null ? CompletableFuture.completedFuture(null) : tcp.secure(engine);
        return secured.thenRun(() -> {
                    tcp.read(heartbeats -> onHeartbeat(heartbeats.readByte(), tcp));
                    tcp.write(out -> DirectPort.greet(out, key, self));
                })
                .exceptionally(closed -> null);
    }

    private String closedByMember() {
        return opened.isDone() ? "the member has closed it" : "the member has refused it";
    }

    private void onHeartbeat(byte heartbeat, TcpConnection tcp) throws IOException {
        if (heartbeat != DirectPort.HEARTBEAT) {
            throw new IOException("no member answers at that port");
        }
        liveness.onHeartbeat(System.nanoTime());
        if (!opened.isDone()) {
            fallbackLogged.set(false);
            opened.complete(new DirectSender(tcp, lifetime));
            LOG.info("messages to {} go over a direct connection", Addresses.hostPort(member));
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
        if (opened.isDone()) {
            opened.join().send(to, frame, written);
        } else {
            written.accept(false);
        }
    }

    void close(String reason) {
        lifetime.end(reason);
    }
}
