package laconic.network.connection;

import java.io.IOException;
import java.util.function.IntSupplier;
import javax.net.ssl.SSLContext;
import laconic.network.auth.Token;
import laconic.network.connection.Hello.Purpose;
import laconic.network.socket.HostPort;
import laconic.network.socket.ProxySettings;

/**
 * Opens connections to one other end.
 *
 * @param place of this machine in a {@link laconic.network.auth.SharedInvitation}
 */
public record Dialer(String peer, SSLContext context, Token token, ProxySettings proxies, IntSupplier place) {

    /** Returns if the endpoint answers at this address. */
    public void probe(String address, String name) throws IOException {
        try (Connection connection = dial(address)) {
            connection.greet(hello(name, Purpose.PROBE, 0, 0));
        }
    }

    /** Opens a single connection, which must then be greeted. */
    public Connection dial(String address) throws IOException {
        HostPort at = parse(address);
        return Connection.dial(at, proxies.proxyFor(at), context);
    }

    /** The parameters are those of {@link Hello.Link}. */
    public Hello.Link hello(String name, Purpose purpose, long link, int port) {
        return new Hello.Link(token.secret(), purpose, name, link, port, route());
    }

    public Hello.Call call(Purpose purpose) {
        return new Hello.Call(token.secret(), purpose, route());
    }

    private Hello.Route route() {
        return token.hasElection() ? new Hello.Route(peer, place.getAsInt()) : null;
    }

    public static HostPort parse(String address) throws IOException {
        HostPort parsed = HostPort.parse(address);
        if (parsed == null) {
            throw new IOException(address + " is no address of this machine's network");
        }
        return parsed;
    }
}
