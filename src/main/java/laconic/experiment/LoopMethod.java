package laconic.experiment;

import java.util.OptionalDouble;
import laconic.script.process.ModelDescription;

/**
 * Decides how a method runs in a script's training loop, once that script has described itself.
 *
 * <table>
 * <caption>For an experiment without the section {@code local}</caption>
 * <tr><th>the loop</th><th>with a {@link Preset}</th><th>without one</th></tr>
 * <tr><td>has a closure</td><td>gradients, at the script's learning rate</td><td>gradients, at {@code method.step}</td></tr>
 * <tr><td>has none</td><td>local steps, if the method can take them</td><td>refused</td></tr>
 * </table>
 */
public final class LoopMethod {

    private static final String CLOSURE = """
            Give laconic.sync one optimizer, and move the loop's forward and backward pass into a function:
                def closure():
                    optimizer.zero_grad()
                    loss = criterion(model(inputs), targets)
                    loss.backward()
                    return loss
                loss = optimizer.step(closure)      # was: optimizer.step()""";

    private LoopMethod() {}

    /**
     * @param script null for a built-in problem, and for a script that does not run here
     * @param isAlone whether the run has one process, and so no link
     */
    public static Experiment resolved(Experiment experiment, ModelDescription script, boolean isAlone) {
        if (experiment.hasScript() && !experiment.needsScript() || hasLocal(experiment)) {
            return experiment;
        }
        Preset preset = experiment.preset().orElse(null);
        boolean takesSteps = preset != null && preset.paper() == Preset.Paper.LOCAL_STEPS;
        if (script == null || !script.loop()) {
            if (takesSteps) {
                throw refuse(experiment, "takes local steps, which need a training loop or the section local");
            }
            return experiment;
        }
        if (script.hasClosure() && !takesSteps) {
            return onGradients(experiment, script.learningRate());
        }
        if (!LocalConfig.suits(experiment.method().entry())) {
            throw refuse(experiment, "needs gradients at two points of a step, and so a closure. " + CLOSURE);
        }
        if (preset == null) {
            throw experiment
                    .settings()
                    .place(ExperimentKeys.LOCAL)
                    .refuse("is missing: a loop without optimizer.step(closure) needs local.steps in the experiment,"
                            + " such as local.steps = 16");
        }
        return onLocalSteps(experiment, isAlone);
    }

    private static boolean hasLocal(Experiment experiment) {
        return experiment.settings().get(ExperimentKeys.LOCAL) != null;
    }

    private static BadInputException refuse(Experiment experiment, String why) {
        return experiment
                .preset()
                .map(preset -> new BadInputException("--method " + preset.name() + " " + why))
                .orElseGet(() -> experiment
                        .settings()
                        .place(ExperimentKeys.METHOD)
                        .refuse("type = " + experiment.methodName() + " " + why));
    }

    private static Experiment onLocalSteps(Experiment experiment, boolean isAlone) {
        Settings settings = experiment.settings().with(ExperimentKeys.LOCAL, LocalConfig.ofPreset(isAlone), null);
        Experiment stepping = lacksStep(experiment.method()) ? withStep(experiment, 1, null) : experiment;
        return experiment.with(settings.with(ExperimentKeys.METHOD, stepping.method(), null));
    }

    private static Experiment onGradients(Experiment experiment, OptionalDouble rate) {
        Settings problem = experiment.problem().settings();
        if (problem.get(ProcessProblem.WEIGHT_DECAY) > 0) {
            throw problem.place(ProcessProblem.WEIGHT_DECAY)
                    .refuse("is for a served model; give it to the script's own optimizer");
        }
        if (experiment.preset().isEmpty() || !lacksStep(experiment.method())) {
            return experiment;
        }
        double step = rate.orElseThrow(() ->
                refuse(experiment, "needs a learning rate above 0 in the script's optimizer, or --set method.step"));
        Experiment stepping = withStep(experiment, step, "the script's learning rate");
        Part<Problems.Builder> rated =
                experiment.problem().with(problem.with(ProcessProblem.LEARNING_RATE, step, null));
        return stepping.with(stepping.settings().with(ExperimentKeys.PROBLEM, rated, null));
    }

    private static boolean lacksStep(Part<MethodMaker> method) {
        Settings how = method.settings();
        return MethodKeys.takesSteps(method.entry())
                ? how.get(MethodKeys.STEP).theory()
                : how.get(MethodKeys.INVERSE_SMOOTHNESS) == null
                        && how.get(MethodKeys.SMOOTHNESS).isEmpty();
    }

    private static Experiment withStep(Experiment experiment, double step, String note) {
        Part<MethodMaker> method = experiment.method();
        Settings how = MethodKeys.takesSteps(method.entry())
                ? method.settings().with(MethodKeys.STEP, StepConfig.constant(step), note)
                : method.settings().with(MethodKeys.INVERSE_SMOOTHNESS, step, null);
        return experiment.with(experiment.settings().with(ExperimentKeys.METHOD, method.with(how), null));
    }
}
