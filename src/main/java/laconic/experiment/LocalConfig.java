package laconic.experiment;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Locale;
import laconic.method.Method;
import laconic.script.choice.GossipRule;
import laconic.script.choice.LocalStepPlan;
import laconic.script.choice.PresetRule;
import laconic.script.choice.RoundRule;
import laconic.script.choice.ServerRule;

/** The experiment's section {@code local}: the local optimizer steps that replace each gradient, and their delay. */
public final class LocalConfig {

    private static final long STEPS_MAX = 1_000_000;

    static final long AUTO = LocalStepPlan.AUTO;

    static final Key<Long> STEPS = Key.required(
            "steps",
            orAuto(Kind.whole(1, STEPS_MAX)),
            "steps in place of each gradient, or of a script's optimizer. auto: a training loop's automatic settings,"
                    + " or with a preset as many as the link needs");
    static final Key<Long> DELAY = Key.optional(
            "delay",
            orAuto(Kind.whole(0, STEPS_MAX)),
            "steps before a worker merges the answer, at most local.steps; auto: a training loop merges on arrival; default 0");
    static final Key<Boolean> RESIDUAL_IN_MODEL = Key.optional(
            "residual-in-model", Kind.flag(), "true: with local steps, what a worker has not sent stays in its model");
    public static final Key<Double> STEP =
            Key.optional("step", Kind.above(0), "size of a local step; not for problem type process");
    static final List<Key<?>> KEYS = List.of(STEPS, STEP, DELAY);

    /** A server step that applies less than this fraction of the local displacement is probably a mistake. */
    private static final double FOLLOWS = 0.5;

    /** The steps of a preset's round in one process, as of a script without a method. */
    private static final long STEPS_WITHOUT_LINK = 16;

    private LocalConfig() {}

    /** The section of a preset that takes local steps. */
    static Settings ofPreset(boolean isAlone) {
        Defaults none = Defaults.of("the preset");
        Defaults keys = isAlone
                ? none.with(STEPS, STEPS_WITHOUT_LINK)
                : none.with(STEPS, AUTO).with(DELAY, AUTO);
        return ExperimentKeys.LOCAL
                .kind()
                .parse(keys.section(), Place.of("local", keys.section().origin()));
    }

    /** For a file with a preset: a section without steps has them chosen. Chosen steps go on while the answer travels. */
    static ConfigObject withChosenSteps(ConfigObject file) {
        if (!(file.get(ExperimentKeys.LOCAL.name()) instanceof ConfigObject local)) {
            return file;
        }
        ConfigValue steps = local.get(STEPS.name());
        Defaults none = Defaults.of("the preset");
        Defaults chosen =
                none.withSection(ExperimentKeys.LOCAL, none.with(STEPS, AUTO).with(DELAY, AUTO));
        return steps == null || "auto".equals(steps.unwrapped()) ? file.withFallback(chosen.section()) : file;
    }

    static Kind<Long> orAuto(Kind<Long> number) {
        return orWord("auto", AUTO, number);
    }

    /** A number, or a word that parses to {@code mark}. */
    static Kind<Long> orWord(String word, long mark, Kind<Long> number) {
        return Kind.of(
                number.allowed() + ", or " + word,
                value -> word.equals(value.unwrapped())
                        ? Long.valueOf(mark)
                        : Hocon.as(number, value).orElse(null),
                value -> value == mark ? word : number.text(value));
    }

    /** The delay τ of a section, which may be null; {@link #AUTO} for auto. */
    static int delay(Settings local) {
        return local == null || local.get(DELAY) == null ? 0 : local.get(DELAY).intValue();
    }

    static boolean isAutomatic(Settings experiment) {
        return choosesSteps(experiment) && experiment.get(Preset.KEY) == null;
    }

    static boolean choosesSteps(Settings experiment) {
        Settings local = experiment.get(ExperimentKeys.LOCAL);
        return local != null && local.get(STEPS) == AUTO;
    }

    private static boolean hasResidualInModel(Settings experiment) {
        return experiment.get(ExperimentKeys.METHOD).settings().getOr(RESIDUAL_IN_MODEL, false);
    }

