package laconic.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.compat.StoredText;
import laconic.experiment.trial.Trial;
import laconic.node.Report;
import laconic.node.event.Fault;
import laconic.node.event.Gpus;
import laconic.node.event.Limit;
import laconic.node.event.Logged;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.node.event.SiteTable;
import laconic.node.event.Tally;
import laconic.node.event.Validation;
import laconic.node.event.WorkerNames;
import laconic.report.directory.AtomicFile;
import laconic.report.directory.ExperimentFile;
import laconic.report.directory.LossRises;
import laconic.report.directory.ProgressCsv;
import laconic.report.directory.RunDirectory;
import laconic.report.directory.SiteSummary;
import laconic.report.directory.SummaryJson;
import laconic.report.directory.ValidationCsv;
import laconic.report.directory.Warning;
import laconic.report.page.RunReport;

/** Records a run's training scripts in the run directory: their output, progress, validation loss, detected setup, warnings and exit code. */
final class ScriptRecord {

    /** One warning per line, written at once, so that a resumed run still has them. */
    static final String WARNINGS = "warnings.txt";

    /** The warnings that a command has before its run continues. They are news, so they join the others only then. */
    static final String NEW_WARNINGS = "new-warnings.txt";

    private static final int WARNINGS_MAX = 100;

    private final Path directory;
    private final Trial trial;

    /** Each with its text, which has the workers' names of its time. */
    private final Map<RunEvent.Trouble, String> warnings = new LinkedHashMap<>();

    /** The warnings from before the run was resumed. */
    private final Set<String> earlier;

    private final TextLog log;
    private final WorkerRecord workers;
    final ValidationCsv validations;
    private String understood;
    private String pace;
    private Limit limit;
    private String refusal;
    private Tally tally;
    private RunEvent.Untrained untrained = new RunEvent.Untrained(0, 0);
    private RunEvent.Lacking lacking = RunEvent.Lacking.NOBODY;
    private final Set<RunEvent.Skipped> skips = new LinkedHashSet<>();
    private SiteSummary sites = new SiteSummary(List.of());
    private int exitCode;

    private final ProgressCsv progressTable;
    private final OutputRecord output;

    ScriptRecord(Path directory, Trial trial, TextLog log, WorkerRecord workers) throws IOException {
        this.directory = directory;
        this.trial = trial;
        this.log = log;
        this.workers = workers;
        validations = new ValidationCsv(directory);
        progressTable = new ProgressCsv(directory);
        output = new OutputRecord(directory);
        if (Files.exists(directory.resolve(WARNINGS))) {
            Files.readAllLines(directory.resolve(WARNINGS))
                    .forEach(line -> warnings.put(StoredText.warning(line), line));
        }
        earlier = Set.copyOf(warnings.values());
        if (Files.exists(directory.resolve(NEW_WARNINGS))) {
            for (String line : Files.readAllLines(directory.resolve(NEW_WARNINGS))) {
                add(new RunEvent.Warning(line));
            }
            Files.delete(directory.resolve(NEW_WARNINGS));
        }
        Path summary = directory.resolve("summary.json"); // left by an interruption
        if (trial.experiment().hasLoop() && !trial.runsScripts() && Files.exists(summary)) {
            understood = (String) SummaryJson.read(summary).get("script");
        }
    }

    void take(Report.Script report) throws IOException {
        RunEvent event = report.event();
        WorkerNames names = names();
        switch (event) {
            case Validation validation -> validations.add(report.worker(), validation);
            case SiteTable table -> sites = SiteSummary.of(table);
            case Tally ofAll -> tally = ofAll;
            case RunEvent.Untrained counted -> untrained = counted;
            case RunEvent.Lacking found -> lacking = lacking.and(found);
            case RunEvent.Skipped skipped -> skips.add(skipped);
            case RunEvent.Output(String text) when !trial.runsScripts() -> output.append(report.worker(), text);
            case RunEvent.Output _ -> {} // The scripts write these files.
            case RunEvent.Bar(String text) -> output.setBar(report.worker(), text);
            case RunEvent.Refused _ -> refusal = names.in(event);
            case Limit now -> limit = new Limit(now.cause(), names.in(now));
            case RunEvent.LossRise _ -> LossRises.append(directory, names.in(event));
            case RunEvent.PaceSetter _ -> pace = names.in(event);
            case RunEvent.Understood(String text) -> understood = understood == null ? text : understood;
            case RunEvent.LostState _ ->
                add(new RunEvent.LostState(names.in(event).replaceAll("\\R", " ")));
            case RunEvent.Warning _ when warnings.size() >= WARNINGS_MAX -> {}
            case RunEvent.Warning _ -> add(new RunEvent.Warning(names.in(event).replaceAll("\\R", " ")));
            case RunEvent.Trouble setback -> add(setback);
            case RunEvent.Chosen chosen -> {
                Path file = directory.resolve(RunDirectory.EXPERIMENT);
                AtomicFile.write(
                        file, ExperimentFile.parse(Files.readString(file)).textWith(chosen));
            }
            case LoopProgress progress -> progressTable.add(progress);
            case RunEvent.Exit exit -> exitCode = exitCode == 0 ? exit.code() : exitCode;
            // The recorder's other parts take these events.
            case RunEvent.News _, RunEvent.Vanished _, RunEvent.Replay _ -> {}
            case Logged.Lines _, WorkerNames _, Fault.FirstStep _ -> {}
            // Only the progress line, the live page and the metrics show these events.
            case RunEvent.Accident _, RunEvent.LossAlarm _, RunEvent.Awaited _, RunEvent.Evaluates _, Gpus _ -> {}
        }
    }

