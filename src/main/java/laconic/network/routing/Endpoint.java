package laconic.network.routing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import laconic.compress.coding.Sha256;
import laconic.network.ClusterException;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.connection.Access;
import laconic.network.connection.Connection;
import laconic.network.connection.Connection.Welcome;
import laconic.network.connection.Dialer;
import laconic.network.connection.Hello;
import laconic.network.connection.Listener;
import laconic.network.connection.Removals;
import laconic.network.frame.CompositeBuffer;
import laconic.network.link.Link;
import laconic.network.link.LinkBudget;
import laconic.network.link.Packet;
import laconic.network.socket.EventLoops;
import laconic.network.socket.HostPort;
import laconic.network.socket.Lifetime;
import laconic.network.socket.Throttle;
import laconic.node.event.MeasuredLinks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One process's end of the network of a run with a token. Akka's members have an endpoint's name as their host, so no member needs an address.
 *
 * <p>Every endpoint has a {@link Link} to the {@link ServerEndpoint}. An endpoint that opens a port also gets links from the others. A packet takes the
 * link to its endpoint if there is one, and else the server endpoint relays it. Akka's packets always pass the server endpoint.
 */
public abstract sealed class Endpoint implements AutoCloseable permits ServerEndpoint, WorkerEndpoint {

    /** A member or client in this process. It is called on any thread, and must not wait. */
    public interface Receiver {

        void onAkka(String from, byte[] bytes);

        /** @param taken to be run when the node has the frame */
        void onFrame(String from, String actor, CompositeBuffer frame, Runnable taken);
    }

    static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");

    /** The port in the server's host:port name. It is never opened: such ports only tell the members of an endpoint apart. */
    public static final int SERVER_PORT = 1;

    private static final int PORTS_FROM = 1000;
    private static final int PORTS = 60_000;
    private static final String ENDED = "this endpoint has ended";

    private final Access access;
    private final Lifetime lifetime = new Lifetime("the endpoint");

    private final Map<String, Link> links = new ConcurrentHashMap<>();
    private final Map<String, Receiver> receivers = new ConcurrentHashMap<>();
    private final AtomicInteger ports = new AtomicInteger(new SecureRandom().nextInt(PORTS));

    private final RateReporter reporter = new RateReporter(lifetime, links.values(), this::report);

    Endpoint(Access access) {
        this.access = access;
    }

    /** The endpoint's name, which is the host name of this process's members. */
    public abstract String name();

    /** The newest rates that the server endpoint has told. */
    public abstract MeasuredLinks measuredLinks();

    /** Brings this endpoint's rates to the server endpoint. */
    abstract void report(RateReport report);

    abstract EndpointDirectory directory();

    /** Handles a packet that is about the endpoints themselves. */
    abstract void onOwnPacket(Packet packet);

    /** Completes when this endpoint has its name, and may serve the greeting. */
    abstract CompletableFuture<?> admission(Hello.Link hello);

    /** Handles a new link, whose packets are queued until the welcome has been sent. */
    abstract Welcome onLinkAccepted(Link link, Connection control, Hello.Link hello);

    /** A link that this endpoint has accepted goes on over a new control connection. */
    void onLinkResumed(Link link, Connection control, Hello.Link hello) {}

    final Token token() {
        return access.token();
    }

    final Throttle throttle() {
        return access.throttle();
    }

    final Removals removals() {
        return access.removals();
    }

    public final Lifetime lifetime() {
        return lifetime;
    }

    final Map<String, Link> links() {
        return links;
    }

    public final int linkCount() {
        return links.size();
    }

    final LinkBudget budget() {
        return new LinkBudget(links::size, () -> directory().endpoints().size());
    }

    public final String serverName() {
        return token().serverName();
    }

    /** Whether the server may move to another machine. */
    public final boolean hasElection() {
        return token().hasElection();
    }

    /** The server, as host:port. */
    public final String server() {
        return serverName() + ":" + SERVER_PORT;
    }

    /** A port number for a member's name. A restarted server endpoint has its old name, so the numbers begin at random. */
    public final int newPort() {
        return PORTS_FROM + ports.getAndIncrement() % PORTS;
    }

