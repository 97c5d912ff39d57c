package laconic.app;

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
import laconic.node.GlobalSnapshot;
import laconic.node.Report;
import laconic.store.Checkpoint;
import laconic.trial.ResumeRules;

/** A run that is to end later, or otherwise, than it did or would have: {@code resume --set stop.rounds=…}. */
final class ResumeOverrides {

    /** What a longer run's experiment says of the one whose state it goes on from: the hashes of that one, and of itself. */
    private static final String BEGUN = "# goes on with the run of experiment %s as %s\n";

    private final RunFolder folder;
    private final Experiment experiment;
    private final String text;

    private ResumeOverrides(RunFolder folder, Experiment experiment, String text) {
        this.folder = folder;
        this.experiment = experiment;
        this.text = text;
    }

    /** @throws BadInputException if the run cannot go on so */
    static ResumeOverrides of(RunFolder folder, List<String> changes) throws IOException {
        Path conf = folder.file("experiment.conf");
        String before = Files.readString(conf);
        Experiment old = Experiment.read(conf, List.of());
        Experiment longer = Experiment.read(conf, changes);
        long done;
        try (Checkpoint kept = Checkpoint.open(folder.state(), contract(before), old.workers() + 1)) {
            done = kept.newest().map(GlobalSnapshot::round).orElse(0L);
        }
        ResumeRules.check(old, longer, done, folder.hasEnded() ? folder.stopReason() : "");
        String text = noted(longer.text(), withoutChoice(before).replaceFirst("^# goes on with .*\\R", ""));
        String begun = String.format(BEGUN, contract(before).replaceFirst(".* ", ""), hash(text));
        return new ResumeOverrides(folder, longer, begun + text);
    }

    Experiment experiment() {
        return experiment;
    }

    /** Makes the directory that of the longer run, whose state {@link RunFolder#checkpoint} then has. */
    void begin() throws IOException {
        Path aside = folder.file("experiment.conf.tmp");
        Files.writeString(aside, text);
        folder.reopen();
        Files.move(
                aside,
                folder.file("experiment.conf"),
                StandardCopyOption.REPLACE_EXISTING,
                StandardCopyOption.ATOMIC_MOVE);
    }

    /** What a state must agree with that runs of this text go on from. */
    static String contract(String text) {
        String own = hash(text);
        String begun = text.lines().findFirst().orElse("");
        String[] words = begun.split(" ");
        boolean longer = words.length > 2
                && begun.equals(
                        String.format(BEGUN, words[words.length - 3], own).strip());
        return "experiment " + (longer ? words[words.length - 3] : own);
    }

    /** Of an experiment's text without its comments, and without the settings that its run has added. */
    static String hash(String text) {
        return Experiment.hash(withoutChoice(text).replaceAll("(?m)^\\s*#.*\\R", ""));
    }

    private static String withoutChoice(String text) {
        return text.replaceFirst("(?ms)^" + Report.Script.CHOSEN + ".*", "");
    }

    /** A text with the comments that an earlier one has above the same lines, which say how numbers were computed. */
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
