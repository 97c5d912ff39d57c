package laconic.network.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import laconic.network.tls.LoggingTrust;

/**
 * An open TCP port. Anyone may connect, so a connection has a short time until it must be trusted. If too many connections wait, the oldest one
 * of the address with the most is closed. So silent connections cannot keep a member out.
 */
public final class Port implements AutoCloseable {

    public static final int UNVERIFIED_MAX = 256;

    /** A TLS handshake and a greeting need less. */
    private static final int UNVERIFIED_BYTES_MAX = 1 << 16;

    private final Channel channel;
    private final int number;

    /** The connections that are not trusted yet, the oldest first. A future completes when its connection leaves this map. */
    private final Map<TcpConnection, CompletableFuture<Void>> unverified = new LinkedHashMap<>();

    /**
     * Binds the port. Connections are accepted from {@link #start} on.
     *
     * @param accepted is called on the new connection's event loop
     */
    public Port(InetSocketAddress at, Consumer<TcpConnection> accepted) throws IOException {
        ChannelFuture bound = EventLoops.server()
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, UNVERIFIED_MAX)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel child) {
                        take(new TcpConnection(child), accepted);
                    }
                })
                .bind(at)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(Failures.reason(bound.cause()), bound.cause());
        }
        channel = bound.channel();
        number = ((InetSocketAddress) channel.localAddress()).getPort();
    }

    public int number() {
        return number;
    }

    public void start() {
        channel.config().setAutoRead(true);
    }

    private void take(TcpConnection connection, Consumer<TcpConnection> accepted) {
        CompletableFuture<Void> released = add(connection);
        connection.limitHandshake(released);
        connection.limitReading(UNVERIFIED_BYTES_MAX);
        released.thenRun(() -> connection.limitReading(Long.MAX_VALUE));
        connection.closed().thenRun(() -> drop(connection));
        try {
            accepted.accept(connection);
        } catch (RuntimeException | OutOfMemoryError e) {
            connection.fail(e);
        }
    }

    private synchronized CompletableFuture<Void> add(TcpConnection connection) {
        if (unverified.size() == UNVERIFIED_MAX) {
            Map<String, Long> counts = unverified.keySet().stream()
                    .collect(Collectors.groupingBy(TcpConnection::host, Collectors.counting()));
            drop(unverified.keySet().stream()
                    .max(Comparator.comparing(each -> counts.get(each.host())))
                    .orElseThrow());
        }
        return unverified.computeIfAbsent(connection, absent -> new CompletableFuture<>());
    }

    private void drop(TcpConnection connection) {
        if (release(connection)) {
            LoggingTrust.REFUSED.increment();
            connection.close();
        }
    }

    /** The port no longer limits or counts the connection. Returns false if the port has closed that connection. */
    public synchronized boolean release(TcpConnection connection) {
        CompletableFuture<Void> waiting = unverified.remove(connection);
        return waiting != null && waiting.complete(null);
    }

    /** Completes when the port has closed, for whatever reason. */
    public CompletableFuture<Void> closed() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        channel.closeFuture().addListener(done -> closed.complete(null));
        return closed;
    }

    /** Connections that were released stay open. */
    @Override
    public void close() {
        ChannelFuture closing = channel.close();
        if (!EventLoops.isCurrent()) {
            closing.awaitUninterruptibly();
        }
        List<TcpConnection> waiting;
        synchronized (this) {
            waiting = List.copyOf(unverified.keySet());
        }
        waiting.stream().filter(this::release).forEach(TcpConnection::close);
    }
}
