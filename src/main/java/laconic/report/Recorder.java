package laconic.report;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import laconic.experiment.Decimal;
import laconic.experiment.Experiment;
import laconic.experiment.data.SplitFile;
import laconic.experiment.trial.Trial;
import laconic.math.Vectors;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.Limit;
import laconic.node.event.Logged;
import laconic.node.event.RunEvent;
import laconic.node.event.Validation;
import laconic.node.event.Wording;
import laconic.node.event.WorkerNames;
import laconic.report.directory.IncidentMark;
import laconic.report.directory.InvalidRunException;
import laconic.report.directory.LoggedCsv;
import laconic.report.directory.LoggedCurves;
import laconic.report.directory.MeanModel;
import laconic.report.directory.ParticipationCsv;
import laconic.report.directory.RoundsCsv;
import laconic.report.directory.RunDirectory;
import laconic.report.directory.SiteSummary;
import laconic.report.directory.SummaryJson;
import laconic.report.directory.TopologyFile;
import laconic.report.directory.Warning;
import laconic.report.page.RunReport;

/**
 * Writes the run directory from the nodes' reports. The experiment is written at once, rows as they arrive, and model, summary and report
 * at the end or on an interruption. Thread-safe.
 */
public final class Recorder implements Consumer<Report> {

    static final String INCIDENTS = "incidents.csv";
    private static final int INCIDENTS_LOGGED = 10_000;
    private static final int MARKS_MAX = 5_000;

    private final Path directory;
    private final Trial trial;
    private final RoundsCsv rounds;
    private final Writer log;
    private ParticipationCsv participation;
    private EventFile events;
    private final List<Warning> warnings = new ArrayList<>();
    private Row last;
    private MeanModel mean;
    private Report.Finished finished;
    private boolean worse;
    /** The nodes that were missing at the end, without workers that never came. */
    private List<Report.Absent> absent = List.of();

    private Setbacks setbacks;

    /** Null unless the scripts have ended the run. */
    private StepCount steps;

    private int incidents;
    private long declined;
    private Report.Incident lastDeclined;
    private int printed;
    private final Set<IncidentMark> marks = new LinkedHashSet<>();
    private final SavedModels models;
    private final ScriptRecord script;
    private final LoggedCsv logged;
    private boolean closed;
    private boolean isSimulated;

    /** Null unless a training loop is continued. */
    private FilesBeforeResume earlier;

    /** Begins a run directory. The directory must exist and contain no run. */
    public Recorder(Path directory, Trial trial) throws IOException {
        this(directory, trial, createFiles(directory, trial), new SavedModels(directory, trial));
        if (recordsParticipation(trial)) {
            participation = ParticipationCsv.create(directory.resolve(ParticipationCsv.NAME));
        }
    }

    private static boolean recordsParticipation(Trial trial) {
        return !trial.experiment().gossips() && trial.sampling() != null && trial.slices() == null;
    }

    private static RoundsCsv createFiles(Path directory, Trial trial) throws IOException {
        Files.writeString(
                directory.resolve("experiment.conf"), trial.experiment().text());
        if (trial.rows().isPresent()) {
            SplitFile.write(trial.rows().orElseThrow(), directory.resolve("split.txt"));
        }
        return RoundsCsv.create(directory.resolve("rounds.csv"));
    }

