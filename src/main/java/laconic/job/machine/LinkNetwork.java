package laconic.job.machine;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.job.Ending;
import laconic.job.Voting;
import laconic.job.election.ElectionMessage;
import laconic.job.election.Participant;
import laconic.job.election.Standing;
import laconic.job.leader.ServerAccess;
import laconic.job.leader.ServerNetwork;
import laconic.job.resume.FirstInvitation;
import laconic.job.setup.JoinMembers;
import laconic.job.setup.JoinSetup;
import laconic.job.status.Attendee;
import laconic.job.status.MachineNames;
import laconic.job.status.Refusals;
import laconic.job.status.RunStatus;
import laconic.network.ClusterException;
import laconic.network.auth.TlsIdentity;
import laconic.network.auth.Token;
import laconic.network.call.Caller;
import laconic.network.call.KeeperCall;
import laconic.network.call.RunCall;
import laconic.network.election.ElectionLinks;
import laconic.network.election.ElectionNetwork;
import laconic.network.routing.ServerEndpoint;
import laconic.network.routing.WorkerEndpoint;
import laconic.network.socket.HostPort;

/** The network of every run with a token or an invitation. With {@code --invite}, that invitation has one address. */
final class LinkNetwork implements MachineNetwork, ElectionLinks.Receiver {

    /**
     * @param key the run's, on a machine that may lead
     * @param listen as {@code --listen} gives it; null if the invitation decides
     * @param metrics as {@code --metrics} gives it; null if the environment decides
     * @param stored present on the machine of {@code --invite}
     */
    record Way(
            Token token,
            Optional<TlsIdentity> key,
            Integer listen,
            HostPort metrics,
            Optional<FirstInvitation> stored) {
        /** Whether this is the machine of {@code --invite}. */
        boolean isFirst() {
            return key.isPresent() && !token.hasElection();
        }
    }

    private final Way way;
    private final String ownTerms;
    private final ElectionNetwork network;
    private final Map<String, Participant> heard = new ConcurrentHashMap<>();
    private final long started = System.nanoTime();
    private final Refusals refusals = new Refusals();
    private final MachineNames names = new MachineNames();
    private final CompletableFuture<String> objection = new CompletableFuture<>();
    private final CompletableFuture<Void> leaderHeard = new CompletableFuture<>();

    /** A first machine's only endpoint. Its workers share it, so their frames need no connection. */
    private final Optional<ServerEndpoint> first;

    private volatile Consumer<Voting.Event> voting = event -> {};
    private volatile boolean trains;
    private volatile Optional<Standing> newest = Optional.empty();

    /**
     * Binds the port.
     *
     * @param ownTerms what this machine tells the others if it leads first
     */
    LinkNetwork(Way way, String machine, String ownTerms, Consumer<String> notices) throws ClusterException {
        this.way = way;
        this.ownTerms = ownTerms;
        network = new ElectionNetwork(way.token, way.key, way.listen, machine, this, notices);
        way.stored.ifPresent(each -> network.remove(each.invitation().removed()));
        first = way.isFirst() ? Optional.of(network.openServer(ownTerms)) : Optional.empty();
    }

    void serveCalls(RunCall.Service answer) {
        network.serveCalls(answer);
    }

    /** As {@link WorkerEndpoint#checkTermsWith}. */
    void checkTermsWith(Function<String, Optional<String>> check) {
        if (!way.isFirst()) {
            network.workers().checkTermsWith(check);
        }
    }

    /** Whether a leader has admitted this machine's workers. */
    boolean isAdmitted() {
        return network.workers().isAdmitted();
    }

    /** Reaches the leader as this machine. */
    Caller caller() {
        return Caller.of(way.token, way.key);
    }

    MachineNames names() {
        return names;
    }

    /** What other machines have reported here. */
    Refusals refusals() {
        return refusals;
    }

    @Override
    public void reportRefusal(String id, String cause) {
        Refusals.report(caller(), id, way.token.pass().machine(), cause);
    }

    /** This machine, and then those that have dialled it. */
    List<Attendee> attendees(Standing standing) {
        Participant self = standing.self();
        boolean leads = standing.leadsIn(standing.term());
        List<Attendee> all = new ArrayList<>();
        all.add(new Attendee(
                self.id(),
                started,
                way.token.pass().machine(),
                self.hasPlace() ? addresses().get(self.place()) : null,
                leads ? RunStatus.Role.LEADER : roleOf(self),
                way.token.name().isPresent(),
                self.trains(),
                network::isOwn));
        for (ElectionLinks.Visitor visitor : network.links().visitors()) {
            Optional<Participant> known = Optional.ofNullable(heard.get(visitor.id()));
            all.add(new Attendee(
                    visitor.id(),
                    visitor.started(),
                    visitor.pass().machine(),
                    known.filter(Participant::hasPlace)
                            .flatMap(each -> addresses().stream()
                                    .skip(Math.max(0, each.place()))
                                    .findFirst())
                            .orElse(visitor.host()),
                    known.map(LinkNetwork::roleOf).orElse(RunStatus.Role.WORKER),
                    visitor.pass().provenName().isPresent(),
                    known.map(Participant::trains).orElse(true),
                    endpoint -> TlsIdentity.proves(visitor.fingerprint(), endpoint)));
        }
        return all;
    }

    private static RunStatus.Role roleOf(Participant machine) {
        return machine.hasPlace() ? RunStatus.Role.STANDBY : RunStatus.Role.WORKER;
    }

    @Override
    public void remove(List<String> names) {
        network.remove(names);
    }

    List<String> removed() {
        return network.removed();
    }

    @Override
    public void serveFiles(KeeperCall answer) {
        network.serveFiles(answer);
    }

