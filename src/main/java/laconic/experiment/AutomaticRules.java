package laconic.experiment;

import static laconic.experiment.ExperimentKeys.FRAGMENTS;
import static laconic.experiment.ExperimentKeys.LOCAL;
import static laconic.experiment.ExperimentKeys.METHOD;
import static laconic.experiment.ExperimentKeys.MODE;
import static laconic.experiment.ExperimentKeys.PARTICIPATION;
import static laconic.experiment.ExperimentKeys.PRECISION;
import static laconic.experiment.ExperimentKeys.PROBLEM;
import static laconic.experiment.ExperimentKeys.SLICES;
import static laconic.experiment.ExperimentKeys.SLICE_SHARES;
import static laconic.experiment.ExperimentKeys.TOPOLOGY;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.AutomaticSettings.Sent;
import laconic.script.choice.ServerRule;

/** Decides which {@link AutomaticSettings} an experiment gets, from its keys as they are written. Refuses the keys that contradict them. */
final class AutomaticRules {

    private static final String AUTO = "auto";

    /** The only key of {@code method} that leaves the other settings automatic. */
    private static final String AGGREGATION = AggregationConfig.KEY.name();

    /** In gossip this one does, too. */
    private static final String CONSENSUS_STEP = MethodKeys.CONSENSUS_STEP.name();

    /** The keys with which a round does not wait for all workers. */
    private static final List<List<Key<?>>> OF_PARTIAL_ROUNDS = List.of(
            List.of(PARTICIPATION, ParticipationConfig.FRACTION),
            List.of(PARTICIPATION, ParticipationConfig.DEADLINE),
            List.of(MODE));

    private final ConfigObject root;
    private final Place place;

    private AutomaticRules(ConfigObject root, Place place) {
        this.root = root;
        this.place = place;
    }

    /** Empty if the experiment fixes its settings. */
    static Optional<AutomaticSettings> settingsOf(ConfigObject root, Place place) {
        AutomaticRules rules = new AutomaticRules(root, place);
        return rules.apply() ? Optional.of(rules.settings()) : Optional.empty();
    }

    private boolean apply() {
        Object steps = value(LOCAL, LocalConfig.STEPS);
        return value(Preset.KEY) == null && (AUTO.equals(steps) || steps == null && hasScript() && !namesMethod());
    }

    private AutomaticSettings settings() {
        checkLocal();
        Sent fragments =
                "float64".equals(value(PRECISION, ExperimentKeys.WIRE)) ? Sent.FRAGMENTS : Sent.ROUNDED_FRAGMENTS;
        if (gossips()) {
            return new AutomaticSettings.Gossip(isGossipOfCommand(), fragments);
        }
        boolean splits = serverSplits();
        long workers = WorkerRange.number(root, ExperimentKeys.WORKERS, 1);
        if (workers == 1) { // A count of 1 may also mean an invalid key; parsing reports that later.
            return new AutomaticSettings.Alone();
        }
        checkWholeRounds();
        // A run with known layers but without fragments was begun by release 024cb729.
        boolean isEarlier = hasBegun(root) && value(FRAGMENTS) == null;
        int least = (int) WorkerRange.number(root, ExperimentKeys.WORKERS_MIN, workers);
        ServerRule mean = isEarlier ? new ServerRule(false, 1) : ServerRule.mean(least);
        boolean hasSlices = value(SLICES) != null || value(SLICE_SHARES) != null;
        return new AutomaticSettings.WithServer(
                splits ? ServerRule.SPLIT : mean, hasSlices ? 0 : workers, isEarlier ? Sent.WHOLE : fragments);
    }

