package laconic.job.setup;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import laconic.actor.rules.Roster;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.ExperimentKeys;
import laconic.job.MemberRange;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.ModuleOption;
import laconic.store.RunRecord;

/** What a {@code laconic join} command says to train, as an experiment and as words. */
public record JoinTraining(
        ExperimentOptions experiment, List<String> arguments, boolean allowDifferent, MemberRange members) {

    public static boolean leavesSharesOpen(Experiment given) {
        return given.isAutomatic()
                && given.slices() == given.workers()
                && given.settings().get(ExperimentKeys.SLICE_SHARES) == null;
    }

    public JoinTraining with(MemberRange others) {
        return new JoinTraining(experiment, arguments, allowDifferent, others);
    }

    public JoinTraining with(ExperimentOptions other) {
        return new JoinTraining(other, arguments, allowDifferent, members);
    }

    public RunRecord.Command command(boolean continues) {
        return new RunRecord.Command(members.toString(), continues, training(), project());
    }

    /** What follows {@code laconic join} on the other machines. */
    public String wordsOfOthers() {
        return ofOthers().training(experiment.typed(), true);
    }

    /** What the other machines type. A machine checks its command before it connects, so that command must be complete in itself. */
    private JoinTraining ofOthers() {
        List<String> own = new ArrayList<>(experiment.overrides());
        own.removeIf(SharedSettings::isShared);
        JoinTraining others =
                new JoinTraining(ExperimentOptions.of(experiment.typed(), own), arguments, allowDifferent, members);
        try {
            others.read();
            return others;
        } catch (BadInputException e) {
            return this;
        }
    }

    public String project() {
        return Path.of(experiment.named() ? experiment.typed() : "")
                .toAbsolutePath()
                .normalize()
                .toString();
    }

    /** What this command trains, wherever its file is. */
    public String training() {
        String file =
                experiment.named() ? Path.of(experiment.typed()).getFileName().toString() : "";
        return training(file, false).replace('\n', ' ');
    }

    /** The words of this command that say what to train, with this name for its file. A stored command has only {@code --set} and {@code -m}. */
    private String training(String file, boolean isPrinted) {
        List<String> words = new ArrayList<>(allowDifferent ? List.of("--allow-different") : List.of());
        Optional<String> module = experiment.module();
        experiment.overrides().stream()
                .filter(each -> module.isEmpty() || !each.startsWith(ExperimentOptions.MODULE))
                .forEach(each -> words.addAll(List.of("--set", each)));
        int last = words.size() - 1;
        if (isPrinted && last > 0 && words.get(last).matches("problem\\.processes-per-worker=\\d+")) {
            words.set(last - 1, "--processes-per-worker");
            words.set(last, words.get(last).split("=")[1]);
        }
        if (module.isPresent()) {
            words.addAll(List.of(ModuleOption.NAME, module.get()));
        } else if (experiment.named()) {
            words.add(file);
        }
        words.addAll(arguments);
        return words.stream()
                .map(word -> word.matches("[\\w./:=,@%+-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    public Experiment read() {
        return options(List.of()).readForCluster();
    }

    /** @param more overrides that follow the user's */
    public ExperimentOptions options(List<String> more) {
        List<String> overrides = new ArrayList<>();
        if (experiment.named() && ExperimentOptions.isScript(experiment.file())) {
            overrides.add("workers=" + members.max());
        }
        if (!arguments.isEmpty()) {
            overrides.add(ExperimentOptions.scriptArguments(arguments));
        }
        overrides.addAll(experiment.overrides());
        if (members.grows()) {
            Experiment given =
                    ExperimentOptions.of(experiment.file(), overrides).readForCluster();
            overrides.addAll(members.overrides(given.workers()));
            checkSlices(given);
        }
        overrides.addAll(more);
        return ExperimentOptions.of(experiment.file(), overrides);
    }

    /** Refuses a slice whose worker may never come. */
    private void checkSlices(Experiment given) {
        int certain = Roster.bounds(given.workers(), members.max())[members.min()];
        if (!leavesSharesOpen(given) && Collections.max(given.sliceLayout().hosts()) >= certain) {
            throw new BadInputException("--members " + members + " may begin with " + certain
                    + (certain == 1 ? " worker, so only that one" : " workers, so only these")
                    + " can serve slices; give the others 0 in slice-shares");
        }
    }

    /** @param inParts whether the slices get parts, unless the user has given their number */
    public Experiment sharing(List<Integer> shares, boolean inParts) {
        List<String> overrides = new ArrayList<>(List.of("local.steps=auto", "slice-shares=" + shares));
        if (inParts && read().settings().get(ExperimentKeys.SLICE_PARTS) == null) {
            overrides.add("slice-parts=auto");
        }
        return options(overrides).readForCluster();
    }

    public String continuingCommand(String run) {
        return ("laconic join --invite ADDRESS --continue --from " + run + " " + training(experiment.typed(), true))
                .strip();
    }
}