    private Recorder(Path directory, Trial trial, RoundsCsv rounds, SavedModels models) throws IOException {
        this.directory = directory;
        this.trial = trial;
        this.rounds = rounds;
        this.models = models;
        script = new ScriptRecord(directory, trial);
        logged = new LoggedCsv(directory);
        log = Files.newBufferedWriter(
                directory.resolve("log.txt"), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        if (trial.mixing() != null) {
            TopologyFile.of(trial.mixing()).write(directory.resolve("topology.json"));
        }
        Experiment experiment = trial.experiment();
        log("laconic " + Version.text() + ", Java " + Runtime.version() + ": " + trial.headline());
        for (String note : trial.notes()) {
            log(note);
        }
        if (Double.isNaN(trial.optimum()) && !experiment.hasScript()) { // A script's optimum is never known.
            warnings.add(new Warning("The optimum is not known: " + trial.optimumNote() + "."));
        }
    }

    /**
     * Continues the directory of an interrupted run, or of a finished run that is extended.
     *
     * @param round of the checkpoint; -1 to start again. Later rows are dropped, and so is a final row outside the evaluation schedule
     * @throws InvalidRunException if rows up to that round are missing
     */
    public static Recorder resume(Path directory, Trial trial, long round) throws IOException {
        return resume(directory, trial, round, due(trial, round));
    }

    /** Like {@link #resume(Path, Trial, long)} for a run that continued on a cluster, which sends the rows after {@code round}. */
    public static Recorder follow(Path directory, Trial trial, long round) throws IOException {
        return resume(directory, trial, round, round);
    }

    private static long due(Trial trial, long round) {
        return round < 0 ? -1 : round - round % trial.experiment().evaluateEvery();
    }

    private static Recorder resume(Path directory, Trial trial, long round, long newest) throws IOException {
        FilesBeforeResume earlier = trial.experiment().hasLoop() ? new FilesBeforeResume(directory) : null;
        Path file = directory.resolve("rounds.csv");
        SavedModels models = new SavedModels(directory, trial);
        rows(file).forEach(models::updateBest); // The models of dropped rows are still on disk.
        RoundsCsv rounds = RoundsCsv.continueAfter(file, newest);
        long due = due(trial, round);
        if (rounds.lastRound() != due && rounds.lastRound() != newest) {
            throw new InvalidRunException(file + " has no row of round " + due + ", after which the run is to go on");
        }
        Recorder recorder = new Recorder(directory, trial, rounds, models);
        recorder.earlier = earlier;
        Path incidents = directory.resolve(INCIDENTS);
        if (Files.exists(incidents)) {
            // On a cluster, the loops of slices train on while their hub is at an earlier round. No hub repeats a
            // vacancy.
            boolean hasHappened = trial.slices() != null && trial.experiment().hasLoop() && !trial.runsScripts();
            IncidentMark.read(incidents).stream()
                    .filter(mark -> mark.round() < round
                            || Double.isNaN(mark.round())
                            || hasHappened
                            || mark.kind().equals(Absences.VACANT))
                    .forEach(recorder.marks::add);
            IncidentMark.write(incidents, recorder.marks); // Later incidents may not happen again.
        }
        if (recordsParticipation(trial)) {
            recorder.participation =
                    ParticipationCsv.continueAfter(directory.resolve(ParticipationCsv.NAME), round - 1);
        }
        List<Row> before = recorder.rows();
        recorder.last = before.isEmpty() ? null : before.get(before.size() - 1);
        recorder.log("resumed " + (round < 0 ? "from the beginning" : "after round " + round));
        return recorder;
    }

    /** Gives a run that is about to continue a warning, which stays through all later interruptions. */
    public static void addWarning(Path directory, String text) throws IOException {
        Files.writeString(
                directory.resolve(ScriptRecord.NEW_WARNINGS),
                text + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** The rows of an interrupted run, without a line that was cut short. */
    private static List<Row> rows(Path file) throws IOException {
        return RoundsCsv.lastRound(file) < 0 ? List.of() : RoundsCsv.read(file);
    }

    /** The rows so far, also those from before an interruption. */
    public synchronized List<Row> rows() throws IOException {
        return rounds.lastRound() < 0 ? List.of() : RoundsCsv.read(directory.resolve("rounds.csv"));
    }

    /** Waits until all rows so far are on the disk. */
    public void force() {
        try {
            rounds.force();
            if (participation != null) {
                participation.force();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Also writes TensorBoard's event file. Call before the first report. */
    public synchronized void recordEvents() throws IOException {
        boolean isFirst = !EventFile.isIn(directory); // as on the machine that has taken over the lead
        events = new EventFile(directory, Clock.systemUTC());
        if (isFirst) {
            events.append(logged.read());
        }
    }

    @Override
    public synchronized void accept(Report report) {
        if (closed) {
            return;
        }
        try {
            if (participation != null) {
                participation.append(report);
            }
            if (report instanceof Report.Evaluated evaluated) {
                if (evaluated.row().round() <= rounds.lastRound()) {
                    return; // a restarted server resends rows that may have been lost
                }
                models.keep(evaluated.row()); // first, because a row implies that its model exists
                last = evaluated.row();
                rounds.append(last);
                if (events != null) {
                    events.append(last);
                }
            } else if (report instanceof Report.ModelFile model) {
                models.take(model);
            } else if (report instanceof Report.Incident incident) {
                log(incident);
            } else if (report instanceof Report.Script told && told.event() instanceof Logged.Lines numbers) {
                logged.add(numbers.lines());
                if (events != null) {
                    events.append(numbers.lines());
                }
            } else if (report instanceof Report.Script printed) {
                script.take(printed);
                List<IncidentMark> ofFault = IncidentMark.of(printed.event());
                for (IncidentMark each : ofFault) {
                    mark(each);
                }
                if (printed.event() instanceof RunEvent.News news) {
                    log((ofFault.isEmpty() ? "round " + printed.round() + ": " : "") + names().in(news));
                }
            } else if (report instanceof Report.Finished end) {
                finished = end.named(names());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Marks the experiment's injected faults on the curves. */
    public synchronized void markInjectedFaults() {
        isSimulated = true;
        marks.addAll(IncidentMark.of(trial.experiment().faults()));
    }

    private void mark(IncidentMark mark) throws IOException {
        if (marks.size() < MARKS_MAX && marks.add(mark)) {
            IncidentMark.append(directory.resolve(INCIDENTS), mark);
        }
    }

    /** For a training loop in real time: each injected fault with its cost. Valid once this recorder is closed. */
    public synchronized List<String> faultCosts() throws IOException {
        return trial.experiment().hasLoop() && !isSimulated
                ? new FaultSummary(marks, RunDirectory.progress(directory))
                        .costs(trial.experiment().faults(), last)
                : List.of();
    }

    private void log(Report.Incident incident) throws IOException {
        if (incident.kind() == Report.Incident.Kind.DECLINED) {
            declined++;
            lastDeclined = incident;
        }
        boolean vacant = isVacancy(incident);
        incidents += vacant ? 0 : 1;
        IncidentMark mark = vacant
                ? new IncidentMark(incident.round(), Double.NaN, Absences.VACANT, incident.node())
                : incident.isEndOfLoop() ? null : IncidentMark.of(incident);
        if (mark != null) { // A training loop's curves are over time.
            mark(
                    trial.experiment().hasLoop() && !isSimulated && !vacant && Absences.isChange(mark)
                            ? mark.at(incident.nanos())
                            : mark);
        }
        if (vacant) {
            log(at(incident.nanos()) + "worker " + incident.node() + " has not come yet");
        } else if (incidents <= INCIDENTS_LOGGED) {
            log(at(incident.nanos()) + "round " + incident.round() + ", node " + incident.node() + ": "
                    + incident.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ') + ": " + incident.detail());
        } else if (incidents == INCIDENTS_LOGGED + 1) {
            log("further incidents are not logged");
        }
    }

    private boolean isVacancy(Report.Incident incident) {
        return (incident.kind() == Report.Incident.Kind.WORKER_LOST
                        || incident.kind() == Report.Incident.Kind.PEER_LOST)
                && !incident.isEndOfLoop()
                && new Absences(marks).isVacancy(incident, trial.experiment().workersMin());
    }

    private void log(String line) throws IOException {
        log.write(line + System.lineSeparator());
        log.flush(); // The process may be killed.
    }

    /** Formats a time of the run's own clock. */
    private static String at(long nanos) {
        return String.format(Locale.ROOT, "%.3f s, ", nanos / 1e9);
    }

    /** The exit code of the first script that has failed; 0 if none has. */
    public synchronized int scriptExitCode() {
        return script.exitCode();
    }

    /** Why a continued run has refused its scripts before their first step; else null. Closing then leaves the earlier results. */
    public synchronized String refusal() {
        return earlier == null ? null : script.refusal();
    }

    /** The round of a script's model file; -1 where there is none. */
    public synchronized long modelRound() {
        return trial.experiment().hasScript() ? models.round() : -1;
    }

    /** Completes an interrupted run's directory. {@code newest} supplies a model that may be newer than the last row's; null for none. */
    public void interrupt(Supplier<Report.ModelFile> newest) throws IOException {
        Report.ModelFile model = finished() == null ? newest.get() : null;
        if (model != null && model.round() > modelRound()) {
            accept(model);
        }
        close(Wording.INTERRUPTED);
    }

    /** The last evaluated round; null if there is none. */
    public synchronized Row last() {
        return last;
    }

    /** The peers' mean model of a gossip run, once this recorder is closed; else null. */
    public synchronized MeanModel mean() {
        return mean;
    }

    /** The best model's fields in {@code summary.json}; null if none is retained. */
    public synchronized Map<String, Object> best() {
        return models.best();
    }

    /** The newest that the hub has reported. */
    public synchronized WorkerNames names() {
        return script.names();
    }

    /** The loss of a trainer's last evaluation, as the report has it; NaN for none. */
    public synchronized double validationLoss() {
        return script.validations.all().stream()
                .mapToDouble(Validation::loss)
                .reduce(Double.NaN, (older, newer) -> newer);
    }

    public synchronized Optional<Limit> limit() {
        return script.limit();
    }

    public synchronized SiteSummary sites() {
        return script.sites();
    }

    /** The end that the hub reported; null where there is none. */
    public synchronized Report.Finished finished() {
        return finished;
    }

    /** Whether a warning is from before the run was resumed. */
    public boolean isEarlier(Warning warning) {
        return script.isEarlier(warning);
    }

    /** The warnings that neither the run's start nor its end has printed. Valid once this recorder is closed. */
    public synchronized List<Warning> unprintedWarnings() {
        return List.copyOf(warnings.subList(printed, warnings.size()));
    }

    /** The digest of the final model; empty where the run did not get that far. */
    public synchronized String digest() {
        return finished == null ? "" : finished.digest();
    }

    /** Completes the directory; a second call does nothing. {@code reason} says why the run ended if the hub reported no end. */
    public synchronized void close(String reason) throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        rounds.close();
        if (participation != null) {
            participation.close();
        }
        if (events != null) {
            events.close();
        }
        if (refusal() != null) {
            log("refused: " + refusal());
            log.close();
            earlier.restore();
            return;
        }
        String why = finished == null ? reason : finished.reason();
        mean = last == null ? null : MeanModel.of(last, trial.problem());
        warn(why);
        Reach reach = last == null ? null : Reach.of(last, modelRound(), RunDirectory.progress(directory));
        boolean isDeserted = finished != null && finished.cause() == Report.Finished.Cause.DESERTED;
        log((last == null ? "" : at(Math.round(1e9 * reach.seconds()))) + "ended: "
                + (isDeserted ? finished.ending() : why)
                + (incidents > 0 ? "; " + incidents + " incidents" : ""));
        log.close();
        if (!digest().isEmpty()) {
            models.end(finished);
        }
        if (last == null) {
            return;
        }
        if (marks.isEmpty()) {
            Files.deleteIfExists(directory.resolve(INCIDENTS));
        } else {
            IncidentMark.write(directory.resolve(INCIDENTS), marks);
        }
        Experiment experiment = trial.experiment();
        Report.Outcome outcome = finished == null ? Report.Outcome.FAILED : finished.outcome();
        Map<String, Object> summary =
                SummaryJson.fields(last, experiment.name(), experiment.methodName(), experiment.seed());
        if (outcome != Report.Outcome.STOPPED
                && !RunDirectory.progress(directory).lines().isEmpty()) {
            reach.correct(summary, last);
        }
        summary.put("digest", digest());
        summary.put("version", Version.text());
        summary.put("outcome", outcome.name().toLowerCase(Locale.ROOT));
        summary.put("stop_reason", why);
        double optimum = trial.optimum();
        summary.put("optimum", Double.isNaN(optimum) ? OptionalDouble.empty() : OptionalDouble.of(optimum));
        summary.put(MeanModel.FIELD, mean == null ? OptionalDouble.empty() : mean.gapOfPeers());
        summary.put("step", trial.step());
        summary.put("workers", trial.n());
        summary.put("epochs_per_round", trial.epochsPerRound());
        summary.put("classes", SummaryJson.labels(trial.sharedProblem().classes()));
        summary.put("features", trial.sharedProblem().features());
        if (models.best() != null) {
            summary.put("best_model", models.best());
        }
        script.addTo(summary);
        LoggedCurves curves = LoggedCurves.of(logged.read());
        curves.addTo(summary);
        if (steps != null) {
            steps.addTo(summary);
        }
        summary.put("rows_trained", setbacks.rowsTrained());
        summary.put(RunReport.FAULTS, faultCosts());
        summary.put("suffered", setbacks.suffered().stream().map(names()::in).toList());
        summary.put("warnings", warnings);
        SummaryJson.write(directory.resolve("summary.json"), summary);
        RunReport.write(
                RunDirectory.read(directory),
                RunDirectory.progress(directory),
                script.validations.all(),
                curves,
                directory.resolve("report.html"));
    }

    /** Whether a run that ended as planned is degraded: a node was absent, failures cost work, or the loss rose. Valid once closed. */
    public synchronized boolean isDegraded() {
        return worse || !absent.isEmpty() || !setbacks.suffered().isEmpty();
    }

    /** What failures have cost the run. Valid once this recorder is closed. */
    public synchronized Setbacks setbacks() {
        return setbacks;
    }

    /** Adds warnings about the whole run, including rows from before it was resumed. */
    private void warnOfHistory() throws IOException {
        List<Row> rows = rows();
        if (rows.isEmpty()) {
            return;
        }
        Row first = rows.get(0);
        Row end = rows.get(rows.size() - 1);
        // The directory of --continue has no row of the start. With own data a row has only one site's loss.
        worse = first.round() == 0
                && end.loss() > first.loss()
                && sites().entries().isEmpty();
        if (worse) {
            warnings.add(new Warning("The loss is higher than at the start: a smaller step may help."));
        }
        // The hub of training loops warns by itself.
        boolean grown = end.get(Column.CONSENSUS_DISTANCE) > first.get(Column.CONSENSUS_DISTANCE);
        if (mean != null && grown && !trial.experiment().hasLoop() && finished.model().length > 0) {
            Warning apart = mean.warning(
                    Vectors.squaredDistance(finished.model(), trial.problem().start()));
            if (apart != null) {
                warnings.add(apart);
            }
        }
    }

    private void warn(String why) throws IOException {
        if (finished == null || finished.outcome() == Report.Outcome.FAILED) {
            warnings.add(new Warning("The run did not end: " + why + "."));
        } else if (finished.outcome() == Report.Outcome.DIVERGED) {
            warnings.add(new Warning("The run diverged: " + why + "."));
        }
        printed = warnings.size();
        dropMarksAfterEnd();
        if (finished != null && finished.outcome() == Report.Outcome.STOPPED) {
            warnOfHistory();
        }
        trial.warnings().forEach(each -> warnings.add(new Warning(each)));
        if (declined > 0 && !why.contains(lastDeclined.detail())) {
            warnings.add(Warning.declined(trial, declined, lastDeclined));
        }
        List<Warning> named = script.warnings();
        warnings.addAll(named);
        if (last != null && modelRound() > last.round() && !Double.isNaN(Row.evaluatedLoss(last))) {
            warnings.add(new Warning("model.safetensors has the model after round " + modelRound()
                    + ". The last evaluation is of round " + last.round() + "."));
        }
        warnOfLosses();
        warnings.replaceAll(each -> named.contains(each) ? each : new Warning(names().in(each.text()), each.nodes()));
        for (Warning warning : warnings) {
            log("warning: " + warning.text());
        }
    }

    private void warnOfLosses() throws IOException {
        Experiment experiment = trial.experiment();
        Absences absences = new Absences(marks);
        if (finished != null) {
            absent = finished.absent().stream()
                    .filter(each -> !absences.hasNeverCome(each.node()))
                    .toList();
        }
        boolean isDealt =
                experiment.hasLoop() && RunDirectory.progress(directory).isDealt();
        boolean skips = experiment.hasLoop()
                && last != null
                && !isDealt
                && (!absences.isEmpty() || experiment.workersMin() < trial.n());
        setbacks = Setbacks.of(
                script.troubles(),
                skips ? absences.missedRounds(Math.max(last.round(), modelRound()), absent) : Map.of(),
                skips ? Setbacks.rowsTrained(RunDirectory.progress(directory), trial.n()) : OptionalDouble.empty());
        if (script.tally() != null && finished != null && finished.isDeserted()) {
            steps = StepCount.of(
                            script.tally(),
                            script.untrained(),
                            setbacks.rowsTrained(),
                            finished.cause() == Report.Finished.Cause.EARLY)
                    .without(script.sites());
            setbacks = setbacks.and(steps.shortfall());
        }
        setbacks.suffered().forEach(each -> warnings.add(new Warning(each)));
        setbacks = setbacks.withBatches(script.troubles()).withLostStates(script.troubles());
        if (!absent.isEmpty() && (!isDealt || sites().entries().isEmpty())) { // Else the hub has named the sites.
            int came = trial.n() - absences.vacancies();
            boolean areReplaced = steps != null && script.untrained().lost() == 0;
            warnings.add(
                    isDealt
                            ? Warning.absentOfDealt(trial, absent, came, areReplaced)
                            : Warning.absent(trial, absent, came));
        }
    }

    /** Drops the marks of faults that were planned for a time after the end. */
    private void dropMarksAfterEnd() {
        if (last == null || !isSimulated) {
            return;
        }
        double end = last.get(Column.TIME_S);
        boolean whole = finished != null && finished.outcome() == Report.Outcome.STOPPED;
        List<IncidentMark> late =
                marks.stream().filter(mark -> mark.timeS() > end).toList();
        late.forEach(marks::remove);
        late.stream()
                .filter(mark -> whole && mark.isFaultStart())
                .findFirst()
                .ifPresent(mark -> warnings.add(new Warning(String.format(
                        Locale.ROOT,
                        "faults has a %s at %s s, but the run ended at %.3g s.",
                        mark.kind(),
                        Decimal.exact(mark.timeS()),
                        end))));
    }
}
