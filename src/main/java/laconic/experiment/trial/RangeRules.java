package laconic.experiment.trial;

import java.util.ArrayList;
import java.util.List;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.ExperimentKeys;
import laconic.experiment.Place;
import laconic.experiment.Recipe;
import laconic.experiment.Settings;
import laconic.experiment.SliceRules;
import laconic.method.RangedMethod;
import laconic.method.ServerMethod;
import laconic.objective.Problem;
import laconic.script.process.ModelDescription;
import laconic.script.process.ScriptSetup;

/** Decides whether a large model is processed in ranges of coordinates to save memory, and builds the method for a range. */
final class RangeRules {

    /** Parameters of a script's model above which a new run has ranges. */
    static final int LARGE = 10_000_000;

    /** The size limit of one increment, one range's state, or a model file in one message. */
    private static final long ARRAY_BYTES_MAX = 2_000_000_000L;

    private RangeRules() {}

    /** Sets {@code range} if the model needs ranges. A stored run's experiment (one with layers) that lacks the key gets no ranges. */
    static Experiment withDefaultRange(Experiment experiment, long dimension) {
        Settings settings = experiment.settings();
        boolean wanted =
                experiment.needsScript() && dimension > LARGE && experiment.range() == 0 && whyNot(settings) == null;
        return wanted
                ? experiment.with(settings.with(
                        ExperimentKeys.RANGE,
                        defaultRange(dimension),
                        "the model has more than ten million parameters"))
                : experiment;
    }

    /** A multiple of the usual range, which fills the regions of Java's heap. */
    static long defaultRange(long dimension) {
        return ScriptSetup.RANGE * Math.ceilDiv(dimension, (long) ScriptSetup.RANGE * ScriptSetup.RANGES_MAX);
    }

    /** Why an experiment cannot have ranges; null if it can. */
    private static BadInputException whyNot(Settings experiment) {
        try {
            SliceRules.checkCoordinatewise(experiment, ExperimentKeys.RANGE, "ranges");
            return null;
        } catch (BadInputException e) {
            return e;
        }
    }

    /** A sentence on why a script's large model has no ranges; null if the model has ranges, or needs none. */
    static String note(Experiment experiment, long dimension) {
        BadInputException why = experiment.hasScript() && dimension > LARGE && !experiment.gossipsInFragments()
                ? whyNot(experiment.settings())
                : null;
        return why == null
                ? null
                : "the model has no ranges, so it needs about three times the memory: " + why.getMessage();
    }

    /** Whether the model has more than one range. */
    static boolean applies(Experiment experiment, long dimension) {
        return experiment.range() > 0 && experiment.range() < dimension;
    }

    /** Whether the method and its compressors work on a part of the coordinates. */
    static boolean isPossible(Experiment experiment) {
        return whyNot(experiment.settings()) == null;
    }

    /** Refuses a range that the method cannot have, and a model that is too large for the arrays that it needs. */
    static void check(Experiment experiment, long dimension) {
        Settings settings = experiment.settings();
        Place range = settings.place(ExperimentKeys.RANGE);
        if (applies(experiment, dimension)) {
            SliceRules.checkCoordinatewise(settings, ExperimentKeys.RANGE, "ranges");
            long least = (dimension - 1) / ScriptSetup.RANGES_MAX + 1;
            long most = ARRAY_BYTES_MAX / Double.BYTES;
            if (experiment.range() < least || experiment.range() > most) {
                throw range.refuse("= " + experiment.range() + " does not suit " + dimension
                        + " coordinates; it must be from " + least + " to " + most);
            }
        } else if (dimension > ModelDescription.ARRAY_MAX && !isPossible(experiment)) {
            throw new BadInputException("the model has " + dimension + " parameters, but " + experiment.methodName()
                    + " holds it in one array, which has room for " + ModelDescription.ARRAY_MAX
                    + "; the automatic settings without --gossip take a model of any size");
        } else if (dimension * experiment.wire().bits() / Byte.SIZE > ARRAY_BYTES_MAX && experiment.hasScript()) {
            BadInputException why = whyNot(settings);
            throw range.refuse("is needed for " + dimension + " parameters, such as range = " + defaultRange(dimension)
                    + (why == null ? "" : "; but " + why.getMessage()));
        }
    }

    /** The method for the coordinates {@code from} … {@code to} − 1. The recipe must include all computed values. */
    static ServerMethod method(Experiment experiment, Recipe recipe, Problem problem, long from, long to) {
        if (!applies(experiment, problem.size())) {
            return whole(experiment, recipe, problem, from, to);
        }
        List<ServerMethod> ranges = new ArrayList<>();
        for (long first = from; first < to; first += experiment.range()) {
            ranges.add(whole(experiment, recipe, problem, first, Math.min(to, first + experiment.range())));
        }
        return new RangedMethod(ranges);
    }

    /** The method for these coordinates as a single range. */
    static ServerMethod whole(Experiment experiment, Recipe recipe, Problem problem, long from, long to) {
        return (ServerMethod) experiment.method().entry().builder().maker().apply(recipe.of(problem, from, to));
    }
}
