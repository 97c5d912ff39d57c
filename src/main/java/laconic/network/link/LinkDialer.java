package laconic.network.link;

import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import laconic.network.connection.Connection;
import laconic.network.connection.Connection.Welcome;
import laconic.network.connection.Dialer;
import laconic.network.connection.Hello;
import laconic.network.connection.Hello.Purpose;
import laconic.network.socket.Failures;
import laconic.network.socket.Proxy;
import laconic.network.socket.Way;

/** The dialling end of one link. It opens the link's connections, and opens them again after an outage. */
public final class LinkDialer {

    /**
     * What this end says and needs.
     *
     * @param address of the other end, as host:port. It is asked and resolved for each control connection
     * @param name of this endpoint; empty if it has none yet
     * @param port on which this endpoint listens; 0 for none
     */
    public record Request(Dialer dialer, Supplier<String> address, String name, int port) {}

    /** A link has one bulk connection for each 3 ms of its round trip: TCP's rate under loss falls as the round trip grows. */
    private static final long NANOS_PER_CONNECTION = 3_000_000;

    /** A handshake takes about 6 kB. A link must carry so many bytes for each further one, so that handshakes never fill a slow link. */
    private static final int BYTES_PER_CONNECTION = 12_000;

    /** A slow link carries less before its measurement shows that it is slow. */
    private static final int BYTES_BEFORE_SECOND = 60_000;

    /** An attempt that began during an outage may hang long after it. So a further attempt begins after so many ticks. */
    private static final int OVERLAP_TICKS = 3;

    private final Request request;
    private final Dialer dialer;
    private final Link link;
    private final String name;

    /** The bulk connections that belong to the present control connection. */
    private Bulks bulks;

    private int attempts;
    private int ticksSinceAttempt;

    private LinkDialer(Request request, Link link, String name) {
        this.request = request;
        this.link = link;
        this.name = name;
        dialer = request.dialer;
        link.watch(this::onInterruptedTick, bytes -> bulks.onCarried(bytes));
    }

    /**
     * Opens a link. The bulk connections follow in the background.
     *
     * @param opened gets the link on its event loop, before any packet arrives
     */
    public static CompletableFuture<Link> open(
            Request request, LinkBudget budget, Link.Receiver receiver, BiConsumer<Link, Welcome> opened) {
        Dialer dialer = request.dialer;
        long number = new SecureRandom().nextLong();
        String address = request.address.get();
        Hello hello = dialer.hello(request.name, Purpose.CONTROL, number, request.port);
        return dialer.open(address, () -> hello, (control, welcome) -> {
            Link link = new Link(dialer.peer(), number, control, budget, receiver);
            new LinkDialer(request, link, welcome.name()).attach(control, address);
            opened.accept(link, welcome);
            return link;
        });
    }

    private Link attach(Connection control, String address) {
        link.attach(control);
        link.lifetime().execute(() -> {
            bulks = new Bulks(control, dialer.wayTo(address).answeredAt(control.host()));
            bulks.openFirst();
        });
        return link;
    }

    /** Silent connections stay open meanwhile. If the other end is heard again before the new connection greets, that connection is dropped. */
    private void onInterruptedTick() {
        if (attempts > 0 && ++ticksSinceAttempt < OVERLAP_TICKS) {
            return;
        }
        attempts++;
        ticksSinceAttempt = 0;
        String address = request.address.get();
        Hello hello = dialer.hello(name, Purpose.RESUME, link.number(), request.port);
        dialer.open(
                        address,
                        () -> link.isInterrupted() && !link.lifetime().hasEnded() ? hello : null,
                        (control, welcome) -> attach(control, address))
                .whenComplete((resumed, failure) -> link.lifetime().execute(() -> onAttemptEnded(failure)));
    }

    /** @param failure null for none */
    private void onAttemptEnded(Throwable failure) {
        attempts--;
        Throwable cause = Failures.cause(failure);
        if (cause instanceof Connection.UnknownLink
                || cause instanceof Connection.Refused
                || cause instanceof Proxy.Denied) {
            link.lifetime().end(cause.getMessage());
        } else if (cause != null) {
            Failures.log("the link to " + link.peer() + " has not resumed", cause);
        }
    }

    /** A link needs only its first bulk connection, so the others may fail, as behind a router that limits connections. */
    private final class Bulks {
        private final Connection control;
        private final Way way;
        private long wanted;
        private int begun = 1;
        private long credit = BYTES_PER_CONNECTION - BYTES_BEFORE_SECOND;

        Bulks(Connection control, Way way) {
            this.control = control;
            this.way = way;
        }

        void openFirst() {
            open().whenComplete((roundTrip, failure) -> link.lifetime().execute(() -> {
                if (failure != null) {
                    control.tcp().fail(failure);
                } else {
                    wanted = Math.min(Link.BULK_CONNECTIONS_MAX, 1 + roundTrip / NANOS_PER_CONNECTION);
                }
            }));
        }

        void onCarried(int bytes) {
            credit += bytes;
            while (credit >= BYTES_PER_CONNECTION && begun < wanted && link.wantsMoreThan(begun)) {
                credit -= BYTES_PER_CONNECTION;
                begun++;
                open();
            }
        }

        /** The result is the nanoseconds of the greeting, which is one round trip. The control connection's greeting also waits for the endpoint's work. */
        private CompletableFuture<Long> open() {
            AtomicLong began = new AtomicLong();
            Supplier<Hello> hello = () -> {
                began.set(System.nanoTime());
                return control.tcp().closed().isDone() ? null : dialer.hello(name, Purpose.BULK, link.number(), 0);
            };
            return dialer.open(way, hello, (connection, welcome) -> {
                link.addBulk(connection);
                return System.nanoTime() - began.get();
            });
        }
    }
}