    void close() throws IOException {
        progressTable.close();
        output.deleteBars();
    }

    private void add(RunEvent.Trouble warning) throws IOException {
        if (warnings.putIfAbsent(warning, names().in(warning)) == null) {
            append(WARNINGS, warning.text() + "\n");
            log.add("warning: " + warnings.get(warning));
        }
    }

    /** The run's own warnings, also those from before the run was resumed. */
    Collection<RunEvent.Trouble> troubles() {
        return warnings.keySet();
    }

    boolean isEarlier(Warning warning) {
        return earlier.contains(warning.text());
    }

    private void append(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Null unless the scripts have ended the run. */
    Tally tally() {
        return tally;
    }

    Optional<Limit> limit() {
        return Optional.ofNullable(limit);
    }

    WorkerNames names() {
        return workers.names();
    }

    SiteSummary sites() {
        return sites;
    }

    RunEvent.Untrained untrained() {
        return untrained;
    }

    List<RunEvent.Skipped> skips() {
        return List.copyOf(skips);
    }

    RunEvent.Lacking lacking() {
        return lacking;
    }

    /** As {@link RunEvent.Refused}; null for none. */
    String refusal() {
        return refusal;
    }

    int exitCode() {
        return exitCode;
    }

    /** Laconic's own warnings, and those that Python has printed. */
    List<Warning> warnings() throws IOException {
        Stream<Warning> own = warnings.values().stream().map(Warning::new);
        return Stream.concat(own, Warning.ofScript(directory).stream()).toList();
    }

    /** Adds the fields of {@code summary.json}. */
    void addTo(Map<String, Object> summary) throws IOException {
        LoopProgress progress = RunDirectory.progress(directory);
        Map<Integer, Double> ofMachines = workers.numbering().of(progress).shares();
        // A run that has had more machines than numbers cannot give each machine an entry.
        boolean fit = ofMachines.keySet().stream().allMatch(worker -> worker < trial.n());
        Map<Integer, Double> shares = fit ? ofMachines : progress.shares();
        if (!shares.isEmpty()) {
            summary.put(
                    "step_shares",
                    IntStream.range(0, trial.n())
                            .mapToObj(worker -> Math.round(1000 * shares.getOrDefault(worker, 0.0)) / 1000.0)
                            .toList());
        }
        Map<String, Double> byName = new LinkedHashMap<>(names().sum(ofMachines));
        if (!byName.isEmpty()) {
            byName.replaceAll((name, share) -> Math.round(1000 * share) / 1000.0);
            summary.put("machine_shares", byName);
        }
        List<String> named = IntStream.range(0, trial.n()).mapToObj(names()::of).toList();
        if (named.stream().anyMatch(Objects::nonNull)) {
            summary.put(RunReport.WORKER_NAMES, named);
        }
        summary.put(SiteSummary.FIELD, sites.entries());
        if (!sites.score().isEmpty()) {
            summary.put(SiteSummary.SCORE_FIELD, sites.score());
            // The last row has only one site's evaluation.
            Stream.of("loss", "accuracy")
                    .filter(sites.score()::containsKey)
                    .forEach(name ->
                            summary.put(name, OptionalDouble.of(sites.score().get(name))));
        }
        validations.addTo(summary);
        LossRises.addTo(summary, directory);
        if (understood != null) {
            summary.put("script", understood);
        }
        if (pace != null) {
            summary.put("pace", pace);
        }
        if (limit != null) {
            summary.put(RunReport.LIMIT, limit.text());
            summary.put("limit_cause", limit.cause());
        }
        if (exitCode != 0) {
            summary.put("script_exit_code", exitCode);
        }
    }
}
