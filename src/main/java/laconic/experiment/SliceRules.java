package laconic.experiment;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import laconic.compress.Compressor;
import laconic.compress.Wire;
import laconic.method.ChocoSgd;
import laconic.method.DoubleSqueeze;
import laconic.method.ServerMethod;
import laconic.script.choice.LocalStepPlan;

/**
 * Checks whether an experiment's model can be cut into slices, ranges or fragments. The method must be {@link ServerMethod.Coordinatewise}. Compressors
 * must work on a part of a vector.
 */
public final class SliceRules {

    /** Compressors that need a vector's shape, or send one part of it. */
    private static final Set<String> WHOLE = Set.of("power-sgd", "fragment", "adaptive-random");

    static final int SLICES_MAX = 4_000;
    static final int PARTS_MAX = 64;

    /** The fewest coordinates of a part under {@code slice-parts = auto}. A smaller part would not pay for its own messages. */
    private static final int PART_MIN = 250_000;

    private SliceRules() {}

    /** Checks {@code slice-shares}, and sets {@code slices} to the count of its positive numbers. */
    static Settings withCountOfShares(Settings experiment) {
        List<Long> shares = experiment.get(ExperimentKeys.SLICE_SHARES);
        if (shares == null) {
            return experiment;
        }
        Place place = experiment.place(ExperimentKeys.SLICE_SHARES);
        long workers = experiment.get(ExperimentKeys.WORKERS);
        if (shares.size() != workers) {
            throw place.refuse("has length " + shares.size() + ", but workers = " + workers
                    + "; it must have one number for each worker");
        }
        long count = shares.stream().filter(share -> share > 0).count();
        if (count == 0 || count > SLICES_MAX) {
            throw place.refuse("has " + count + " positive numbers; it must have from 1 to " + SLICES_MAX
                    + ", one for each worker that serves a slice");
        }
        Long slices = experiment.get(ExperimentKeys.SLICES);
        if (slices != null && slices != count) {
            throw experiment
                    .place(ExperimentKeys.SLICES)
                    .refuse("= " + slices + " contradicts slice-shares, whose positive numbers give slices = " + count
                            + "; leave slices out");
        }
        return experiment.with(ExperimentKeys.SLICES, count, null);
    }

    /** The key with which the experiment asks for slices. */
    private static Key<?> askingKey(Settings experiment) {
        return experiment.given(ExperimentKeys.SLICE_SHARES) ? ExperimentKeys.SLICE_SHARES : ExperimentKeys.SLICES;
    }

    private static BadInputException refuseSlices(Settings experiment, String why) {
        Key<?> key = askingKey(experiment);
        return experiment.place(key).refuse("= " + experiment.textOf(key.name()) + " " + why);
    }

    /** Replaces {@code slice-parts = auto} by a number. One part leaves no key, as in the texts of stored runs. */
    public static Experiment withParts(Experiment experiment, long dimension) {
        Long given = experiment.settings().get(ExperimentKeys.SLICE_PARTS);
        if (given == null || given > 1) {
            return experiment;
        }
        int slices = experiment.slices();
        // The automatic settings have many short rounds, and each part adds milliseconds to a round.
        int ofSingle = LocalConfig.isAutomatic(experiment.settings()) ? 8 : 16;
        long parts = given == 1 || experiment.workers() == 1
                ? 1
                : Math.min(slices == 1 ? ofSingle : 4, dimension / slices / PART_MIN);
        return experiment.with(experiment.settings().with(ExperimentKeys.SLICE_PARTS, parts > 1 ? parts : null, null));
    }

    /** Refuses more slices than the model has coordinates. */
    public static void checkDimension(Experiment experiment, long dimension) {
        if (experiment.slices() > dimension) {
            String asks = experiment.settings().given(ExperimentKeys.SLICE_SHARES) ? "has more slices" : "is more";
            throw refuseSlices(experiment.settings(), asks + " than the " + dimension + " coordinates");
        }
        if (experiment.sliceLayout().count() > dimension) {
            throw experiment
                    .settings()
                    .place(ExperimentKeys.SLICE_PARTS)
                    .refuse("gives " + experiment.sliceLayout().count() + " parts in all, which is more than the "
                            + dimension + " coordinates");
        }
    }

