package laconic.experiment;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A paper's method with that paper's compressors: the value of {@code --method}, and of an experiment's key {@code preset}. A preset has no
 * step size, unless its paper fixes one. {@link LoopMethod} takes the step size from the script.
 *
 * @param title the method's name in its paper
 * @param arxiv the number of that paper
 * @param keys the lines of an experiment file
 */
public record Preset(String name, String title, String arxiv, Paper paper, String keys) {

    /** The rounds that a method has in its paper. */
    public enum Paper {
        /** Each worker takes a gradient in each round. */
        GRADIENTS,
        /** The same, but a round may sample some of the workers. */
        SAMPLED_GRADIENTS,
        /** Each worker takes many steps of its own optimizer in each round. */
        LOCAL_STEPS
    }

    /** Else the server would go on applying a lost worker's last gradient. */
    private static final String LOST = "participation.lost = leave\n";

    private static final String QSGD_BOTH = """
              up { type = qsgd, levels = 16, blocks = 512 }
              down { type = qsgd, levels = 16, blocks = 512 }
            }
            """;

    public static final List<Preset> ALL = List.of(
            new Preset(
                    "mcm", "MCM", "2102.12528", Paper.SAMPLED_GRADIENTS, "method {\n  type = mcm\n" + QSGD_BOTH + LOST),
            new Preset(
                    "rand-mcm",
                    "Rand-MCM",
                    "2102.12528",
                    Paper.SAMPLED_GRADIENTS,
                    "method {\n  type = rand-mcm\n" + QSGD_BOTH + LOST),
            new Preset("ef", "SGD with error feedback", "2002.12410", Paper.GRADIENTS, """
                    method {
                      type = ef-sgd
                      up { type = top-k, ratio = 0.05, then { type = natural-dithering } }
                    }
                    """ + LOST),
            new Preset("marina-p", "MARINA-P", "2402.06412", Paper.GRADIENTS, """
                    method {
                      type = marina-p
                      down { type = perm-k }
                    }
                    """ + LOST),
            new Preset("m3", "M3", "2402.06412", Paper.GRADIENTS, """
                    method {
                      type = m3
                      up { type = rand-k, ratio = 0.25, then { type = natural } }
                      down { type = perm-k, then { type = natural } }
                    }
                    """ + LOST),
            new Preset("2direction", "2Direction", "2305.12379", Paper.GRADIENTS, """
                    method {
                      type = 2direction
                      strong-convexity = 0
                      sync-probability = 0.1    # With the theory's 1/3, the dense rounds undo the downlink's savings.
                      up { type = rand-k, ratio = 0.333 }
                      down { type = top-k, ratio = 0.333 }
                    }
                    """ + LOST),
            new Preset("choco", "Choco-SGD", "1907.09356", Paper.GRADIENTS, """
                    method {
                      type = choco-sgd
                      consensus-step = 0.45
                      gossip { type = scaled-sign, blocks = layers }
                    }
                    topology.type = ring
                    """),
            new Preset("diloco", "DiLoCo", "2311.08105", Paper.LOCAL_STEPS, """
                    method { type = sgd, step = 0.7, momentum = 0.9, nesterov = true }
                    """ + LOST),
            new Preset("sparseloco", "SparseLoCo", "2508.15706", Paper.LOCAL_STEPS, """
                    method {
                      type = ef-sgd
                      step = 1
                      residual-decay = 0.95
                      up { type = top-k, k = 128, blocks = 4096, then { type = block-signs, bits = 2 } }
                      down { type = top-k, k = 512, blocks = 4096, then { type = block-signs, bits = 3 } }
                    }
                    """ + LOST));

    static final Key<Preset> KEY = Key.optional(
            "preset",
            Kind.of(
                    "one of " + names(),
                    value -> named(String.valueOf(value.unwrapped())).orElse(null),
                    Preset::name),
            "a paper's method with its compressors, as --method gives it; the other keys refine it. laconic list presets prints each");

    /** Ignores the case, because papers write MCM. */
    public static Optional<Preset> named(String name) {
        return ALL.stream().filter(each -> each.name.equalsIgnoreCase(name)).findFirst();
    }

    public static String names() {
        return ALL.stream().map(Preset::name).collect(Collectors.joining(", "));
    }

    public String source() {
        return "arXiv:" + arxiv;
    }

    /** The override that stands for {@code --method}. */
    public String override() {
        return KEY.name() + "=" + name;
    }

    public boolean gossips() {
        return root().containsKey(ExperimentKeys.TOPOLOGY.name());
    }

    /** Whether an experiment still has this preset's types of compressors. */
    public boolean hasCompressorsOf(Experiment experiment) {
        Config own = root().toConfig().getConfig(ExperimentKeys.METHOD.name());
        Settings method = experiment.method().settings();
        return Stream.of(MethodKeys.UP, MethodKeys.DOWN, MethodKeys.GOSSIP)
                .filter(key -> own.hasPath(key.name()) && method.get(key) != null)
                .allMatch(key -> own.getString(key.name() + ".type")
                        .equals(method.get(key).name()));
    }

    private ConfigObject root() {
        return Hocon.parse(keys, "the preset " + name, List.of());
    }

    /** A file with the keys of the preset that it names. A run that has begun has all its keys, and keeps them. */
    static ConfigObject fill(ConfigObject file, Place whole) {
        ConfigValue name = file.get(KEY.name());
        if (name == null || name.unwrapped() == null || AutomaticRules.hasBegun(file)) {
            return file;
        }
        Preset preset = KEY.kind().parse(name, whole.inside(KEY.name(), name.origin()));
        return LocalConfig.withChosenSteps(preset.refined(file, whole));
    }

    /** A compressor or graph with a type of its own replaces the preset's whole section, whose other keys would not fit. */
    private ConfigObject refined(ConfigObject file, Place whole) {
        String method = ExperimentKeys.METHOD.name();
        ConfigObject own = root();
        ConfigObject ownMethod = (ConfigObject) own.get(method);
        ConfigValue given = file.get(method);
        if (given == null || given.unwrapped() == null) {
            return file.withoutKey(method).withFallback(own);
        }
        if (given instanceof ConfigObject section) {
            requireType(section.get("type"), ownMethod.get("type"), whole.inside(method, given.origin()));
            for (String key : section.keySet()) {
                if (section.get(key) instanceof ConfigObject part && part.containsKey("type")) {
                    ownMethod = ownMethod.withoutKey(key);
                }
            }
        }
        return file.withFallback(own.withValue(method, ownMethod));
    }

    private void requireType(ConfigValue given, ConfigValue own, Place method) {
        if (given != null && !String.valueOf(given.unwrapped()).equalsIgnoreCase(String.valueOf(own.unwrapped()))) {
            throw method.inside("type", given.origin())
                    .refuse("= " + Place.shown(given) + " contradicts the preset " + name + "; leave one of them out");
        }
    }
}
