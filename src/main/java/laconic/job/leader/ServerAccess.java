package laconic.job.leader;

import java.util.List;
import java.util.Optional;
import laconic.job.setup.JoinSetup;
import laconic.job.status.Attendee;
import laconic.job.status.MachineNames;
import laconic.network.routing.ServerEndpoint;

/** How the other machines reach one term's server. */
public interface ServerAccess extends Tokens {

    /** Empty with {@code --server}, where Akka has its own connections. */
    Optional<ServerEndpoint> endpoint();

    ServerNetwork network(JoinSetup setup, boolean trains);

    /** As {@link laconic.job.ServerPort#hasAllMachines}. */
    default boolean hasAllMachines() {
        return true;
    }

    /** As {@link laconic.job.ServerPort#trainingMachines}. */
    default int trainingMachines() {
        return 0;
    }

    /** This machine, and then the connected ones, with the names that they have given themselves. Empty with {@code --server}. */
    default List<Attendee> attendees() {
        return List.of();
    }

    default MachineNames names() {
        return new MachineNames();
    }

    default void cutOff() {
        endpoint().ifPresent(ServerEndpoint::cutOff);
    }

    /** Gives the other machines a moment to leave. */
    default void close() {}
}