    static void check(Settings experiment) {
        checkFragments(experiment);
        Long slices = experiment.get(ExperimentKeys.SLICES);
        if (slices == null && experiment.get(ExperimentKeys.SLICE_PARTS) != null) {
            throw experiment
                    .place(ExperimentKeys.SLICE_PARTS)
                    .refuse("needs slices or slice-shares; without them leave it out");
        }
        if (slices == null) {
            return;
        }
        if (slices == 1 && !experiment.given(ExperimentKeys.SLICE_SHARES)) {
            throw refuseSlices(
                    experiment,
                    "is not allowed without slice-shares; it must be a whole number from 2 to " + SLICES_MAX);
        }
        checkMethod(experiment, askingKey(experiment));
        if (slices > experiment.get(ExperimentKeys.WORKERS)) {
            throw refuseSlices(experiment, "is more than workers = " + experiment.get(ExperimentKeys.WORKERS));
        }
        if (ExperimentKeys.asynchronous(experiment.get(ExperimentKeys.MODE))) {
            throw refuseSlices(experiment, "contradicts mode.type = asynchronous: slices share their rounds");
        }
        checkCompressors(experiment, "slices");
    }

    private static void checkFragments(Settings experiment) {
        Long fragments = experiment.get(ExperimentKeys.FRAGMENTS);
        if (fragments == null) {
            Settings precision = experiment.get(ExperimentKeys.PRECISION);
            if (precision.get(ExperimentKeys.MODEL) == Wire.FLOAT32) {
                throw precision
                        .place(ExperimentKeys.MODEL)
                        .refuse("= float32 needs fragments; without them leave it out");
            }
            return;
        }
        Place place = experiment.place(ExperimentKeys.FRAGMENTS);
        Part<MethodMaker> method = experiment.get(ExperimentKeys.METHOD);
        String typed = experiment.textOf(ExperimentKeys.FRAGMENTS.name());
        if (fragments == LocalStepPlan.CHANGING
                && experiment.get(ExperimentKeys.PROBLEM).name().equals(ProcessProblem.NAME)) {
            throw place.refuse("= changing is for built-in problems; for a script give a number, or leave it out");
        }
        if (LocalConfig.isAutomatic(experiment) != (fragments == LocalConfig.AUTO)) {
            throw place.refuse(
                    fragments == LocalConfig.AUTO
                            ? "= auto is for the automatic settings, which have no method; give a number"
                            : "= " + typed + " needs a number for local.steps, and method.type = double-squeeze");
        }
        boolean gossips = Methods.is(method.entry(), ChocoSgd.class)
                && experiment.get(ExperimentKeys.PROBLEM).name().equals(ProcessProblem.NAME);
        if (!gossips && !Methods.is(method.entry(), DoubleSqueeze.class)) {
            throw place.refuse("= " + typed + " contradicts method.type = " + method.name()
                    + "; take double-squeeze, whose residuals hold what waits for its turn");
        }
        checkCompressors(experiment, "fragments");
        for (Key<Part<Function<Settings, Compressor>>> key :
                gossips ? List.of(MethodKeys.GOSSIP) : List.of(MethodKeys.UP, MethodKeys.DOWN)) {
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

    private static void checkMethod(Settings experiment, Key<?> key) {
        Part<MethodMaker> method = experiment.get(ExperimentKeys.METHOD);
        if (!Methods.is(method.entry(), ServerMethod.Coordinatewise.class)) {
            String fit = Methods.entries().stream()
                    .filter(entry -> Methods.is(entry, ServerMethod.Coordinatewise.class))
                    .map(Entry::name)
                    .collect(Collectors.joining(", "));
            Object value = experiment.get(key);
            throw experiment
                    .place(key)
                    .refuse((value == null ? "" : "= " + value + " ") + "contradicts method.type = " + method.name()
                            + ", which does not work coordinate by coordinate on one gradient a round; take one of "
                            + fit);
        }
    }

    private static void checkCompressors(Settings experiment, String parts) {
        Settings method = experiment.get(ExperimentKeys.METHOD).settings();
        for (Key<Part<Function<Settings, Compressor>>> key :
                List.of(MethodKeys.UP, MethodKeys.DOWN, MethodKeys.GOSSIP)) {
            if (method.getOr(key, null) != null) {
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
