package laconic.job.machine;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.job.Voting;
import laconic.job.election.ElectionMessage;
import laconic.job.election.Standing;
import laconic.job.leader.ServerAccess;
import laconic.job.setup.JoinMembers;
import laconic.network.ClusterException;
import laconic.network.call.KeeperCall;
import laconic.network.routing.WorkerEndpoint;

/** How a machine reaches the others: by the links of a token, or with {@code --server} by Akka's own connections. */
interface MachineNetwork extends AutoCloseable {

    /** The machines that may lead. */
    List<String> addresses();

    /** As in {@link laconic.job.Job}. */
    boolean hasFixedLeader();

    /** Opens the election's connections. */
    void connect(Consumer<Voting.Event> receiver);

    /** As in {@link laconic.job.VotingPort}. */
    void broadcast(ElectionMessage.Request request);

    void send(String machine, ElectionMessage message);

    void disconnect();

    /** Connects the workers to this term's leader. */
    void follow(Standing standing);

    /** Ends the connections of the tokens for these names, and refuses them from now on. */
    default void remove(List<String> names) {}

    /** Blocks until a leader has admitted this machine. Returns the workers' endpoint; empty with {@code --server}. */
    Optional<WorkerEndpoint> awaitAdmission() throws ClusterException, InterruptedException;

    /** Completes with a sentence if a fixed leader finds that another machine has this one's identity. */
    default CompletableFuture<String> objection() {
        return new CompletableFuture<>();
    }

    /** Completes when a leader has accepted this machine's identity. */
    default CompletableFuture<Void> leaderHeard() {
        return new CompletableFuture<>();
    }

    /**
     * Tells the leader why this machine cannot take part. Blocks for some seconds at most.
     *
     * @param id as in {@link laconic.job.status.Refusals.Refusal}
     */
    default void reportRefusal(String id, String cause) {}

    /** The configuration of this machine's members, once it is admitted or leads for good. */
    JoinMembers members();

    /** Answers the other machines' requests for saved files. */
    default void serveFiles(KeeperCall answer) {}

    ServerAccess openServer();

    @Override
    void close();
}
