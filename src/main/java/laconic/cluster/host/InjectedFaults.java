package laconic.cluster.host;

import laconic.cluster.link.Station;
import laconic.experiment.Experiment;
import laconic.experiment.FaultsConfig;

/**
 * The faults that an experiment file injects into a run, with the random seed that decides which messages they hit.
 *
 * @param isReported whether the hub reports the timed faults, and notices a partition in its own JVM
 * @param retransmits whether a lost message is sent again as by TCP, and not by the protocol. The automatic settings would take the
 *     protocol's long time-outs for a slow link
 * @param station of this process, if crashes and partitions hit whole machines; else null
 */
public record InjectedFaults(FaultsConfig faults, long seed, boolean isReported, boolean retransmits, Station station) {

    public static final InjectedFaults NONE = new InjectedFaults(FaultsConfig.NONE, 0);

    public InjectedFaults(FaultsConfig faults, long seed) {
        this(faults, seed, false, false, null);
    }

    /** @param station null without a token */
    public static InjectedFaults of(Experiment experiment, Station station) {
        boolean isReported = experiment.hasLoop()
                || station != null && !experiment.faults().crashes().isEmpty();
        return new InjectedFaults(
                experiment.faults(),
                experiment.seed(),
                isReported,
                experiment.isAutomatic(),
                isReported ? station : null);
    }

    /** The injector for one process of a node; null if there are no faults. */
    public FaultInjector of(int self, int n, long process) {
        return faults.none() ? null : new FaultInjector(this, self, n, process);
    }
}
