package laconic.network.election;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import laconic.network.ClusterException;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.call.KeeperCall;
import laconic.network.call.RunCall;
import laconic.network.connection.Access;
import laconic.network.connection.Connection;
import laconic.network.connection.Hello;
import laconic.network.connection.Listener;
import laconic.network.connection.Removals;
import laconic.network.routing.Endpoint;
import laconic.network.routing.ServerEndpoint;
import laconic.network.routing.WorkerEndpoint;
import laconic.network.socket.HostPort;
import laconic.network.socket.Lifetime;
import laconic.network.socket.ProxySettings;
import laconic.network.socket.Throttle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One process's network in a run with a token or an invitation. Its {@link WorkerEndpoint} lasts as long as the process, and follows the
 * leader. While the machine leads, it also has the {@link ServerEndpoint}. That endpoint has the same name on every machine, so to the workers
 * a takeover looks like a restart of the server. One port serves both endpoints and the election.
 *
 * <p>The token of {@code --invite} has one address, whose machine leads for good. That machine has only the server's endpoint.
 */
public final class ElectionNetwork implements AutoCloseable {

    /** A machine that has just started gets this time to learn its place, which it tells the server endpoint. */
    private static final long PLACE_NANOS = 2_000_000_000L;

    private static final String CLOSED = "this machine has ended";
    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");

    private final Access access;
    private final ElectionLinks links;
    private final ElectionLinks.Receiver receiver;
    private final Optional<Listener> listener;
    private final Optional<TlsIdentity> key;

    /** Empty on the machine of {@code --invite}. */
    private final Optional<WorkerEndpoint> workers;

    private final Lifetime lifetime = new Lifetime("the election's network");
    private final long started = System.nanoTime();
    /** 0 for none. */
    private final int port;

    private final int announcedPort;
    private volatile Optional<ServerEndpoint> serving = Optional.empty();
    private volatile Optional<RunCall.Service> service = Optional.empty();
    private volatile Optional<KeeperCall> files = Optional.empty();
    private String followed = "";

    /**
     * Binds the port. The receiver is called from {@link #start} on.
     *
     * @param key the run's; empty on a machine with only the token
     * @param listen as {@code --listen} gives it; null if the invitation decides
     * @param id this machine's name in the election
     */
    public ElectionNetwork(
            Token token,
            Optional<TlsIdentity> key,
            Integer listen,
            String id,
            ElectionLinks.Receiver receiver,
            Consumer<String> notices)
            throws ClusterException {
        this.receiver = receiver;
        this.key = key;
        boolean isFirst = key.isPresent() && !token.hasElection();
        AtomicInteger place = new AtomicInteger(isFirst ? 0 : Token.NO_PLACE);
        access = new Access(
                isFirst ? key.get() : TlsIdentity.create(),
                token,
                new ProxySettings(System.getenv()),
                new Throttle(),
                new Removals(),
                place::get);
        links = new ElectionLinks(access, lifetime, place, id, receiver, notices);
        workers = isFirst ? Optional.empty() : Optional.of(new WorkerEndpoint(access, notices));
        Access shown = key.map(access::as).orElse(access);
        listener = listen != null
                ? Optional.of(shown.listener(listen, key.isPresent() ? this::accept : workers()::accept))
                : key.flatMap(each -> onListedPort(shown, notices));
        port = listener.map(Listener::port).orElse(0);
        announcedPort = listen == null ? 0 : port;
    }

    public void start() {
        lifetime.ended().thenAccept(reason -> {
            if (!reason.equals(CLOSED)) {
                receiver.onFailure("this machine can no longer reach the election: " + reason);
            }
        });
        workers.ifPresent(each -> each.exclusion().thenAccept(receiver::onExcluded));
        listener.ifPresent(each -> each.start(lifetime));
        if (access.token().hasElection() || workers.isEmpty()) {
            links.start();
        } else { // The workers' endpoint knows its server, and tells the user what stands in the way.
            workers().follow(access.token().address(), announcedPort);
            workers().whenAdmitted(links::start);
        }
    }

    /**
     * Binds the port of an address that this machine owns. Behind a router, or before its name is known, a machine owns none. It then
     * binds the port that all addresses share, and learns its place if somebody dials it.
     */
    private Optional<Listener> onListedPort(Access shown, Consumer<String> notices) {
        List<HostPort> listed =
                access.token().addresses().stream().map(HostPort::parse).toList();
        List<Integer> ports = listed.stream().map(HostPort::port).distinct().toList();
        if (ports.size() > 1) {
            ports = listed.stream()
                    .filter(HostPort::isOfThisMachine)
                    .map(HostPort::port)
                    .toList();
        }
        for (int each : ports) {
            try {
                return Optional.of(shown.listener(each, this::accept));
            } catch (ClusterException e) {
                LOG.debug("a listed port is taken", e);
            }
        }
        if (!ports.isEmpty()) {
            notices.accept("this machine cannot lead, because it can open none of the ports " + ports);
        }
        return Optional.empty();
    }

