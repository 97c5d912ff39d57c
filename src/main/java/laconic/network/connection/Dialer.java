package laconic.network.connection;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import laconic.network.auth.Pass;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.socket.EventLoops;
import laconic.network.socket.Failures;
import laconic.network.socket.HostPort;
import laconic.network.socket.Proxy;
import laconic.network.socket.TcpConnection;
import laconic.network.socket.Way;

/** Opens connections to one other end. */
public record Dialer(String peer, SSLContext context, Access access) {

    /** Takes over a connection on its event loop, before the first bytes behind the welcome. An exception closes the connection. */
    @FunctionalInterface
    public interface Welcomed<T> {
        T take(Connection connection, Connection.Welcome welcome);
    }

    /** Completes if the endpoint answers at this address. */
    public CompletableFuture<Connection.Welcome> probe(String address, String name) {
        return ask(address, hello(name, Hello.Purpose.PROBE, 0, 0));
    }

    /** For a connection that ends with its welcome. */
    public CompletableFuture<Connection.Welcome> ask(String address, Hello hello) {
        return open(address, () -> hello, (connection, welcome) -> {
            connection.close();
            return welcome;
        });
    }

    /**
     * Opens a connection, and greets. Nothing is sent before the other end has shown the certificate that {@code context} expects.
     *
     * @param address as host:port; a name is resolved each time
     * @param hello is asked after the TLS handshake. It gives null if the connection is no longer needed
     */
    public <T> CompletableFuture<T> open(String address, Supplier<Hello> hello, Welcomed<T> welcomed) {
        try {
            return open(wayTo(address), hello, welcomed);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    public <T> CompletableFuture<T> open(Way way, Supplier<Hello> hello, Welcomed<T> welcomed) {
        if (access.throttle().isCut()) {
            return CompletableFuture.failedFuture(new IOException("an injected fault has cut the network"));
        }
        EventLoop loop = EventLoops.next();
        return way.connect(loop)
                .thenComposeAsync(tcp -> greet(tcp, secure(tcp, way.named(), way.proxy()), hello, welcomed), loop);
    }

    /** TLS sends the host's name along, by which a gateway may admit the connection. */
    private CompletableFuture<Void> secure(TcpConnection tcp, HostPort at, Proxy proxy) {
        access.throttle().add(tcp);
        return tcp.secure(Connection.configured(context.createSSLEngine(at.host(), at.port()), true))
                .exceptionallyCompose(e -> CompletableFuture.failedFuture(
                        Failures.cause(e).getCause() instanceof TlsIdentity.Unexpected ? otherCertificate(proxy) : e));
    }

    private static Connection.Refused otherCertificate(Proxy proxy) {
        return new Connection.Refused(
                "has another certificate than the token names: the token's run has ended, or this is another machine"
                        + (proxy == null ? "" : ", or " + proxy + " inspects TLS"));
    }

    private static <T> CompletableFuture<T> greet(
            TcpConnection tcp, CompletableFuture<Void> secured, Supplier<Hello> hello, Welcomed<T> welcomed) {
        Connection connection = new Connection(tcp);
        CompletableFuture<T> taken = secured.thenCompose(ready -> Optional.ofNullable(hello.get())
                        .map(connection::greet)
                        .orElseGet(() -> CompletableFuture.failedFuture(new IOException("it is no longer needed"))))
                .thenApply(welcome -> welcomed.take(connection, welcome));
        tcp.limitHandshake(taken);
        return taken.whenComplete((result, failure) -> {
            if (failure != null) {
                tcp.close();
            }
        });
    }

    /** The parameters are those of {@link Hello.Link}. Only the server endpoint sees the token. */
    public Hello.Link hello(String name, Hello.Purpose purpose, long link, int port) {
        Token token = access.token();
        Pass pass = peer.equals(token.serverName()) ? token.pass() : token.peerPass();
        return new Hello.Link(pass, purpose, name, link, port, route());
    }

    public Hello.Call call(Hello.Purpose purpose) {
        return new Hello.Call(access.token().pass(), purpose, route());
    }

    private Hello.Route route() {
        return access.token().hasElection()
                ? new Hello.Route(peer, access.place().getAsInt())
                : null;
    }

    public Way wayTo(String address) throws IOException {
        HostPort parsed = HostPort.parse(address);
        if (parsed == null) {
            throw new IOException(address + " is no address of this machine's network");
        }
        return Way.to(parsed, access.proxies());
    }
}
