package laconic.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import laconic.node.LoopProgress;
import laconic.node.Report;
import laconic.node.Tally;
import laconic.node.Validation;
import laconic.report.directory.AtomicFile;
import laconic.report.directory.RunDirectory;
import laconic.report.directory.SummaryJson;
import laconic.report.directory.ValidationCsv;
import laconic.report.directory.Warning;
import laconic.trial.Trial;

/** Records a run's training scripts in the run directory: their output, progress, validation loss, detected setup, warnings and exit code. */
final class ScriptRecord {

    /** One warning per line, written at once, so that a resumed run still has them. */
    private static final String WARNINGS = "warnings.txt";

    private static final int WARNINGS_MAX = 100;

    private final Path directory;
    private final Trial trial;
    private final Set<String> warnings = new LinkedHashSet<>();
    private final ValidationCsv validations;
    private String understood;
    private String pace;
    private Tally tally;
    private int exitCode;
    private boolean progressBegun;

    ScriptRecord(Path directory, Trial trial) throws IOException {
        this.directory = directory;
        this.trial = trial;
        validations = new ValidationCsv(directory);
        if (Files.exists(directory.resolve(WARNINGS))) {
            warnings.addAll(Files.readAllLines(directory.resolve(WARNINGS)));
        }
        Path summary = directory.resolve("summary.json"); // left by an interruption
        if (trial.experiment().hasLoop() && !trial.runsScripts() && Files.exists(summary)) {
            understood = (String) SummaryJson.read(summary).get("script");
        }
    }

    void take(Report.Script report) throws IOException {
        Validation validation = Validation.in(report);
        if (validation != null) {
            validations.add(report.worker(), validation);
            return;
        }
        if (Tally.in(report) != null) {
            tally = Tally.in(report);
            return;
        }
        switch (report.kind()) {
            case OUTPUT -> {
                if (!trial.runsScripts()) { // Else the scripts write these files themselves.
                    String name = RunDirectory.SCRIPT_OUTPUT;
                    append(report.worker() == 0 ? name : name.replace(".", "-" + report.worker() + "."), report.text());
                }
            }
            case UNDERSTOOD -> {
                if (report.namesPace()) {
                    pace = report.text();
                } else if (understood == null && !report.namesDevices() && !report.namesChange()) {
                    understood = report.text();
                }
            }
            case WARNING -> {
                String line = report.text().replaceAll("\\R", " ");
                if (warnings.size() < WARNINGS_MAX && warnings.add(line)) {
                    append(WARNINGS, line + "\n");
                }
            }
            case CHOICE -> {
                Path file = directory.resolve("experiment.conf");
                AtomicFile.write(file, Report.Script.withoutChoice(Files.readString(file)) + report.text());
            }
            case PROGRESS -> {
                // An earlier release may have written the file or the report. Parsing adds the columns that it lacks.
                if (!progressBegun) {
                    String earlier = RunDirectory.progress(directory).text();
                    AtomicFile.write(directory.resolve(RunDirectory.PROGRESS), LoopProgress.HEADER + earlier);
                    progressBegun = true;
                }
                append(RunDirectory.PROGRESS, LoopProgress.parse(report.text()).text());
            }
            case EXIT -> exitCode = exitCode == 0 ? report.code() : exitCode;
        }
    }

    private void append(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    List<Validation> validations() {
        return validations.all();
    }

    /** Null unless the scripts have ended the run. */
    Tally tally() {
        return tally;
    }

    int exitCode() {
        return exitCode;
    }

    /** Laconic's own warnings, and those that Python has printed. */
    List<Warning> warnings() throws IOException {
        List<Warning> all = new ArrayList<>(warnings.stream().map(Warning::new).toList());
        all.addAll(Warning.ofScript(directory));
        return all;
    }

    /** Adds the fields of {@code summary.json}. */
    void addTo(Map<String, Object> summary) throws IOException {
        Map<Integer, Double> shares = RunDirectory.progress(directory).shares();
        if (!shares.isEmpty()) {
            summary.put(
                    "step_shares",
                    IntStream.range(0, trial.n())
                            .mapToObj(worker -> Math.round(1000 * shares.getOrDefault(worker, 0.0)) / 1000.0)
                            .toList());
        }
        validations.addTo(summary);
        if (understood != null) {
            summary.put("script", understood);
        }
        if (pace != null) {
            summary.put("pace", pace);
        }
        if (exitCode != 0) {
            summary.put("script_exit_code", exitCode);
        }
    }
}