    private void accept(Connection connection, Hello hello) throws IOException {
        switch (hello.purpose()) {
            case ELECTION -> links.accept(connection, (Hello.Election) hello);
            case IDENTIFY -> links.identify(connection);
            case MIRROR, STOP, REMOVE, OUTPUT, LOG, STATUS, PAGE, CODE, REFUSAL, MODEL ->
                RunCall.of(hello.purpose()).serve(connection, access.token(), started(service));
            case FILES -> KeeperCall.serve(connection, access.token(), started(files));
            case KEEPER -> throw new IOException("this machine is no keeper");
            case CONTROL, BULK, PROBE, RESUME -> endpointFor((Hello.Link) hello).accept(connection, hello);
        }
    }

    private Endpoint endpointFor(Hello.Link hello) throws IOException {
        return workers.isEmpty() || hello.route().peer().equals(access.token().serverName()) ? serving() : workers();
    }

    private static <T> T started(Optional<T> part) throws IOException {
        return part.orElseThrow(() -> new IOException("this machine is starting"));
    }

    private ServerEndpoint serving() throws IOException {
        return serving.filter(each -> !each.lifetime().hasEnded())
                .orElseThrow(() -> new IOException("this machine does not lead"));
    }

    /** @param answer for the requests of {@link KeeperCall#makeToMachine} */
    public void serveFiles(KeeperCall answer) {
        files = Optional.of(answer);
    }

    public void serveCalls(RunCall.Service answer) {
        service = Optional.of(answer);
    }

    /** Ends the connections of the tokens for these names, and refuses them from now on. */
    public void remove(Collection<String> names) {
        if (access.removals().add(names)) {
            serving.ifPresent(ServerEndpoint::onRemoval);
        }
    }

    public List<String> removed() {
        return access.removals().names();
    }

    int port() {
        return port;
    }

    public ElectionLinks links() {
        return links;
    }

    public WorkerEndpoint workers() {
        return workers.orElseThrow();
    }

    /**
     * Connects the workers' endpoint to this term's leader, and to no earlier one. One thread calls it again and again.
     *
     * @param own this machine's place, or {@link Token#NO_PLACE}
     * @param leader the leader's place, or {@link Token#NO_PLACE}
     */
    public void follow(long term, int own, int leader) {
        if (!access.token().hasElection()) {
            return;
        }
        boolean awaitsPlace = port != 0 && own == Token.NO_PLACE && System.nanoTime() - started < PLACE_NANOS;
        Optional<String> address = addressOf(leader, own);
        String next = term + " at " + address.orElse("");
        if (awaitsPlace || next.equals(followed)) {
            return;
        }
        followed = next;
        address.ifPresentOrElse(each -> workers().follow(each, announcedPort), workers()::leaveServer);
    }

    private Optional<String> addressOf(int place, int own) {
        if (place == Token.NO_PLACE) {
            return Optional.empty();
        }
        return Optional.of(
                place == own
                        ? new HostPort(InetAddress.getLoopbackAddress().getHostAddress(), port).toString()
                        : access.token().addresses().get(place));
    }

    /** For the leader. */
    public ServerEndpoint openServer(String terms) {
        ServerEndpoint endpoint = new ServerEndpoint(access.as(key.orElseThrow()), port, terms, this::isOwn);
        serving = Optional.of(endpoint);
        return endpoint;
    }

    /** Whether an endpoint is of this machine. */
    public boolean isOwn(String endpoint) {
        return TlsIdentity.proves(access.identity().fingerprint(), endpoint);
    }

    /** The other machines that have dialled this one and are alive. */
    public Set<String> liveMachines() {
        return links.visitors().stream().map(ElectionLinks.Visitor::id).collect(Collectors.toSet());
    }

    /** Whether each of these other machines has reached the server endpoint, or is no longer alive. */
    public boolean haveReached(ServerEndpoint server, Set<String> machines) {
        Set<String> endpoints = server.endpoints();
        return links.visitors().stream()
                .filter(each -> machines.contains(each.id()))
                .allMatch(each -> endpoints.stream().anyMatch(name -> TlsIdentity.proves(each.fingerprint(), name)));
    }

    @Override
    public void close() {
        lifetime.end(CLOSED);
        workers.ifPresent(WorkerEndpoint::close);
    }
}