    private void checkLocal() {
        if (!hasScript()) {
            throw place(LOCAL, LocalConfig.STEPS).refuse("= auto is for a script's training loop; give a number");
        }
        if (namesMethod()) {
            throw place(LOCAL, LocalConfig.STEPS)
                    .refuse("= auto chooses the method, too: leave method out, or give a number");
        }
        Object delay = value(LOCAL, LocalConfig.DELAY);
        if (delay != null && !delay.equals(AUTO)) {
            throw place(LOCAL, LocalConfig.DELAY)
                    .refuse("= " + delay + " needs a number for local.steps, and a method");
        }
    }

    /** {@link SliceRules} refuses these keys if the experiment has its own number of slices. */
    private void checkWholeRounds() {
        for (List<Key<?>> path : OF_PARTIAL_ROUNDS) {
            if (value(SLICES) == null && value(path.toArray(Key<?>[]::new)) != null) {
                String name = path.stream().map(Key::name).collect(Collectors.joining("."));
                throw place.inside(name, given(path.get(0)).origin())
                        .refuse(
                                "needs a method, such as method.type = sgd with local.steps = 16: the automatic settings wait for all workers");
            }
        }
    }

    private boolean hasScript() {
        return value(PROBLEM) instanceof Map<?, ?> problem && ProcessProblem.NAME.equals(problem.get("type"));
    }

    private boolean gossips() {
        return value(TOPOLOGY) != null;
    }

    private boolean namesMethod() {
        Set<String> allowed = gossips() ? Set.of(AGGREGATION, CONSENSUS_STEP) : Set.of(AGGREGATION);
        return value(METHOD) instanceof Map<?, ?> keys
                ? keys.isEmpty() || !allowed.containsAll(keys.keySet())
                : value(METHOD) != null;
    }

    /** Only the text of a run that has begun has the script's layers. */
    static boolean hasBegun(ConfigObject root) {
        return root.toConfig().hasPath(PROBLEM.name() + "." + ProcessProblem.LAYERS.name());
    }

    /**
     * The only rule that asks where a key comes from. Released commands that set both keys, as {@code --gossip} does, have the split rule, and
     * must find their stored runs again. An experiment file or a stored run has Choco-SGD as published, unless it names a rule.
     */
    private boolean isGossipOfCommand() {
        ConfigValue graph = given(TOPOLOGY) instanceof ConfigObject topology ? topology.get("type") : null;
        return Stream.of(given(LOCAL, LocalConfig.STEPS), graph)
                .allMatch(value -> value != null && value.unwrapped() != null && Place.isOverride(value.origin()));
    }

    /** A run that has begun without the key has the mean, perhaps from an earlier release. */
    private boolean serverSplits() {
        Key<AggregationConfig.Rule> key = AggregationConfig.KEY;
        return value(METHOD, key) == null
                ? !hasBegun(root)
                : key.kind().parse(given(METHOD, key), place(METHOD, key)) != AggregationConfig.Rule.MEAN;
    }

    /** What an experiment's text must say of its automatic method: the consensus step, and the rule unless the text gives it without the key. */
    static String methodText(Experiment experiment) {
        boolean splits = AggregationConfig.splits(experiment);
        if (experiment.gossips()) {
            return "method." + CONSENSUS_STEP + " = "
                    + experiment.method().settings().textOf(CONSENSUS_STEP) + "\n"
                    + (splits ? AggregationConfig.SPLIT_LINE : "");
        }
        return splits == experiment.needsScript()
                ? ""
                : "method." + AGGREGATION + (splits ? " = split\n" : " = mean\n");
    }

    private Place place(Key<?> section, Key<?> key) {
        return place.inside(section.name(), given(section).origin())
                .inside(key.name(), given(section, key).origin());
    }

    /** Null if the experiment has no such key. */
    private ConfigValue given(Key<?>... path) {
        ConfigValue value = root;
        for (Key<?> key : path) {
            value = value instanceof ConfigObject section ? section.get(key.name()) : null;
        }
        return value;
    }

    /** Null also for a key that is set to null. */
    private Object value(Key<?>... path) {
        ConfigValue value = given(path);
        return value == null ? null : value.unwrapped();
    }
}