    /** Whether a worker can skip a fragment, and send that progress in a later turn. */
    public static boolean keepsUnsent(Settings experiment) {
        return experiment.get(ExperimentKeys.FRAGMENTS) != null && hasResidualInModel(experiment);
    }

    public static LocalStepPlan rounds(Experiment experiment) {
        return new LocalStepPlan(
                experiment.choosesSteps() ? LocalStepPlan.AUTO : experiment.localSteps(),
                experiment.localDelay(),
                hasResidualInModel(experiment.settings()) || experiment.gossipsInFragments(),
                experiment.fragments(),
                experiment.sliceLayout(),
                rule(experiment),
                experiment.senders());
    }

    private static RoundRule rule(Experiment experiment) {
        if (experiment.gossipsInFragments()) {
            return new GossipRule(
                    experiment.method().settings().get(MethodKeys.CONSENSUS_STEP),
                    Topologies.period(experiment.topology(), experiment.workers()),
                    AggregationConfig.splits(experiment));
        }
        if (experiment.preset().isPresent()) {
            return new PresetRule();
        }
        return AggregationConfig.splits(experiment) ? ServerRule.SPLIT : ServerRule.mean(experiment.workersMin());
    }

    /** Refuses settings that need a script with a training loop. */
    public static void checkServed(Settings experiment) {
        Settings local = experiment.get(ExperimentKeys.LOCAL);
        if (isAutomatic(experiment)) {
            throw experiment
                    .place(ExperimentKeys.METHOD)
                    .refuse("is missing: a run chooses its settings only for a script"
                            + " with laconic.sync or laconic.steps; take method.type = sgd with a step");
        }
        if (delay(local) != 0 || choosesSteps(experiment)) {
            throw local.place(choosesSteps(experiment) ? STEPS : DELAY)
                    .refuse((choosesSteps(experiment) ? "= auto " : "")
                            + "is for a script with laconic.sync or laconic.steps; this one serves its model");
        }
    }

    private static void checkDelay(Settings local, boolean script) {
        int delay = delay(local);
        if (delay == AUTO && !script) {
            throw local.place(DELAY)
                    .refuse("= auto is for a script's training loop; give a number from 0 to " + local.get(STEPS));
        }
        if (delay > local.get(STEPS) && local.get(STEPS) != AUTO) {
            throw local.place(DELAY).refuse("= " + delay + " is more than local.steps = " + local.get(STEPS));
        }
    }

    /** Whether a method takes local steps itself, or accepts their displacement as its gradient. */
    public static boolean suits(Entry<MethodMaker> method) {
        return !Methods.is(method, Method.OfGradients.class);
    }

    /** Whether a method takes the local steps itself, to correct each of them. */
    static boolean corrects(Entry<MethodMaker> method) {
        return Methods.is(method, Method.OfLocalSteps.class);
    }

    /** With local steps, the method's step size defaults to 1. */
    static Settings withDefaultStep(Settings experiment) {
        Part<MethodMaker> method = experiment.get(ExperimentKeys.METHOD);
        Settings how = method.settings();
        return experiment.get(ExperimentKeys.LOCAL) == null || !how.has(MethodKeys.STEP) || how.given(MethodKeys.STEP)
                ? experiment
                : experiment.with(
                        ExperimentKeys.METHOD,
                        method.with(how.with(MethodKeys.STEP, StepConfig.constant(1), null)),
                        null);
    }

    /** A warning if the method applies little of the local displacement, as with a step size meant for gradients; else null. */
    public static String caution(Settings experiment) {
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

    static void check(Settings experiment) {
        Settings local = experiment.get(ExperimentKeys.LOCAL);
        Part<MethodMaker> method = experiment.get(ExperimentKeys.METHOD);
        Settings how = method.settings();
        if (local == null && hasResidualInModel(experiment)) {
            throw how.place(RESIDUAL_IN_MODEL)
                    .refuse(
                            "= true needs local steps, such as local.steps = 2: a worker without them has no model of its own");
        }
        if (local == null) {
            return;
        }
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
        if (!script && local.get(STEPS) == AUTO) {
            throw local.place(STEPS).refuse("must be a number: auto is for a script's training loop");
        }
        checkDelay(local, script);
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
            throw local.place(STEP)
                    .refuse("is missing; it must be " + STEP.kind().allowed());
        }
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
