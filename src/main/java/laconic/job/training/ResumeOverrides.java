package laconic.job.training;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.trial.ResumeRules;
import laconic.node.GlobalSnapshot;
import laconic.report.directory.ExperimentFile;
import laconic.report.directory.RunDirectory;
import laconic.store.Checkpoint;

/** Applies the overrides of {@code laconic resume --set}, such as a later {@code stop.rounds}, to an existing run directory. */
public record ResumeOverrides(RunFolder folder, Experiment experiment, String text) {

    /** The first line of an extended run's experiment: the hash of the original experiment, then its own. */
    private static final String ORIGIN_LINE = "# goes on with the run of experiment %s as %s\n";

    /** @throws BadInputException if the run cannot continue with these changes */
    public static ResumeOverrides of(RunFolder folder, List<String> changes) throws IOException {
        Path conf = folder.file(RunDirectory.EXPERIMENT);
        String before = Files.readString(conf);
        Experiment old = Experiment.read(conf, List.of());
        Experiment longer = Experiment.read(conf, changes);
        long done;
        try (Checkpoint checkpoint = Checkpoint.open(folder.state(), contract(before), old.workers() + 1)) {
            done = checkpoint.newest().map(GlobalSnapshot::round).orElse(0L);
        }
        ResumeRules.check(old, longer, done, folder.hasEnded() ? folder.stopReason() : "");
        String text = noted(
                longer.text(), ExperimentFile.parse(before).experiment().replaceFirst("^# goes on with .*\\R", ""));
        String originLine = String.format(ORIGIN_LINE, contract(before).replaceFirst(".* ", ""), hash(text));
        return new ResumeOverrides(folder, longer, originLine + text);
    }

    /** Rewrites the directory for the extended run, whose state is then in {@link RunFolder#checkpoint}. */
    public void begin() throws IOException {
        Path temporary = folder.file("experiment.conf.tmp");
        Files.writeString(temporary, text);
        folder.reopen();
        Files.move(temporary, folder.file(RunDirectory.EXPERIMENT), StandardCopyOption.ATOMIC_MOVE);
    }

    /** The contract that a checkpoint must have for a run of this experiment text to resume from it. */
    static String contract(String text) {
        String own = hash(text);
        String originLine = text.lines().findFirst().orElse("");
        String[] words = originLine.split(" ");
        boolean longer = words.length > 2
                && originLine.equals(
                        String.format(ORIGIN_LINE, words[words.length - 3], own).strip());
        return "experiment " + (longer ? words[words.length - 3] : own);
    }

    /** Hashes an experiment's text without comments and without the settings that its run has added. */
    public static String hash(String text) {
        return Experiment.hash(ExperimentFile.parse(text).experiment().replaceAll("(?m)^\\s*#.*\\R", ""));
    }

    /** Copies the comments on computed values from {@code earlier} to the same lines of {@code text}. */
    private static String noted(String text, String earlier) {
        Map<String, List<String>> notes = new HashMap<>();
        List<String> open = new ArrayList<>();
        for (String line : earlier.lines().toList()) {
            if (line.strip().startsWith("#")) {
                open.add(line);
            } else if (!open.isEmpty()) {
                notes.put(line, open);
                open = new ArrayList<>();
            }
        }
        List<String> lines = new ArrayList<>();
        for (String line : text.lines().toList()) {
            lines.addAll(notes.getOrDefault(line, List.of()));
            lines.add(line);
        }
        return String.join("\n", lines) + "\n";
    }
}
