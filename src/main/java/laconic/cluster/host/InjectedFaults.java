package laconic.cluster.host;

import laconic.experiment.FaultsConfig;

/**
 * What an experiment injects in front of the nodes of a run; only where its file says so.
 *
 * @param seed of the run, which decides for every message of a link
 */
public record InjectedFaults(FaultsConfig faults, long seed) {

    /** Nothing. */
    public static final InjectedFaults NONE = new InjectedFaults(FaultsConfig.NONE, 0);

    /** What stands in front of one process of a node; null where nothing does. */
    public FaultInjector of(int self, int n, long process) {
        return faults.none() ? null : new FaultInjector(this, self, n, process);
    }
}
