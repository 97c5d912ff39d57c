package laconic.network.link;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.function.Consumer;
import laconic.network.connection.Connection;
import laconic.network.connection.Connection.Welcome;
import laconic.network.connection.Dialer;
import laconic.network.connection.Hello.Purpose;
import laconic.network.socket.HostPort;
import laconic.network.socket.Proxy;

/** Opens links to one other endpoint. */
public record LinkDialer(Dialer dialer) {

    /** A link has one bulk connection for each 3 ms of its round trip: TCP's rate under loss falls as the round trip grows. */
    private static final long NANOS_PER_CONNECTION = 3_000_000;

    /** A handshake takes about 6 kB. A link must carry so many bytes for each further one, so that handshakes never fill a slow link. */
    private static final int BYTES_PER_CONNECTION = 12_000;

    /** A slow link carries less before its measurement shows that it is slow. */
    private static final int BYTES_BEFORE_SECOND = 60_000;

    /**
     * Opens the control connection. The bulk connections follow in the background.
     *
     * @param address as host:port; a name is resolved each time
     * @param name of this endpoint; empty if it has none yet
     * @param port on which this endpoint listens; 0 for none
     * @param welcomed gets the answer before any packet arrives
     */
    public Link open(
            String address,
            String name,
            int port,
            LinkBudget budget,
            Link.Receiver receiver,
            Consumer<Welcome> welcomed)
            throws IOException {
        HostPort given = Dialer.parse(address);
        Proxy proxy = dialer.proxies().proxyFor(given);
        long number = new SecureRandom().nextLong();
        Connection control = Connection.dial(given, proxy, dialer.context());
        // Of a name's addresses, the bulk connections take the one that has answered.
        HostPort at = proxy == null ? new HostPort(control.host(), given.port()) : given;
        Welcome welcome = control.greet(dialer.hello(name, Purpose.CONTROL, number, port));
        welcomed.accept(welcome);
        Link link = new Link(dialer.peer(), number, control, budget, receiver);
        link.threads().startOrEnd(() -> addBulks(link, at, proxy, welcome.name()));
        return link;
    }

    /** A link needs only its first bulk connection, so the others may fail, as behind a router that limits connections. */
    private void addBulks(Link link, HostPort at, Proxy proxy, String name) throws IOException, InterruptedException {
        long count = Math.min(Link.BULK_CONNECTIONS_MAX, 1 + addBulk(link, at, proxy, name) / NANOS_PER_CONNECTION);
        for (int k = 1; k < count && !link.filler().isLocal(); k++) {
            link.bulk().awaitCarried(k == 1 ? BYTES_BEFORE_SECOND : BYTES_PER_CONNECTION);
            if (link.bulk().isSlow() || k >= link.budget().bulkConnections()) {
                return;
            }
            link.threads().start(() -> {
                try {
                    addBulk(link, at, proxy, name);
                } catch (IOException e) {
                    // The link goes on with fewer connections.
                }
            });
        }
    }

    /** Returns the nanoseconds of its greeting, which is one round trip. The control connection's greeting also waits for the endpoint's work. */
    private long addBulk(Link link, HostPort at, Proxy proxy, String name) throws IOException {
        Connection connection = Connection.dial(at, proxy, dialer.context());
        long began = System.nanoTime();
        connection.greet(dialer.hello(name, Purpose.BULK, link.number(), 0));
        long nanos = System.nanoTime() - began;
        link.addBulk(connection);
        return nanos;
    }
}
