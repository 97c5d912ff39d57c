package laconic.job.leader;

import java.util.Optional;
import laconic.job.setup.JoinSetup;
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

    default void cutOff() {
        endpoint().ifPresent(ServerEndpoint::cutOff);
    }

    /** Gives the other machines a moment to leave. */
    default void close() {}
}