    /** Whether the endpoint of a member, host:port, is there. That includes an outage that its link may still survive. */
    public final boolean isConnected(String member) {
        String endpoint = member.substring(0, member.lastIndexOf(':'));
        if (endpoint.equals(name())) {
            return receivers.containsKey(member);
        }
        return links.containsKey(endpoint)
                || links.containsKey(serverName()) && directory().endpoints().containsKey(endpoint);
    }

    /**
     * As {@link #isConnected}, but this endpoint's link towards the member must also have lasted since that moment of {@link System#nanoTime}.
     * A new link may lead to a new process, and has lost packets.
     */
    public final boolean isConnectedSince(String member, long nanos) {
        String endpoint = member.substring(0, member.lastIndexOf(':'));
        if (endpoint.equals(name())) {
            return receivers.containsKey(member);
        }
        String next = name().equals(serverName()) ? endpoint : serverName();
        Link link = links.get(next);
        return link != null
                && link.lastsSince(nanos)
                && (next.equals(endpoint) || directory().endpoints().containsKey(endpoint));
    }

    /** Whether Akka's packets have reached the other endpoints since that moment, without a present outage. */
    public final boolean hasRelaySince(long nanos) {
        Link link = links.get(serverName());
        return name().equals(serverName()) || link != null && link.lastsSince(nanos) && !link.isInterrupted();
    }

    /** Whether the server endpoint has {@linkplain ServerEndpoint#announce announced} this experiment. Any member can send a request, in any name. */
    public final boolean isAnnounced(String experiment) {
        return directory().experiments().contains(hash(experiment));
    }

    static String hash(String experiment) {
        return HexFormat.of().formatHex(Sha256.of(experiment.getBytes(StandardCharsets.UTF_8)));
    }

    /** @param member as host:port; running the returned task detaches its receiver */
    public final Runnable attach(String member, Receiver receiver) {
        receivers.put(member, receiver);
        return () -> receivers.remove(member, receiver);
    }

    /** @param member as host:port */
    public final void sendAkka(String member, byte[] bytes) {
        route(new Packet(Packet.Kind.AKKA, name(), member, bytes), sent -> {});
    }

    /** Sends a frame without blocking. {@code done} is told, on any thread, whether the frame has left. */
    public final void sendFrame(String member, String actor, CompositeBuffer frame, Consumer<Boolean> done) {
        CompositeBuffer sealed = receivers.containsKey(member) ? CompositeBuffer.of(frame.toBytes()) : frame;
        route(new Packet(Packet.Kind.FRAME, name(), member + " " + actor, sealed), done);
    }

    final void route(Packet packet, Consumer<Boolean> done) {
        String[] to = packet.to().split(" ", 2);
        Receiver receiver = receivers.get(to[0]);
        Link link = packet.endpoint().equals(name()) ? null : linkFor(packet);

        if (receiver != null && packet.kind() == Packet.Kind.AKKA) {
            receiver.onAkka(packet.from(), packet.content().toBytes());
            done.accept(true);
        } else if (receiver != null && to.length == 2) {
            receiver.onFrame(packet.from(), to[1], packet.content(), () -> done.accept(true));
        } else if (link != null) {
            link.send(packet, done);
        } else {
            done.accept(false);
        }
    }

    /** Null if there is none. While a link between two worker endpoints is interrupted, the server endpoint relays their frames. */
    private Link linkFor(Packet packet) {
        Link direct = links.get(packet.endpoint());
        boolean isUsable = packet.kind() != Packet.Kind.AKKA && direct != null && !direct.isInterrupted();
        return isUsable || name().equals(serverName()) ? direct : links.get(serverName());
    }

    /** Only the server endpoint relays, and only it may name another sender. */
    final void onPacket(Link link, Packet sent, Runnable taken) {
        Packet packet = link.peer().equals(serverName()) ? sent : sent.withFrom(link.peer());
        boolean isMembers = packet.kind() == Packet.Kind.AKKA || packet.kind() == Packet.Kind.FRAME;
        if (isMembers && (name().equals(serverName()) || packet.endpoint().equals(name()))) {
            route(packet, done -> taken.run());
            return;
        }
        if (!isMembers) {
            onOwnPacket(packet);
        }
        taken.run();
    }

