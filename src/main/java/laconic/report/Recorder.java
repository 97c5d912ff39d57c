package laconic.report;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Consumer;
import java.util.function.Supplier;
import laconic.experiment.Experiment;
import laconic.experiment.data.SplitFile;
import laconic.experiment.trial.Trial;
import laconic.node.PastRows;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.Count;
import laconic.node.event.Limit;
import laconic.node.event.Logged;
import laconic.node.event.LoopProgress;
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
import laconic.report.directory.RunEnd;
import laconic.report.directory.ScriptModelFiles;
import laconic.report.directory.SiteSummary;
import laconic.report.directory.SummaryJson;
import laconic.report.directory.TopologyFile;
import laconic.report.directory.Warning;
import laconic.report.directory.WorkersCsv;
import laconic.report.page.RunReport;

/**
 * Writes the run directory from the nodes' reports. The experiment is written at once, rows as they arrive, and model, summary and report
 * at the end or on an interruption. Thread-safe.
 */
public final class Recorder implements Consumer<Report> {

    private static final int REMARKS_MAX = 1000;

    private final Path directory;
    private final Trial trial;
    private final RoundsCsv rounds;
    private final TextLog log;

    /** The worker that has made each remark first. */
    private final Map<RunEvent.Remark, Integer> remarks = new HashMap<>();

    private final ProgressLog steps;
    private final WorkerRecord workers;
    private final IncidentRecord incidents;
    private final Verdict verdict;
    private ParticipationCsv participation;
    private EventFile events;
    private Row last;
    private MeanModel mean;
    private Report.Finished finished;

