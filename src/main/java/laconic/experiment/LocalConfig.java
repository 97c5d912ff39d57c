package laconic.experiment;

import java.util.List;
import java.util.Locale;
import laconic.method.Method;

/** The section {@code local}: steps that a node takes on its own, which stand for each of its gradients. */
final class LocalConfig {

    static final Key<Long> STEPS = Key.required(
            "steps",
            Kind.whole(1, 1_000_000),
            "local steps in place of each gradient; for problem type process, steps of the script's optimizer");
    static final Key<Double> STEP =
            Key.optional("step", Kind.above(0), "size of a local step; not for problem type process");
    static final List<Key<?>> KEYS = List.of(STEPS, STEP);

    /** The share of the local steps' way below which a step is hardly meant so. */
    private static final double FOLLOWS = 0.5;

    private LocalConfig() {}

    /** Whether a method takes local steps, or how far they led can stand for its gradients. */
    static boolean suits(Entry<MethodMaker> method) {
        return !Methods.is(method, Method.OfGradients.class);
    }

    /** Whether a method takes the local steps itself, to correct each of them. */
    static boolean corrects(Entry<MethodMaker> method) {
        return Methods.is(method, Method.OfLocalSteps.class);
    }

    /** The experiment's settings, whose method takes the answers as they are where the file does not say its step. */
    static Settings suited(Settings experiment) {
        Part<MethodMaker> method = experiment.get(ExperimentKeys.METHOD);
        Settings how = method.settings();
        return experiment.get(ExperimentKeys.LOCAL) == null || !how.has(MethodKeys.STEP) || how.given(MethodKeys.STEP)
                ? experiment
                : experiment.with(
                        ExperimentKeys.METHOD,
                        method.with(how.with(MethodKeys.STEP, StepConfig.constant(1), null)),
                        null);
    }

    /** What to say where a method hardly follows the local steps, as with a step that was meant for gradients; null for nothing. */
    static String caution(Settings experiment) {
        Settings how = experiment.get(ExperimentKeys.METHOD).settings();
        if (experiment.get(ExperimentKeys.LOCAL) == null
                || !how.has(MethodKeys.STEP)
                || how.has(MethodKeys.SECOND_MOMENTUM) && how.get(MethodKeys.SECOND_MOMENTUM) > 0) {
            return null;
        }
        double step = how.get(MethodKeys.STEP).size();
        double way = step / (1 - MethodKeys.momentum(how));
        return way < FOLLOWS
                ? String.format(
                        Locale.ROOT,
                        "method.step = %s applies only %.0f %% of the displacement of the local steps. Leave it out: its "
                                + "default of 1 applies all of it.",
                        Decimal.exact(step),
                        100 * way)
                : null;
    }

    /** Refuses what contradicts local steps, where the experiment has them. */
    static void check(Settings experiment) {
        Settings local = experiment.get(ExperimentKeys.LOCAL);
        if (local == null) {
            return;
        }
        Part<MethodMaker> method = experiment.get(ExperimentKeys.METHOD);
        if (method.entry().keys().contains(MethodKeys.ROUND_PROBABILITY)) {
            throw local.place()
                    .refuse(
                            "contradicts method.type = " + method.name()
                                    + ", whose local steps are of size method.step, and 1/method.sync-probability a round on average");
        }
        if (!suits(method.entry())) {
            throw local.place()
                    .refuse("contradicts method.type = " + method.name()
                            + ", which needs true gradients; take gd, ef-sgd, ef21, diana or mcm");
        }
        Part<Problems.Builder> problem = experiment.get(ExperimentKeys.PROBLEM);
        if (problem.name().equals(Problems.CONSENSUS)) {
            throw local.place().refuse("says nothing on problem.type = consensus, whose f is 0 everywhere");
        }
        boolean script = problem.name().equals(ProcessProblem.NAME);
        if (script && corrects(method.entry())) {
            throw local.place()
                    .refuse("contradicts method.type = " + method.name()
                            + " with problem.type = process: the script's own"
                            + " optimizer takes the steps, and nothing corrects them; take sgd");
        }
        if (script && local.get(STEP) != null) {
            throw local.place(STEP)
                    .refuse("contradicts problem.type = process: the script's own optimizer has its step");
        }
        if (!script && local.get(STEP) == null) {
            throw local.place().refuse("has no step; it must be " + STEP.kind().allowed());
        }
        Settings how = method.settings();
        if (how.has(MethodKeys.STEP) && how.get(MethodKeys.STEP).theory()) {
            throw how.place(MethodKeys.STEP)
                    .refuse(
                            "= theory contradicts local: the workers send displacements, not gradients. Leave it out, or "
                                    + "give a number");
        }
        int batch = SampleKeys.batch(problem.settings());
        if (batch * local.get(STEPS) > Integer.MAX_VALUE) {
            throw local.place(STEPS)
                    .refuse("= " + local.get(STEPS) + " with problem.batch = " + batch + " draws more than "
                            + Integer.MAX_VALUE + " samples a round");
        }
    }
}