    final RateReporter reporter() {
        return reporter;
    }

    /** Registers a link to an endpoint, in place of any earlier link to that endpoint. */
    final void add(Link link) {
        Link earlier = links.put(link.peer(), link);
        if (earlier != null) {
            earlier.lifetime().end("the endpoint has connected again");
        }
        link.lifetime().ended().thenRun(() -> links.remove(link.peer(), link));
        if (lifetime.hasEnded()) {
            link.lifetime().end(ENDED);
        }
    }

    final Dialer dialer(String peer) {
        return access.dialer(peer);
    }

    /** Binds a port on all of this machine's addresses; 0 for any. */
    final Listener listener(int port) throws ClusterException {
        return access.listener(port, this::accept);
    }

    /** The dialling machine's address in the invitation, if it has one. */
    final Optional<String> listedAddress(Hello.Link hello) {
        return Optional.ofNullable(hello.route())
                .map(Hello.Route::place)
                .filter(place -> place >= 0 && place < token().addresses().size())
                .map(token().addresses()::get);
    }

    /** A leader's own worker comes over the loopback, by which nobody would know it. */
    private CompletableFuture<String> hostOf(Connection connection, Hello.Link hello) {
        return listedAddress(hello)
                .filter(address -> hello.name().isEmpty() && connection.isOnLoopback())
                .map(address -> HostPort.parse(address)
                        .resolve()
                        .thenApply(found -> found.get(0).getAddress().getHostAddress())
                        .exceptionally(unknown -> connection.host()))
                .orElseGet(() -> CompletableFuture.completedFuture(connection.host()));
    }

    /** See {@link Listener.Admitted}. */
    public final void accept(Connection connection, Hello greeting) throws IOException {
        if (!(greeting instanceof Hello.Link hello)) {
            throw new IOException("an endpoint does not serve " + greeting.purpose());
        }
        CompletableFuture<String> host = hostOf(connection, hello);
        connection.after(
                CompletableFuture.allOf(host, admission(hello)),
                () -> serve(connection, hello, peerOf(connection, hello, host.join())));
    }

    private String peerOf(Connection connection, Hello.Link hello, String host) throws IOException {
        if (hello.route() != null && !hello.route().peer().equals(name()) || lifetime.hasEnded()) {
            throw new IOException("the endpoint that is meant has ended");
        }
        byte[] fingerprint = connection.peerFingerprint();
        // Members take their workers in the order of their names. The address in front keeps that order in a restart.
        String label = "at-" + host.replaceAll("%.*", "").replaceAll("[.:]", "-");
        String peer = hello.name().isEmpty() ? TlsIdentity.name(label, fingerprint) : hello.name();
        if (!TlsIdentity.proves(fingerprint, peer) || peer.equals(name())) {
            throw new IOException("the certificate is not that of " + peer);
        }
        return peer;
    }

    private void serve(Connection connection, Hello.Link hello, String peer) {
        Link known = links.get(peer);
        if (hello.purpose() == Hello.Purpose.CONTROL) {
            Link link = new Link(peer, hello.link(), connection, budget(), this::onPacket);
            add(link);
            connection.welcome(onLinkAccepted(link, connection, hello));
            link.attach(connection);
        } else if (hello.purpose() == Hello.Purpose.PROBE) {
            connection.welcomeAndClose(new Welcome(peer, ""));
        } else if (known == null || known.number() != hello.link()) {
            connection.refuseUnknownLink();
        } else if (hello.purpose() == Hello.Purpose.BULK) {
            connection.welcome(new Welcome(peer, ""));
            known.addBulk(connection);
        } else {
            connection.welcome(new Welcome(peer, ""));
            known.attach(connection);
            onLinkResumed(known, connection, hello);
        }
    }

    /** Returns within a second, when the other ends know. */
    @Override
    public void close() {
        CompletableFuture<?>[] closing =
                links.values().stream().map(link -> link.close(ENDED)).toArray(CompletableFuture[]::new);
        lifetime.end(ENDED);
        if (!EventLoops.isCurrent()) {
            CompletableFuture.allOf(closing).join();
        }
    }
}
