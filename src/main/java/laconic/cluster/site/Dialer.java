package laconic.cluster.site;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import laconic.cluster.site.Connection.Hello;
import laconic.cluster.site.Connection.Purpose;
import laconic.cluster.site.Connection.Welcome;
import laconic.cluster.tls.PortProbe;

/** Opens links to one other site. */
final class Dialer {

    /** A link has one bulk connection for each 3 ms of its round trip: TCP's rate under loss falls as the round trip grows. */
    private static final long NANOS_PER_CONNECTION = 3_000_000;

    private final String peer;
    private final SSLContext context;
    private final Token token;

    Dialer(String peer, SSLContext context, Token token) {
        this.peer = peer;
        this.context = context;
        this.token = token;
    }

    /**
     * Opens the control connection. The bulk connections follow in the background.
     *
     * @param address as host:port; a name is resolved each time
     * @param name of this site; empty if it has none yet
     * @param port on which this site listens; 0 for none
     * @param welcomed gets the answer before any packet arrives
     */
    Link open(String address, String name, int port, Link.Receiver receiver, Consumer<Welcome> welcomed)
            throws IOException {
        InetSocketAddress at = PortProbe.at(address);
        long number = new SecureRandom().nextLong();
        Connection control = Connection.dial(at, context);
        long began = System.nanoTime();
        Welcome welcome = control.greet(new Hello(token.secret(), name, Purpose.CONTROL, number, port));
        long count = Math.min(Link.BULK_CONNECTIONS_MAX, 1 + (System.nanoTime() - began) / NANOS_PER_CONNECTION);
        welcomed.accept(welcome);
        Link link = new Link(peer, number, control, receiver);
        for (int k = 0; k < count; k++) {
            boolean isNeeded = k == 0;
            link.threads().start(() -> addBulk(link, at, welcome.name(), isNeeded));
        }
        return link;
    }

    /** Opens a bulk connection. A link needs only one, so the others may fail, as behind a router that limits connections. */
    private void addBulk(Link link, InetSocketAddress at, String name, boolean isNeeded) throws IOException {
        try {
            Connection connection = Connection.dial(at, context);
            connection.greet(new Hello(token.secret(), name, Purpose.BULK, link.number(), 0));
            link.addBulk(connection);
        } catch (IOException e) {
            if (isNeeded) {
                throw e;
            }
        }
    }

    /** Whether the site answers at this address. */
    boolean probe(String address, String name) {
        try (Connection connection = Connection.dial(PortProbe.at(address), context)) {
            connection.greet(new Hello(token.secret(), name, Purpose.PROBE, 0, 0));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