    @Override
    public List<String> addresses() {
        return way.token.addresses();
    }

    @Override
    public boolean hasFixedLeader() {
        return !way.token.hasElection();
    }

    @Override
    public void connect(Consumer<Voting.Event> receiver) {
        voting = receiver;
        network.start();
    }

    @Override
    public void broadcast(ElectionMessage.Request request) {
        network.links().broadcast(bytes(request));
    }

    @Override
    public void send(String machine, ElectionMessage message) {
        if (message instanceof ElectionMessage.Request) {
            network.links().sendRequest(machine, bytes(message));
        } else {
            network.links().sendAnswer(machine, bytes(message));
        }
    }

    private static byte[] bytes(ElectionMessage message) {
        return Records.encode(ElectionMessage.class, message);
    }

    @Override
    public void disconnect() {
        network.links().disconnect();
    }

    @Override
    public void onRequest(String from, byte[] bytes) throws DecodeException {
        if (Records.decode(ElectionMessage.class, bytes) instanceof ElectionMessage.Request request) {
            leaderHeard.complete(null);
            voting.accept(new Voting.Received(from, request));
        }
    }

    /** A machine with only the token may answer in its own name, and never ask. It has no vote against a fixed leader. */
    @Override
    public void onAnswer(String from, byte[] bytes) throws DecodeException {
        if (Records.decode(ElectionMessage.class, bytes) instanceof ElectionMessage.Answer answer
                && answer.from().id().equals(from)) {
            heard.put(from, answer.from());
            if (!way.isFirst()) {
                voting.accept(new Voting.Received(from, answer));
            }
        }
    }

    @Override
    public void onPlace(int place) {
        voting.accept(new Voting.PlaceFound(place));
    }

    @Override
    public void onPlaceLost() {
        voting.accept(new Voting.PlaceLost());
    }

    @Override
    public void onDisconnected(int place) {
        voting.accept(new Voting.Disconnected(place));
    }

    /** Without votes a copy harms only a run of sites, so the {@link Admission} decides. */
    @Override
    public void onRefused(String sentence) {
        if (way.token.hasElection()) {
            voting.accept(new Voting.Excluded(Ending.badInput(sentence)));
        } else {
            objection.complete(sentence);
        }
    }

    @Override
    public void onExcluded(String sentence) {
        voting.accept(new Voting.Excluded(Ending.badInput(sentence)));
    }

    @Override
    public void onFailure(String sentence) {
        voting.accept(new Voting.Excluded(Ending.unfinished(sentence)));
    }

    @Override
    public void follow(Standing standing) {
        trains = standing.self().trains();
        newest = Optional.of(standing);
        refusals.update(attendees(standing));
        network.follow(standing.term(), standing.self().place(), standing.leaderPlace());
    }

    /** With an election, the {@link laconic.job.Machine} has the time-out, because it can say which machines are missing. */
    @Override
    public Optional<WorkerEndpoint> awaitAdmission() throws ClusterException, InterruptedException {
        network.workers()
                .awaitAdmission(
                        way.token.hasElection()
                                ? Optional.empty()
                                : Optional.of(JoinMembers.ofEnvironment().joinTimeout()));
        return Optional.of(network.workers());
    }

    @Override
    public CompletableFuture<String> objection() {
        return objection;
    }

    @Override
    public CompletableFuture<Void> leaderHeard() {
        return leaderHeard;
    }

    @Override
    public JoinMembers members() {
        return new JoinMembers(first.isPresent() ? first.get() : network.workers(), way.metrics);
    }

    /** A successor passes on the terms by which it was admitted. */
    @Override
    public ServerAccess openServer() {
        return new Served(first.orElseGet(() -> network.openServer(
                network.workers().isAdmitted() ? network.workers().terms() : ownTerms)));
    }

    @Override
    public void close() {
        first.ifPresent(ServerEndpoint::close);
        network.close();
    }

    private final class Served implements ServerAccess {
        private final ServerEndpoint endpoint;

        Served(ServerEndpoint endpoint) {
            this.endpoint = endpoint;
        }

        @Override
        public Optional<ServerEndpoint> endpoint() {
            return Optional.of(endpoint);
        }

        @Override
        public ServerNetwork network(JoinSetup setup, boolean trainsHere) {
            return new ServerNetwork.Linked(setup, new JoinMembers(endpoint, way.metrics), endpoint, trainsHere);
        }

        @Override
        public boolean hasAllMachines() {
            return way.isFirst()
                    || (!trains || endpoint.ofOwnWorkers().isPresent())
                            && network.haveReached(endpoint, othersThatTrain());
        }

        @Override
        public List<Attendee> attendees() {
            return newest.map(LinkNetwork.this::attendees).orElse(List.of());
        }

        @Override
        public MachineNames names() {
            return names;
        }

        @Override
        public int trainingMachines() {
            return othersThatTrain().size() + (trains ? 1 : 0);
        }

        /** The other machines that are alive and train, or have not said yet whether they do. */
        private Set<String> othersThatTrain() {
            Set<String> live = new HashSet<>(network.liveMachines());
            heard.values().stream()
                    .filter(each -> !each.trains() || each.isLeaving())
                    .map(Participant::id)
                    .forEach(live::remove);
            return live;
        }

        @Override
        public void revoke(String name) throws IOException {
            network.remove(List.of(name));
            if (way.stored.isPresent()) {
                way.stored.get().remove(name);
            }
        }

        @Override
        public List<String> removed() {
            return network.removed();
        }

        /** A first machine's own workers still need the endpoint. */
        @Override
        public void close() {
            if (first.isEmpty()) {
                endpoint.close();
            }
        }
    }
}
