package laconic.job.setup;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.job.MemberRange;
import laconic.job.training.ExperimentOptions;
import laconic.network.routing.WorkerEndpoint;
import laconic.process.Script;
import laconic.process.Scripts;
import laconic.store.RunRecord;
import laconic.store.WorkerFolders;

/**
 * A command's training, checked on this machine. Every role begins with it.
 *
 * @param machine its name, for the run's messages
 * @param continues whether the command has {@code --continue}
 */
public record JoinSetup(
        JoinTraining asked,
        Experiment experiment,
        TrainingCheck check,
        String machine,
        boolean continues,
        ScriptSetting setting,
        Consumer<String> notices) {

    /** @throws BadInputException before any port opens */
    public static JoinSetup of(JoinTraining asked, String machine, boolean continues, Consumer<String> notices) {
        return of(asked, machine, continues, ScriptSetting.NONE, notices);
    }

    private static JoinSetup of(
            JoinTraining asked, String machine, boolean continues, ScriptSetting setting, Consumer<String> notices) {
        Experiment experiment = asked.read();
        Scripts allowed =
                Optional.ofNullable(allowed(experiment)).map(setting::applyTo).orElse(null);
        TrainingCheck check = new TrainingCheck(asked.members(), experiment, allowed, asked.allowDifferent(), notices);
        return new JoinSetup(asked, experiment, check, machine, continues, setting, notices);
    }

    public JoinSetup with(ScriptSetting prepared) {
        return of(asked, machine, continues, prepared, notices);
    }

    /**
     * For a machine that a server endpoint has admitted: takes the first machine's members and settings, and compares all else.
     *
     * @param typed null without {@code --members}
     * @param command this machine's, for a number of members
     */
    public JoinSetup agreed(WorkerEndpoint endpoint, MemberRange typed, Function<MemberRange, JoinTraining> command) {
        TrainingDescription first = TrainingDescription.parse(endpoint.terms());
        if (typed != null && !typed.equals(first.members())) {
            throw new BadInputException("--members " + typed + " differs from the first machine's " + first.members()
                    + (endpoint.hasElection() ? "; give that" : "; leave it out"));
        }
        if (continues && !first.continues()) {
            throw new BadInputException(
                    "the leader's command lacks --continue; give that option to all machines that may lead, or to none");
        }
        JoinSetup setup = of(
                withSettingsOf(first, command.apply(first.members()), notices), machine, continues, setting, notices);
        setup.check.require(first);
        return setup;
    }

    /** This machine's own overrides come last, so that the check finds those that contradict the first machine's. */
    private static JoinTraining withSettingsOf(TrainingDescription first, JoinTraining own, Consumer<String> notices) {
        List<String> all = new ArrayList<>(SharedSettings.checked(first.overrides()));
        all.removeAll(own.experiment().overrides());
        if (all.isEmpty()) {
            return own;
        }
        notices.accept("settings from the first machine: " + String.join("; ", all));
        all.addAll(own.experiment().overrides());
        return own.with(ExperimentOptions.of(own.experiment().typed(), all));
    }

    /** Allows the experiment's folder, or the script's if it lies elsewhere. For a missing script, {@code LACONIC_SCRIPTS} applies. */
    private static Scripts allowed(Experiment checked) {
        Scripts configured = JoinMembers.ofEnvironment().scripts();
        Path script = checked.script();
        if (script == null || !Files.exists(script) && configured != null) {
            return configured;
        }
        Path folder = checked.scripts().directory();
        return Scripts.only(
                String.join(" ", checked.scripts().python()), script.startsWith(folder) ? folder : script.getParent());
    }

    /** The scripts of this machine's workers; null for none. */
    public Scripts scripts(Map<String, String> variables, WorkerFolders folders) {
        return check.scripts() == null
                ? null
                : check.scripts().departing().with(variables).keepingStartIn(folders.root());
    }

    /** Empty for an experiment without a script. */
    public Optional<Script> script() {
        return Optional.of(experiment)
                .filter(Experiment::hasScript)
                .map(each -> each.scriptIn(setting.applyTo(each.scripts())));
    }

    public RunRecord.Command command() {
        return asked.command(continues);
    }

    /** What a server endpoint tells each machine that connects. The parameters are those of {@link TrainingDescription}. */
    public String terms(Long sessionOfSites, String code) {
        return check.terms(asked.experiment().overrides(), continues, sessionOfSites, code);
    }
}
