package laconic.job;

import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.job.election.ElectionMessage;
import laconic.job.election.Promise;

/** The election's connections, and the disk with this machine's votes. */
public interface VotingPort {

    /** What this machine had stored when it started. */
    Promise stored();

    /** This machine's place, if it needs no connection to learn it. */
    OptionalInt knownPlace();

    /** Opens the connections, which give their events to the receiver. */
    void connect(Consumer<Voting.Event> receiver);

    /** Sends to all other machines that are connected. Messages may be lost. */
    void broadcast(ElectionMessage.Request request);

    void send(String machine, ElectionMessage message);

    /** Closes the present connections. They are dialled again. */
    void disconnect();

    /** Completes when the promise is on the disk. */
    CompletableFuture<Void> store(Promise promise);
}
