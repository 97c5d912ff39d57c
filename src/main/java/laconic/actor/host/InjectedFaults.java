package laconic.actor.host;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import laconic.experiment.Experiment;
import laconic.experiment.FaultsConfig;
import laconic.experiment.trial.Trial;
import laconic.network.routing.Endpoint;
import laconic.network.routing.ServerEndpoint;
import laconic.network.socket.Bandwidth;

/**
 * The faults that an experiment file injects into a run, with the random seed that decides which messages they hit.
 *
 * @param isReported whether the hub reports the timed faults, and notices a partition in its own JVM
 * @param retransmits whether a lost message is sent again as by TCP, and not by the protocol. The automatic settings would take the
 *     protocol's long time-outs for a slow link
 * @param endpoint of this process, if crashes, partitions and limits hit whole machines; else null
 * @param firstSteps null unless the time of the scripts' first step matters
 */
public record InjectedFaults(
        FaultsConfig faults,
        long seed,
        boolean isReported,
        boolean retransmits,
        Endpoint endpoint,
        FaultClock.FirstSteps firstSteps) {

    public static final InjectedFaults NONE = new InjectedFaults(FaultsConfig.NONE, 0);

    public InjectedFaults(FaultsConfig faults, long seed) {
        this(faults, seed, false, false, null, null);
    }

    /** For a Java program's run, which reports no faults. */
    public static InjectedFaults unreported(Trial trial) {
        Experiment experiment = trial.experiment();
        return new InjectedFaults(experiment.faults(), experiment.seed(), false, false, null, firstSteps(trial));
    }

    /** @param endpoint null without a token */
    public static InjectedFaults of(Trial trial, Endpoint endpoint) {
        Experiment experiment = trial.experiment();
        FaultsConfig faults = experiment.faults();
        boolean isReported = experiment.hasLoop()
                || endpoint != null
                        && !(faults.crashes().isEmpty() && faults.limits().isEmpty());
        return new InjectedFaults(
                faults,
                experiment.seed(),
                isReported,
                experiment.isAutomatic(),
                isReported ? endpoint : null,
                firstSteps(trial));
    }

    private static FaultClock.FirstSteps firstSteps(Trial trial) {
        Experiment experiment = trial.experiment();
        return experiment.hasScript() && experiment.faults().needsFirstStep()
                ? new FaultClock.FirstSteps(
                        experiment.workersMin(),
                        worker -> trial.processes().orElseThrow().firstStep(worker))
                : null;
    }

    /** Whether the faults wait for the scripts. A built-in problem takes its first step at the run's start. */
    boolean awaitsFirstStep() {
        return firstSteps != null && faults.fromFirstStep();
    }

    /**
     * Gives each machine the bandwidth that its workers have at this time. Of several workers, the slowest decides.
     *
     * @param hosts each worker's endpoint; empty for a worker that has none
     */
    public static void limit(ServerEndpoint first, FaultsConfig faults, List<String> hosts, long nanos) {
        if (faults.limits().isEmpty()) {
            return;
        }
        Map<String, Bandwidth> limits = new HashMap<>();
        for (int worker = 0; worker < hosts.size(); worker++) {
            Bandwidth own = new Bandwidth(
                    faults.rate(worker, FaultsConfig.Way.OUT, nanos), faults.rate(worker, FaultsConfig.Way.IN, nanos));
            limits.merge(hosts.get(worker).isEmpty() ? "vacant " + worker : hosts.get(worker), own, Bandwidth::min);
        }
        first.limit(limits);
    }

    /** The injector for one process of a node; null if there are no faults. */
    public FaultInjector of(int self, int n, long process) {
        return faults.none() ? null : new FaultInjector(this, self, n, process);
    }
}
