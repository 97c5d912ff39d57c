package laconic.experiment;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import java.util.Map;

/** The rules of {@code workers-min}, with which a run trains although some of its workers have not come. */
final class WorkerRange {

    private static final double USUAL_QUORUM = 0.5;

    private WorkerRange() {}

    /** A whole number of the file; {@code otherwise} if it is missing or invalid, which parsing reports later. */
    static long number(ConfigObject root, Key<Long> key, long otherwise) {
        return root.containsKey(key.name())
                ? Hocon.as(key.kind(), root.get(key.name())).orElse(otherwise)
                : otherwise;
    }

    /** Adds the defaults: the minimum is a quorum, and absent workers do not shrink the others' steps. */
    static ConfigObject completed(ConfigObject root) {
        long workers = number(root, ExperimentKeys.WORKERS, 1);
        long least = number(root, ExperimentKeys.WORKERS_MIN, workers);
        if (least >= workers || root.containsKey(ExperimentKeys.TOPOLOGY.name())) { // Gossip has no quorum.
            return root;
        }
        double quorum = Math.min(USUAL_QUORUM, quorumMax(least, workers));
        return root.withFallback(ConfigFactory.parseMap(
                Map.of("participation.quorum", quorum, "participation.lost", "leave"), "the defaults of workers-min"));
    }

    /** The quorum least / workers, lowered if its product with {@code workers} would be rounded above {@code least}. */
    private static double quorumMax(long least, long workers) {
        double quorum = (double) least / workers;
        return quorum * workers > least ? Math.nextDown(quorum) : quorum;
    }

    static void check(Experiment experiment) {
        int least = experiment.workersMin();
        int workers = experiment.workers();
        if (least == workers) {
            return;
        }
        Settings settings = experiment.settings();
        Place place = settings.place(ExperimentKeys.WORKERS_MIN);
        if (least > workers) {
            throw place.refuse("= " + least + " is more than workers = " + workers);
        }
        if (experiment.gossipsInFragments()) {
            return;
        }
        if (experiment.gossips()) {
            throw place.refuse(
                    "= " + least + ", as from a range of --members, needs a method with a server, or --gossip; "
                            + experiment.methodName() + " has no server");
        }
        if (experiment.participation().quorum() * workers > least) {
            throw settings.place(ExperimentKeys.PARTICIPATION)
                    .refuse("quorum = "
                            + Decimal.exact(experiment.participation().quorum()) + " would not let " + least
                            + " of " + workers + " workers train; it must be at most "
                            + Decimal.exact(quorumMax(least, workers)));
        }
    }
}
