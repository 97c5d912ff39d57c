package laconic.job.machine;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import laconic.job.Voting;
import laconic.job.election.ElectionMessage;
import laconic.job.election.Standing;
import laconic.job.leader.ServerAccess;
import laconic.job.leader.ServerNetwork;
import laconic.job.setup.JoinMembers;
import laconic.job.setup.JoinSetup;
import laconic.network.routing.ServerEndpoint;
import laconic.network.routing.WorkerEndpoint;

/**
 * {@code --server}: all machines reach each other through Akka's own connections, so members of {@code laconic node} and certificates of an
 * authority work there. The election has no connections. The machine with the server's port elects itself, and the others only train.
 */
record AkkaNetwork(String server, JoinMembers members) implements MachineNetwork, ServerAccess {

    @Override
    public List<String> addresses() {
        return List.of(server);
    }

    @Override
    public boolean hasFixedLeader() {
        return true;
    }

    @Override
    public void connect(Consumer<Voting.Event> receiver) {}

    @Override
    public void broadcast(ElectionMessage.Request request) {}

    @Override
    public void send(String machine, ElectionMessage message) {}

    @Override
    public void disconnect() {}

    @Override
    public void follow(Standing standing) {}

    @Override
    public Optional<WorkerEndpoint> awaitAdmission() {
        return Optional.empty();
    }

    @Override
    public ServerAccess openServer() {
        return this;
    }

    @Override
    public Optional<ServerEndpoint> endpoint() {
        return Optional.empty();
    }

    @Override
    public ServerNetwork network(JoinSetup setup, boolean trains) {
        return new ServerNetwork.Open(setup, members);
    }

    @Override
    public void close() {}
}
