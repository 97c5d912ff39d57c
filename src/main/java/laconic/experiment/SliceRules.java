package laconic.experiment;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import laconic.compress.Compressor;
import laconic.method.DoubleSqueeze;
import laconic.method.ServerMethod;

/**
 * Checks whether an experiment's model can be cut into slices, ranges or fragments. The method must be {@link ServerMethod.Coordinatewise}. Compressors
 * must work on a part of a vector.
 */
public final class SliceRules {

    /** Compressors that need a vector's shape, or send one part of it. */
    private static final Set<String> WHOLE = Set.of("power-sgd", "fragment", "adaptive-random");

    private SliceRules() {}

    static void check(Settings experiment) {
        checkFragments(experiment);
        Long slices = experiment.get(ExperimentKeys.SLICES);
        if (slices == null) {
            return;
        }
        Place place = experiment.place(ExperimentKeys.SLICES);
        checkMethod(experiment, ExperimentKeys.SLICES);
        if (slices > experiment.get(ExperimentKeys.WORKERS)) {
            throw place.refuse("= " + slices + " is more than workers = " + experiment.get(ExperimentKeys.WORKERS));
        }
        if (ExperimentKeys.asynchronous(experiment.get(ExperimentKeys.MODE))) {
            throw place.refuse("= " + slices + " contradicts mode.type = asynchronous: slices share their rounds");
        }
        checkCompressors(experiment, "slices");
    }

    private static void checkFragments(Settings experiment) {
        Long fragments = experiment.get(ExperimentKeys.FRAGMENTS);
        if (fragments == null) {
            return;
        }
        Place place = experiment.place(ExperimentKeys.FRAGMENTS);
        Part<MethodMaker> method = experiment.get(ExperimentKeys.METHOD);
        if (LocalConfig.isAutomatic(experiment) != (fragments == LocalConfig.AUTO)) {
            throw place.refuse(
                    fragments == LocalConfig.AUTO
                            ? "= auto is for the automatic settings, which have no method; give a number"
                            : "= " + fragments + " needs a number for local.steps, and method.type = double-squeeze");
        }
        if (!Methods.is(method.entry(), DoubleSqueeze.class)) {
            throw place.refuse("= " + fragments + " contradicts method.type = " + method.name()
                    + "; take double-squeeze, whose residuals hold what waits for its turn");
        }
        checkCompressors(experiment, "fragments");
        for (Key<Part<Function<Settings, Compressor>>> key : List.of(MethodKeys.UP, MethodKeys.DOWN)) {
            Part<Function<Settings, Compressor>> compressor = method.settings().get(key);
            if (Extensions.all().has(compressor.entry()) || CompressorKeys.isByLayers(compressor)) {
                throw method.settings()
                        .place(key)
                        .refuse("= " + compressor.name() + " cannot compress a fragment; take block-signs, or another"
                                + " built-in compressor with a number for blocks, such as blocks = 256");
            }
        }
    }

    /** Refuses a method or compressor that needs the whole vector, which {@code key} cuts. Messages call the pieces {@code parts}. */
    public static void checkCoordinatewise(Settings experiment, Key<Long> key, String parts) {
        checkMethod(experiment, key);
        checkCompressors(experiment, parts);
    }

    private static void checkMethod(Settings experiment, Key<Long> key) {
        Part<MethodMaker> method = experiment.get(ExperimentKeys.METHOD);
        if (!Methods.is(method.entry(), ServerMethod.Coordinatewise.class)) {
            String fit = Methods.entries().stream()
                    .filter(entry -> Methods.is(entry, ServerMethod.Coordinatewise.class))
                    .map(Entry::name)
                    .collect(Collectors.joining(", "));
            Long value = experiment.get(key);
            throw experiment
                    .place(key)
                    .refuse((value == null ? "" : "= " + value + " ") + "contradicts method.type = " + method.name()
                            + ", which does not work coordinate by coordinate on one gradient a round; take one of "
                            + fit);
        }
    }

    private static void checkCompressors(Settings experiment, String parts) {
        Settings method = experiment.get(ExperimentKeys.METHOD).settings();
        for (Key<Part<Function<Settings, Compressor>>> key : List.of(MethodKeys.UP, MethodKeys.DOWN)) {
            if (method.has(key)) {
                check(method.get(key), method.place(key), "the whole vector, which " + parts + " do not have; take ");
            }
        }
    }

    private static void check(Part<Function<Settings, Compressor>> compressor, Place place, String whole) {
        Settings settings = compressor.settings();
        if (WHOLE.contains(compressor.name())) {
            throw place.refuse(
                    "type = " + compressor.name() + " needs " + whole + "top-k, rand-k, qsgd or scaled-sign");
        }
        if (settings.has(CompressorKeys.K) && settings.get(CompressorKeys.K) != null) {
            throw settings.place(CompressorKeys.K).refuse("counts coordinates of " + whole + "ratio");
        }
        List<Long> blocks = settings.has(CompressorKeys.BLOCKS) ? settings.get(CompressorKeys.BLOCKS) : null;
        if (blocks != null && blocks.size() > 1) {
            throw settings.place(CompressorKeys.BLOCKS).refuse("has sizes that cover " + whole + "one size, or layers");
        }
        if (settings.has(CompressorKeys.THEN) && settings.get(CompressorKeys.THEN) != null) {
            check(settings.get(CompressorKeys.THEN), settings.place(CompressorKeys.THEN), whole);
        }
    }
}
