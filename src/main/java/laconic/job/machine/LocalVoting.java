package laconic.job.machine;

import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.job.Voting;
import laconic.job.VotingPort;
import laconic.job.actor.Calls;
import laconic.job.election.ElectionMessage;
import laconic.job.election.Promise;

/**
 * The {@link VotingPort} of a real machine.
 *
 * @param isFirst whether this machine is a fixed leader
 */
record LocalVoting(MachineIdentity identity, MachineNetwork network, boolean isFirst, Calls calls)
        implements VotingPort {

    @Override
    public Promise stored() {
        return identity.stored().promise();
    }

    @Override
    public OptionalInt knownPlace() {
        return isFirst ? OptionalInt.of(0) : OptionalInt.empty();
    }

    @Override
    public void connect(Consumer<Voting.Event> receiver) {
        network.connect(receiver);
    }

    @Override
    public void broadcast(ElectionMessage.Request message) {
        network.broadcast(message);
    }

    @Override
    public void send(String to, ElectionMessage message) {
        network.send(to, message);
    }

    @Override
    public void disconnect() {
        network.disconnect();
    }

    @Override
    public CompletableFuture<Void> store(Promise promise) {
        return calls.run(() -> identity.store(promise));
    }
}