    private final SavedModels models;
    private final ScriptRecord script;
    private final LoggedCsv logged;
    private boolean closed;
    private volatile boolean isInterrupted;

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
                directory.resolve(RunDirectory.EXPERIMENT), trial.experiment().text());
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
        log = new TextLog(directory);
        steps = new ProgressLog(log);
        workers = new WorkerRecord(directory, log);
        script = new ScriptRecord(directory, trial, log, workers);
        logged = new LoggedCsv(directory);
        incidents = new IncidentRecord(directory, trial, log, workers);
        verdict = new Verdict(directory, trial, script, incidents);
        if (trial.mixing() != null) {
            TopologyFile.of(trial.mixing()).write(directory.resolve("topology.json"));
        }
        log.addNew(List.of("laconic " + Version.text() + ", Java " + Runtime.version() + ": " + trial.headline()));
        log.addNew(trial.notes());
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
        return round < 0 ? -1 : trial.experiment().cadence().lastIncluded(round);
    }

    private static Recorder resume(Path directory, Trial trial, long round, long newest) throws IOException {
        FilesBeforeResume earlier = trial.experiment().hasLoop() ? new FilesBeforeResume(directory) : null;
        Path file = directory.resolve("rounds.csv");
        SavedModels models = new SavedModels(directory, trial);
        if (RoundsCsv.lastRound(file) >= 0) {
            RoundsCsv.forEach(file, models::updateBest); // The models of dropped rows are still on disk.
        }
        RoundsCsv rounds = RoundsCsv.continueAfter(file, newest);
        long due = round < 0 ? -1 : trial.experiment().cadence().lastRequired(round);
        if (rounds.lastRound() < due && rounds.lastRound() != newest) {
            throw new InvalidRunException(file + " has no row of round " + due + ", after which the run is to go on");
        }
        Recorder recorder = new Recorder(directory, trial, rounds, models);
        recorder.earlier = earlier;
        recorder.incidents.continueAfter(round);
        if (recordsParticipation(trial)) {
            recorder.participation =
                    ParticipationCsv.continueAfter(directory.resolve(ParticipationCsv.NAME), round - 1);
        }
        List<Row> before = recorder.pastRows();
        recorder.last = before.isEmpty() ? null : before.getLast();
        String where = round < 0 ? " from the beginning" : " after round " + round;
        // Training loops are far beyond their last row, and say themselves at which step they go on.
        recorder.log.add("the run is resumed" + (trial.experiment().hasLoop() ? "" : where));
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

    /** The rows so far, also those from before an interruption; thinned if they are very many. */
    public synchronized List<Row> rows() throws IOException {
        return rounds.lastRound() < 0 ? List.of() : RoundsCsv.read(directory.resolve("rounds.csv"));
    }

    /** What a continued run's hub needs of the rows so far. */
    public synchronized List<Row> pastRows() throws IOException {
        PastRows past = new PastRows();
        RoundsCsv.forEach(directory.resolve("rounds.csv"), past::add);
        return past.all();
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
        events = new EventFile(directory, Clock.systemUTC());
        events.appendEarlier(last, logged);
    }

    @Override
    public synchronized void accept(Report report) {
        if (closed) {
            return;
        }
        try {
            workers.take(report).forEach(this::record);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void record(Report report) {
        try {
            if (participation != null) {
                participation.append(report);
            }
            switch (report) {
                case Report.Evaluated(Row row) -> recordRow(row);
                case Report.ModelFile model -> models.take(model);
                case Report.Incident incident -> incidents.take(incident);
                case Report.Script told -> recordEvent(told);
                case Report.Finished end -> finished = end.named(names());
                case Report.RoundClosed _, Report.Checkpointed _ -> {}
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void recordRow(Row row) throws IOException {
        if (row.round() <= rounds.lastRound()) {
            return; // a restarted server resends rows that may have been lost
        }
        models.keep(row); // first, because a row implies that its model exists
        last = row;
        rounds.append(row);
        if (!trial.experiment().hasLoop()) {
            steps.take(row);
        }
        if (events != null) {
            events.append(row);
        }
    }

    private void recordEvent(Report.Script told) throws IOException {
        if (told.event() instanceof Logged.Lines numbers) {
            List<Logged.Line> news = logged.add(numbers.lines());
            if (events != null) {
                events.append(news);
            }
            return;
        }
        script.take(told);
        for (IncidentMark each : IncidentMark.of(told.event())) {
            incidents.markFault(each);
        }
        if (told.event() instanceof RunEvent.Vanished(int worker)) {
            incidents.markVanished(worker, told.round());
        } else if (told.event() instanceof RunEvent.News news && !workers.isReplay() && !repeatsOtherWorker(told)) {
            log.add(names().in(news));
        } else if (told.event() instanceof LoopProgress progress && !workers.isReplay()) {
            steps.take(progress);
        }
    }

    /** Each script makes some remarks, as on a new learning rate. One worker may make a remark again. */
    private boolean repeatsOtherWorker(Report.Script told) {
        if (!(told.event() instanceof RunEvent.Remark remark)) {
            return false;
        }
        if (remarks.size() > REMARKS_MAX) {
            remarks.clear();
        }
        return remarks.computeIfAbsent(remark, any -> told.worker()) != told.worker();
    }

    /** Marks the experiment's injected faults on the curves. */
    public synchronized void markInjectedFaults() {
        incidents.markInjectedFaults();
    }

    /** For a training loop in real time: each injected fault with its cost. Valid once this recorder is closed. */
    public synchronized List<String> faultCosts() throws IOException {
        return incidents.faultCosts(last).stream().map(names()::in).toList();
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
        isInterrupted = true;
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

    /** Gives each machine of the whole run its own numbers. */
    public synchronized WorkersCsv.Numbering numbering() {
        return workers.numbering();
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
        return verdict.unprintedWarnings();
    }

    /** The digest of the final model; empty where the run did not get that far, or the hub does not know it. */
    public synchronized String digest() {
        return finished == null || isDigestOutdated() ? "" : finished.digest();
    }

    /** A hub of slices or peers knows only the digest of its last evaluation. After a failure a script writes a newer model. */
    private boolean isDigestOutdated() {
        boolean holdsModel = trial.slices() == null && !trial.experiment().gossips();
        return !holdsModel
                && finished.outcome() != Report.Outcome.STOPPED
                && last != null
                && modelRound() > last.round();
    }

    /** Completes the directory; a second call does nothing. {@code reason} says why the run ended if the hub reported no end. */
    public synchronized void close(String reason) throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        workers.release().forEach(this::record);
        workers.nameAbsent();
        rounds.close();
        logged.close();
        script.close();
        if (participation != null) {
            participation.close();
        }
        if (events != null) {
            events.close();
        }
        if (refusal() != null) {
            log.add("refused: " + refusal());
            earlier.restore();
            return;
        }
        if (earlier != null) {
            earlier.release();
        }
        String why = finished == null ? reason : finished.reason();
        mean = last == null ? null : MeanModel.of(last, trial.problem());
        boolean isWhole = finished != null && finished.outcome() == Report.Outcome.STOPPED;
        verdict.judge(why, finished, isWhole ? rows() : List.of(), last, mean, modelRound());
        log.addNew(verdict.unprintedWarnings().stream()
                .filter(warning -> !script.isEarlier(warning))
                .map(warning -> "warning: " + warning.text())
                .toList());
        if (verdict.incomplete().isPresent()) {
            log.add(verdict.incomplete().get());
        }
        Reach reach = last == null ? null : Reach.of(last, modelRound(), RunDirectory.progress(directory));
        logEnd(why, reach);
        if (!digest().isEmpty()) {
            models.end(finished);
        }
        if (last == null) {
            return;
        }
        incidents.write();
        writeSummaryAndPage(why, reach);
    }

    /** @param reach null without a row */
    private void logEnd(String why, Reach reach) throws IOException {
        boolean isStop = finished == null && why.equals(Wording.INTERRUPTED);
        if (!isStop) { // A stop names the step from which the run goes on.
            steps.add(numbering().of(RunDirectory.progress(directory)).atEnd());
        }
        if (modelRound() > 0) {
            log.add("the model is saved in " + ScriptModelFiles.in(directory).path());
        }
        log.add((isStop ? "the run was stopped" : "ended: " + (finished == null ? why : finished.ending()))
                + (reach == null ? "" : "; " + Units.seconds(reach.seconds()) + " in all")
                + (incidents.count() > 0 ? "; " + Count.of(incidents.count(), "incident") : ""));
    }

    private void writeSummaryAndPage(String why, Reach reach) throws IOException {
        Experiment experiment = trial.experiment();
        Report.Outcome outcome = finished == null ? Report.Outcome.FAILED : finished.outcome();
        Map<String, Object> summary =
                SummaryJson.fields(last, experiment.name(), experiment.methodName(), experiment.seed());
        if (outcome != Report.Outcome.STOPPED
                && !RunDirectory.progress(directory).lines().isEmpty()) {
            reach.correct(summary, last);
        }
        if (experiment.isAutomatic()) {
            summary.put(RunDirectory.AUTOMATIC, experiment.gossips() ? "auto gossip" : "auto");
        }
        summary.put("digest", digest());
        summary.put("version", Version.text());
        summary.put("outcome", RunEnd.of(finished, isInterrupted).word());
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
        LoggedCurves curves = LoggedCurves.of(logged, numbering());
        curves.addTo(summary);
        verdict.steps().ifPresent(steps -> steps.addTo(summary));
        summary.put("rows_trained", setbacks().rowsTrained());
        summary.put(RunReport.FAULTS, faultCosts());
        summary.put("suffered", setbacks().suffered().stream().map(names()::in).toList());
        verdict.incomplete().ifPresent(sentence -> summary.put("incomplete", sentence));
        summary.put("warnings", verdict.warnings());
        SummaryJson.write(directory.resolve("summary.json"), summary);
        RunReport.write(
                RunDirectory.read(directory),
                numbering().of(RunDirectory.progress(directory)),
                names(),
                script.validations.all(),
                curves,
                directory.resolve("report.html"));
    }

    /** Why the model of a finished run lacks rows, a site or a peer; else empty. Valid once closed. */
    public synchronized Optional<String> incomplete() {
        return verdict.incomplete();
    }

    /** Whether a run that ended as planned is degraded: a node was absent, failures cost work, or the loss rose. Valid once closed. */
    public synchronized boolean isDegraded() {
        return verdict.isDegraded();
    }

    /** What failures have cost the run. Valid once this recorder is closed. */
    public synchronized Setbacks setbacks() {
        return verdict.setbacks();
    }
}
