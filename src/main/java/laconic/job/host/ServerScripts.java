package laconic.job.host;

import java.util.Optional;
import laconic.actor.member.ClusterMember;
import laconic.network.ClusterException;
import laconic.node.Node;
import laconic.node.Report;
import laconic.script.message.KeptAtStop;
import laconic.store.RunLogs;

/** The scripts from which a {@link Leader} gets the model's description, a last checkpoint and the newest model. */
sealed interface ServerScripts permits OwnScripts, RemoteScripts {

    /** Called when the server's member is up. */
    void start(ClusterMember hub, JoinServer program) throws ClusterException, InterruptedException;

    default void onHub(Node hub) {}

    /** Before a stop: has all workers write a checkpoint. Returns what is kept. */
    Optional<KeptAtStop> checkpointAll();

    /** It is requested only once; null for none. */
    Report.ModelFile newestModel();

    /** Whether a notice is running, and {@link #newestModel} needs no hub. The end of the run then does not wait for that model. */
    boolean exportsLast();

    /** Called before the members are dismissed, unless the run was stopped. */
    default void beforeDismissal() {}

    default void afterDismissal() {}

    /** The run is over for good, and its server has stopped. */
    void onFinished(RunLogs logs);
}
