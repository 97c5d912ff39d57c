package laconic.actor.host;

import laconic.experiment.Experiment;
import laconic.experiment.FaultsConfig;
import laconic.network.routing.Endpoint;

/**
 * The faults that an experiment file injects into a run, with the random seed that decides which messages they hit.
 *
 * @param isReported whether the hub reports the timed faults, and notices a partition in its own JVM
 * @param retransmits whether a lost message is sent again as by TCP, and not by the protocol. The automatic settings would take the
 *     protocol's long time-outs for a slow link
 * @param endpoint of this process, if crashes and partitions hit whole machines; else null
 */
public record InjectedFaults(
        FaultsConfig faults, long seed, boolean isReported, boolean retransmits, Endpoint endpoint) {

    public static final InjectedFaults NONE = new InjectedFaults(FaultsConfig.NONE, 0);

    public InjectedFaults(FaultsConfig faults, long seed) {
        this(faults, seed, false, false, null);
    }

    /** @param endpoint null without a token */
    public static InjectedFaults of(Experiment experiment, Endpoint endpoint) {
        boolean isReported = experiment.hasLoop()
                || endpoint != null && !experiment.faults().crashes().isEmpty();
        return new InjectedFaults(
                experiment.faults(),
                experiment.seed(),
                isReported,
                experiment.isAutomatic(),
                isReported ? endpoint : null);
    }

    /** The injector for one process of a node; null if there are no faults. */
    public FaultInjector of(int self, int n, long process) {
        return faults.none() ? null : new FaultInjector(this, self, n, process);
    }
}
