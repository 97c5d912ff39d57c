package laconic.network.connection;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import laconic.network.socket.Lifetime;
import laconic.network.socket.Port;
import laconic.network.socket.TcpConnection;
import laconic.network.tls.LoggingTrust;

/** A machine's open {@link Port}, which admits the connections that show the secret. The failure of a connection closes only that connection. */
public final class Listener {

    /** Takes over a connection that has shown the secret, on that connection's event loop. An exception closes the connection. */
    @FunctionalInterface
    public interface Admitted {
        void accept(Connection connection, Hello hello) throws IOException;
    }

    /** A wrong secret is answered after this time. */
    private static final long REFUSAL_MILLIS = 1000;

    private final Port port;
    private final SSLContext context;
    private final Access access;
    private final Admitted admitted;

    /** Binds the port. Connections are accepted from {@link #start} on. */
    Listener(InetSocketAddress at, Access access, Admitted admitted) throws IOException {
        this.access = access;
        this.admitted = admitted;
        context = access.identity().context(fingerprint -> false);
        port = new Port(at, this::verify);
    }

    public int port() {
        return port.number();
    }

    /** The port and the lifetime end together. */
    public void start(Lifetime lifetime) {
        port.start();
        port.closed().thenRun(() -> lifetime.end("the port has closed"));
        lifetime.onEnd(port::close);
    }

    private void verify(TcpConnection tcp) {
        Connection connection = new Connection(tcp);
        access.throttle().add(tcp);
        tcp.secure(Connection.configured(context.createSSLEngine(), false));
        connection.readHello().thenAccept(hello -> connection.run(() -> onHello(connection, hello)));
    }

    /** Scanners reach every open port, so only a wrong secret is logged. */
    private void onHello(Connection connection, Optional<Hello> greeting) throws IOException {
        if (greeting.isEmpty()) {
            connection.refuseRelease();
            return;
        }
        Hello hello = greeting.get();
        if (!access.admits(hello)) {
            LoggingTrust.refused("from " + connection.host(), "its token is not this run's");
            connection.tcp().loop().schedule(() -> refuseSecret(connection), REFUSAL_MILLIS, TimeUnit.MILLISECONDS);
        } else if (port.release(connection.tcp())) {
            Optional<String> name = hello.pass().provenName();
            if (name.isEmpty() || access.removals().admit(name.get(), connection.tcp())) {
                admitted.accept(connection, hello);
            } else {
                connection.refuseRemoved();
            }
        }
    }

    private void refuseSecret(Connection connection) {
        if (port.release(connection.tcp())) {
            connection.refuseSecret();
        }
    }
}
