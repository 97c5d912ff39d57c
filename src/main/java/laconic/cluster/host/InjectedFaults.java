package laconic.cluster.host;

import laconic.experiment.FaultsConfig;

/** The faults that an experiment file injects into a run, with the random seed that decides which messages they hit. */
public record InjectedFaults(FaultsConfig faults, long seed) {

    public static final InjectedFaults NONE = new InjectedFaults(FaultsConfig.NONE, 0);

    /** The injector for one process of a node; null if there are no faults. */
    public FaultInjector of(int self, int n, long process) {
        return faults.none() ? null : new FaultInjector(this, self, n, process);
    }
}
