package laconic.network.link;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import laconic.job.election.Participant;
import laconic.job.election.Role;
import laconic.job.election.Standing;
import laconic.network.ClusterException;

/**
 * One process's network in a run with an election. Its {@link WorkerEndpoint} lasts as long as the process, and follows the leader. While the
 * machine leads, it also has the {@link ServerEndpoint}. That endpoint has the same name on every machine, so to the workers a takeover
 * looks like a restart of the server. One port serves both endpoints and the election.
 */
public final class ElectionNetwork implements AutoCloseable {

    private record Serving(ServerEndpoint endpoint, OwnerCall.Service service) {}

    /** A machine that has just started gets this time to learn its place, which it tells the server endpoint. */
    private static final long PLACE_NANOS = 2_000_000_000L;

    private final Access access;
    private final ElectionHost election;
    private final WorkerEndpoint workers;
    private final Threads threads = new Threads("election");
    private final long started = System.nanoTime();
    /** 0 for none. */
    private final int port;

    private final int announcedPort;
    private volatile Optional<Serving> serving = Optional.empty();
    private volatile Optional<KeeperCall> files = Optional.empty();
    private String followed = "";

    /**
     * @param invitation empty on a machine with only the token
     * @param listen as {@code --listen} gives it; null if the invitation decides
     */
    public ElectionNetwork(
            Token token,
            Optional<SharedInvitation> invitation,
            Integer listen,
            ElectionHost.Machine machine,
            Consumer<String> notices)
            throws ClusterException {
        access = new Access(Identity.create(), token, new ProxySettings(System.getenv()), new Outage(), () -> election()
                .standing()
                .self()
                .place());
        election = new ElectionHost(access, machine, notices);
        workers = new WorkerEndpoint(access, notices);
        Access shown = invitation.map(each -> access.as(each.identity())).orElse(access);
        Optional<Listener> listener = listen != null
                ? Optional.of(shown.listener(listen, invitation.isPresent() ? this::accept : workers::accept))
                : invitation.flatMap(each -> onListedPort(shown, notices));
        port = listener.map(Listener::port).orElse(0);
        announcedPort = listen == null ? 0 : port;
        listener.ifPresent(each -> each.start(threads));
        election.start(threads);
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
                Endpoint.LOG.debug("a listed port is taken", e);
            }
        }
        if (!ports.isEmpty()) {
            notices.accept("this machine cannot lead, because it can open none of the ports " + ports);
        }
        return Optional.empty();
    }

    private void accept(Connection connection, Connection.Hello hello) throws IOException, InterruptedException {
        switch (hello.purpose()) {
            case ELECTION -> election.links().accept(connection, hello);
            case MIRROR -> OwnerCall.MIRROR.serve(connection, access.token(), serving().service);
            case STOP -> OwnerCall.STOP.serve(connection, access.token(), serving().service);
            case FILES ->
                KeeperCall.serve(
                        connection,
                        access.token(),
                        files.orElseThrow(() -> new IOException("this machine is starting")));
            case KEEPER -> throw new IOException("this machine is no keeper");
            default ->
                (hello.route().peer().equals(workers.serverName()) ? serving().endpoint : workers)
                        .accept(connection, hello);
        }
    }

    private Serving serving() throws IOException {
        return serving.filter(each -> !each.endpoint.threads().ended().isDone())
                .orElseThrow(() -> new IOException("this machine does not lead"));
    }

    /** @param answer for the requests of {@link KeeperCall#makeToMachine} */
    public void serveFiles(KeeperCall answer) {
        files = Optional.of(answer);
    }

    public ElectionHost election() {
        return election;
    }

    public WorkerEndpoint workers() {
        return workers;
    }

    /** Connects the workers' endpoint to this term's leader, and to no earlier one. One thread calls it again and again. */
    public void follow(Standing standing) {
        int leader = standing.leaderPlace();
        boolean awaitsPlace =
                port != 0 && standing.role() == Role.FOLLOWER && System.nanoTime() - started < PLACE_NANOS;
        String next = standing.term() + " at " + leader;
        if (awaitsPlace || next.equals(followed)) {
            return;
        }
        followed = next;
        if (leader == Participant.NO_PLACE) {
            workers.leaveServer();
        } else if (leader == standing.self().place()) {
            workers.follow(
                    new HostPort(InetAddress.getLoopbackAddress().getHostAddress(), port).toString(), announcedPort);
        } else {
            workers.follow(access.token().addresses().get(leader), announcedPort);
        }
    }

    /** For the leader. The service answers until the endpoint is closed. */
    public ServerEndpoint openServer(SharedInvitation invitation, String terms, OwnerCall.Service service) {
        byte[] own = access.identity().fingerprint();
        ServerEndpoint endpoint =
                new ServerEndpoint(access.as(invitation.identity()), port, terms, name -> Identity.proves(own, name));
        serving = Optional.of(new Serving(endpoint, service));
        return endpoint;
    }

    /** The number of live machines that train, with this one. */
    public int trainingMachines() {
        return election.trainingProcesses().size() + (election.standing().self().trains() ? 1 : 0);
    }

    /** Whether every live machine that trains has reached the server endpoint. */
    public boolean haveAllReached(ServerEndpoint server) {
        Set<String> endpoints = server.endpoints();
        return (!election.standing().self().trains() || server.ofOwnWorkers().isPresent())
                && election.trainingProcesses().stream()
                        .allMatch(process -> endpoints.stream().anyMatch(name -> Identity.proves(process, name)));
    }

    @Override
    public void close() {
        threads.end("this machine has ended");
        workers.close();
    }
}
