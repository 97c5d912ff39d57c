package laconic.experiment;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Stream;
import laconic.script.choice.AutomaticChoice;
import laconic.script.choice.GossipRule;
import laconic.script.choice.ServerRule;

/** Fills in the automatic settings for a script's experiment that names no method, or has {@code local.steps = auto}. */
final class AutomaticSettings {

    /** Evaluations are rare because they stall the short rounds. A lost worker must not shrink the others' steps. */
    private static final String KEYS =
            "local { steps = auto, delay = auto }, evaluate.every = 500, durability.every = 20, participation.lost = leave\n";

    /** The settings for a single worker, which exchanges nothing. */
    private static final String ALONE = "local.steps = 16, method.type = sgd";

    /** The only key of {@code method} that leaves the other settings automatic. */
    private static final String AGGREGATION = AggregationConfig.KEY.name();

    /** In gossip this one does, too. */
    private static final String CONSENSUS_STEP = MethodKeys.CONSENSUS_STEP.name();

    /** In one JVM a checkpoint has the whole state of all peers. On a cluster each peer writes its model more often. */
    private static final String GOSSIP_KEYS =
            "local { steps = auto, delay = auto }, evaluate.every = 500, durability.every = 200\n";

    private AutomaticSettings() {}

    static ConfigObject completed(ConfigObject root, Place place) {
        Object steps = value(root, "local", "steps");
        boolean auto = "auto".equals(steps);
        boolean script = ProcessProblem.NAME.equals(value(root, "problem", "type"));
        boolean gossips = value(root, "topology") != null;
        boolean method = value(root, "method") != null
                && !(value(root, "method") instanceof Map<?, ?> keys
                        && !keys.isEmpty()
                        && (gossips ? Set.of(AGGREGATION, CONSENSUS_STEP) : Set.of(AGGREGATION))
                                .containsAll(keys.keySet()));
        if (!auto && (method || steps != null || !script)) {
            return root;
        }

        if (!script) {
            throw inLocal(root, place, "steps").refuse("= auto is for a script's training loop; give a number");
        }
        if (method) {
            throw inLocal(root, place, "steps")
                    .refuse("= auto chooses the method, too: leave method out, or give a number");
        }
        Object delay = value(root, "local", "delay");
        if (delay != null && !delay.equals("auto")) {
            throw inLocal(root, place, "delay").refuse("= " + delay + " needs a number for local.steps, and a method");
        }
        boolean wide = "float64".equals(value(root, "precision", "wire"));
        String fragments = "fragments = auto\n" + (wide ? "" : "precision.model = float32\n");
        if (gossips) {
            GossipRule rule = new GossipRule(OptionalDouble.empty(), 1, isOfGossipOption(root));
            return root.withFallback(parsed(GOSSIP_KEYS + fragments + new AutomaticChoice(1, 1, 1).method(rule)));
        }
        boolean splits = splits(root, place);
        Config file = root.toConfig().withoutPath("method");
        long workers = WorkerRange.number(root, ExperimentKeys.WORKERS, 1);
        if (workers == 1) { // A count of 1 may also mean an invalid key; parsing reports that later.
            return parsed(ALONE)
                    .withFallback(file.withoutPath("fragments")
                            .withoutPath("precision.model")
                            .withoutPath("participation.senders"))
                    .root();
        }
        for (String key : List.of("participation.fraction", "participation.deadline", "mode")) {
            String section = key.replaceFirst("\\..*", "");
            if (value(root, "slices") == null && value(root, key.split("\\.")) != null) {
                throw place.inside(key, root.get(section).origin())
                        .refuse(
                                "needs a method, such as method.type = sgd with local.steps = 16: the automatic settings wait for all workers");
            }
        }
        // A run with known layers but without fragments was begun by release 024cb729.
        boolean earlier = value(root, "problem", "layers") != null && value(root, "fragments") == null;
        int least = (int) WorkerRange.number(root, ExperimentKeys.WORKERS_MIN, workers);
        ServerRule rule = splits ? ServerRule.SPLIT : earlier ? new ServerRule(false, 1) : ServerRule.mean(least);
        String chosen = (earlier ? "" : fragments) + new AutomaticChoice(1, 1, 1).method(rule);
        boolean sliced = value(root, "slices") != null || value(root, "slice-shares") != null;
        return (sliced ? file : parsed("slices = " + workers).withFallback(file))
                .withFallback(parsed(KEYS + chosen))
                .root();
    }

    /** Whether the command line asks for gossip. An experiment file or a stored run has Choco-SGD as published, unless it names a rule. */
    private static boolean isOfGossipOption(ConfigObject root) {
        return Stream.of("local.steps", "topology.type")
                .allMatch(path -> root.toConfig().hasPath(path)
                        && root.toConfig().getValue(path).origin().description().startsWith(Place.SET));
    }

    /** A run with known layers but without the key has begun with the mean, perhaps in an earlier release. */
    private static boolean splits(ConfigObject root, Place place) {
        if (value(root, "method", AGGREGATION) == null) {
            return value(root, "problem", "layers") == null;
        }
        ConfigValue given = ((ConfigObject) root.get("method")).get(AGGREGATION);
        Place at = place.inside("method", given.origin()).inside(AGGREGATION, given.origin());
        return AggregationConfig.KEY.kind().parse(given, at) != AggregationConfig.Rule.MEAN;
    }

    /** What an experiment's text must say of its automatic method: the consensus step, and the rule unless the text gives it without the key. */
    static String methodText(Experiment experiment) {
        if (experiment.gossips()) {
            return "method." + CONSENSUS_STEP + " = "
                    + experiment.method().settings().textOf(CONSENSUS_STEP) + "\n"
                    + (AggregationConfig.splits(experiment) ? AggregationConfig.SPLIT_LINE : "");
        }
        boolean splits = AggregationConfig.splits(experiment);
        return splits == experiment.needsScript()
                ? ""
                : "method." + AGGREGATION + (splits ? " = split\n" : " = mean\n");
    }

    private static Place inLocal(ConfigObject root, Place place, String key) {
        ConfigObject local = (ConfigObject) root.get("local");
        return place.inside("local", local.origin()).inside(key, local.get(key).origin());
    }

    private static Config parsed(String keys) {
        return ConfigFactory.parseString(
                keys, ConfigParseOptions.defaults().setOriginDescription("the automatic settings"));
    }

    /** Null if the file has no such value. */
    private static Object value(ConfigObject root, String... path) {
        ConfigValue value = root;
        for (String key : path) {
            value = value instanceof ConfigObject section ? section.get(key) : null;
        }
        return value == null ? null : value.unwrapped();
    }
}
