package laconic.job.training;

import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import laconic.actor.client.ClusterSubmission;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.ParticipationConfig;
import laconic.experiment.trial.Trial;
import laconic.job.Job;
import laconic.network.ClusterException;
import laconic.node.Report;
import laconic.node.Report.Finished.Cause;
import laconic.node.event.RunEvent;
import laconic.node.server.Participation;
import laconic.process.ExitCodes;
import laconic.process.Notice;
import laconic.process.Script;
import laconic.process.Scripts;
import laconic.process.Timeouts;
import laconic.report.Recorder;
import laconic.report.directory.RoundsCsv;
import laconic.report.terminal.ProgressLine;
import laconic.report.terminal.WorkLine;
import laconic.script.message.LoopRequest;
import laconic.script.process.TrainingLoop;
import laconic.store.Checkpoint;
import laconic.store.ExportFolder;
import laconic.store.LargeModel;

/** Drives one run for the commands: assembles the experiment, records reports, shows progress, and returns the exit code. */
public final class Training {

    /** An interruption waits one more second for this many parameters: a large model has longer rounds and a larger file. */
    private static final int PARAMETERS_A_SECOND = 1_000_000;

    private final Experiment experiment;
    private final RunFolder folder;
    private final ShowOptions options;
    private final PrintWriter out;
    private final PrintWriter err;
    private final RunText text;
    private boolean isContinued;
    private boolean isOfMember;
    private IntSupplier shownWorker = () -> 0;
    private UnaryOperator<String> clusterFailure = UnaryOperator.identity();
    private Supplier<String> joinHint = () -> Job.CONTINUATION;
    private WriteTimer writes = new WriteTimer();
    private volatile Recorder recorder;
    private volatile ProgressLine progress;
    private volatile Checkpoint activeCheckpoint;
    private volatile boolean interrupted;
    private volatile boolean isAbandoned;
    private volatile Cause causeOfRejection = Cause.OTHER;
    private volatile Supplier<Report.ModelFile> newestModel = () -> null;
    private Supplier<List<String>> warnings = List::of;
    private Function<Trial, Consumer<Report>> watcher = trial -> report -> {};

    /** The script of a run that can be continued; else null. */
    private Path script;

    private Map<String, String> variables = Map.of();

    /** As in {@link Trial#ofEither}. */
    Experiment ifServed;

    public Training(Experiment experiment, RunFolder folder, Console console) {
        this.experiment = experiment;
        this.folder = folder;
        options = console.options();
        out = console.out();
        err = console.err();
        text = new RunText(experiment, folder, options, out, err);
    }

    /** Runs to the end on a host that injects the experiment's faults. Returns the exit code. */
    public int run(Function<Trial, TrialHost> host) throws Exception {
        return interruptible(() -> {
            try (Trial trial = trial(localScripts())) {
                Recorder openRecorder = new Recorder(folder.path(), trial);
                openRecorder.markInjectedFaults();
                return run(trial, openRecorder, host.apply(trial), true);
            }
        });
    }

    /** On a signal, leaves a readable run directory or none, and prints how to resume. */
    int interruptible(Callable<Integer> training) throws Exception {
        if (isOfMember) {
            try {
                return training.call();
            } catch (ClusterException e) {
                causeOfRejection = e.runCause();
                throw e;
            }
        }
        Thread interruption = new Thread(this::interrupt, "laconic-interruption");
        Runtime.getRuntime().addShutdownHook(interruption);
        try {
            return training.call();
        } finally {
            removed(interruption);
        }
    }

    /**
     * For a command that is also a member. That command handles signals, and calls {@link #interrupt}.
     *
     * @param newest gives the newest model after an interruption, or null
     * @param file the script on this machine; null for none
     * @param further gives further warnings for the summary when the run ends
     */
    public Training asMember(Supplier<Report.ModelFile> newest, Path file, Supplier<List<String>> further) {
        isOfMember = true;
        newestModel = newest;
        script = file;
        warnings = further;
        return this;
    }

    /** The terminal shows this worker's output in place of worker 0's. */
    public void showOutputOf(IntSupplier worker) {
        shownWorker = worker;
    }

    /** @param reason turns the message of a cluster's failure into the reason that the run directory records */
    public void explainClusterFailure(UnaryOperator<String> reason) {
        clusterFailure = reason;
    }

    /** @param advice says what continues a run of {@code laconic join} */
    public void adviseAfterStop(Supplier<String> advice) {
        joinHint = advice;
    }

    /** Lets another thread see whether a write to the run directory hangs. */
    public void timeWritesWith(WriteTimer timer) {
        writes = timer;
    }

    void watchWith(Function<Trial, Consumer<Report>> consumer) {
        watcher = consumer;
    }

    /** Submits a run to a cluster. */
    @FunctionalInterface
    public interface Submitter {

        ClusterSubmission reach(Trial trial) throws Exception;
    }

    /** Follows a run on a cluster (a member's host:port) to the end. Until then the directory has what {@link #resumeOnCluster} needs. */
    public int onCluster(String cluster, Submitter how) throws Exception {
        return interruptible(() -> {
            Trial trial = trial(null);
            ClusterSubmission run;
            try {
                run = how.reach(trial);
            } catch (Exception e) {
                folder.abandon();
                throw e;
            }
            try (run) {
                if (run.isPersistent()) {
                    new ClusterRun(run.session(), cluster).writeTo(folder);
                }
                return follow(run, trial, new Recorder(folder.path(), trial));
            }
        });
    }

    /** Reconnects to a run on a cluster. {@code round} is that of the newest recorded row; -1 for none. */
    @FunctionalInterface
    public interface Reconnector {
        ClusterSubmission after(long round) throws Exception;
    }

    /** Follows a run on a cluster from this directory's last row. */
    public int resumeOnCluster(Reconnector cluster) throws Exception {
        isContinued = true;
        return interruptible(() -> {
            Trial trial = trial(null);
            try (ClusterSubmission run = cluster.after(RoundsCsv.lastRound(folder.file("rounds.csv")))) {
                Recorder resumed = Recorder.follow(folder.path(), trial, run.round());
                if (!options.quiet() && !folder.isOfJoin()) { // A joined run is past its last row.
                    out.println(run.round() < 0 ? "reading all rows again" : "continuing after round " + run.round());
                }
                if (folder.isOfJoin() && trial.slices() != null && run.round() <= 0) {
                    text.onContinued();
                }
                return follow(run, trial, resumed);
            }
        });
    }

    private int follow(ClusterSubmission run, Trial trial, Recorder openRecorder) throws Exception {
        try {
            int code = run(trial, openRecorder, (assembled, reports) -> run.follow(reports), false);
            Report.Finished end = recorder.finished();
            // A finished run has a model. A failure without one means that the server could not continue.
            if (end != null
                    && (end.hasFailed() || end.outcome() == Report.Outcome.DIVERGED && folder.isOfJoin())
                    && !end.hasModel()
                    && (recorder.scriptExitCode() == 0 || folder.isOfJoin())) {
                printResumeHint("the server keeps the run's state; once the cause is fixed, laconic resume "
                        + folder.path() + " continues the run");
            } else if (end != null) {
                ClusterRun.delete(folder);
            }
            return code;
        } catch (ClusterException e) {
            if (e.isOver()) {
                ClusterRun.delete(folder);
                if (recorder.last() == null) {
                    folder.abandonRecorded();
                }
            } else {
                printResumeHint("the run continues on its server; laconic resume " + folder.path() + " follows it");
            }
            throw e;
        }
    }

    /** Prints how to resume, if a server stores the run. {@code laconic join} says that itself, when its server has stopped. */
    private void printResumeHint(String sentence) {
        if (ClusterRun.isIn(folder) && !interrupted && !folder.isOfJoin()) {
            err.println(sentence);
            err.flush();
        }
    }

    /** After a continued run: whether it has refused its scripts before their first step. */
    public boolean wasRefused() {
        return recorder.refusal() != null;
    }

    /** After the run: whether it has trained to its end. */
    public boolean hasResult() {
        return recorder != null
                && recorder.finished() != null
                && recorder.finished().outcome() == Report.Outcome.STOPPED
                && !ClusterRun.isIn(folder);
    }

    /** After the run: why its result lacks rows, a site or a peer; else empty. */
    public Optional<String> incomplete() {
        return recorder.incomplete();
    }

    /** After the run: why it has failed or diverged; else empty. */
    public String failure() {
        Report.Finished end = recorder.finished();
        if (wasRefused()) {
            return recorder.refusal();
        }
        return end == null || end.outcome() == Report.Outcome.STOPPED ? "" : end.reason();
    }

    /** After the run of a member, also after an exception: why the run has ended, or why its server has rejected it. */
    public Cause cause() {
        Report.Finished end = recorder == null || wasRefused() ? null : recorder.finished();
        return end == null || causeOfRejection != Cause.OTHER ? causeOfRejection : end.cause();
    }

    /** Empty until the run has reported its progress. Any thread may call this. */
    public Optional<ProgressLine.Reading> progress() {
        return Optional.ofNullable(progress).flatMap(ProgressLine::reading);
    }

    /** A sentence with the names of the workers that it has by their numbers. Any thread may call this. */
    public String named(String sentence) {
        return recorder == null ? sentence : recorder.names().in(sentence);
    }

    /** For a run that can be continued in this JVM. An interruption then waits for the next state of this checkpoint; null for none. */
    void keepIn(Checkpoint checkpoint) {
        script = experiment.script();
        activeCheckpoint = checkpoint;
    }

    /** Allows the scripts beside the experiment file. Their output goes to the run directory. */
    Scripts localScripts() {
        return experiment
                .scripts()
                .with(variables)
                .printingTo(folder.scriptOutput().toAbsolutePath());
    }

    /** @param pinned the variables with which the scripts find their pinned code */
    public Training withCode(Map<String, String> pinned) {
        variables = pinned;
        return this;
    }

    Trial trial(Scripts scripts) {
        if (scripts != null && experiment.hasScript()) {
            ProgressLine.notices(options.quiet(), err).accept("starting the script and waiting for its first answer");
        }
        try {
            return ifServed == null
                    ? Trial.of(experiment, folder.parent(), scripts)
                    : Trial.ofEither(experiment, ifServed, scripts);
        } catch (BadInputException e) {
            folder.abandon();
            throw e;
        }
    }

    /** @param virtual whether the host uses virtual time */
    int run(Trial trial, Recorder openRecorder, TrialHost host, boolean virtual) throws Exception {
        recorder = openRecorder;
        if (trial.runsScripts()) {
            newestModel = () -> newestModel(trial);
        }
        if (options.tensorBoard()) {
            recorder.recordEvents();
        }
        Experiment resolved = trial.experiment();
        progress = new ProgressLine(err, ProgressLine.onTerminal(), resolved.stop(), waitReason(resolved), virtual);
        progress.expect(resolved.hasLoop(), resolved.gossips());
        if (!options.quiet()) {
            text.introduce(trial, isContinued ? trial.notesOfContinuedRun() : trial.notes());
        }
        Consumer<Report> recording = writes.around(recorder);
        Consumer<Report> shown = options.hidesProgress()
                ? recording
                : recording.andThen(progress).andThen(this::show);
        ScriptVersion version = new ScriptVersion(folder);
        if (script != null && resolved.hasLoop()) {
            version.update(new Script(List.of(), script, resolved.module(), List.of(), null, variables, null))
                    .ifPresent(change -> shown.accept(new Report.Script(0, 0, new RunEvent.Warning(change))));
        }
        String why = "nothing was left to happen";
        boolean isLarge = (long) Float.BYTES * trial.dimension() >= LargeModel.BYTES_MIN;
        try (Closeable _ = isLarge && resolved.hasScript() ? ExportFolder.allowIn(folder.path()) : null) {
            try {
                host.run(trial, shown.andThen(version::onReport).andThen(watcher.apply(trial)));
            } catch (ClusterException e) {
                why = clusterFailure.apply(e.getMessage());
                throw e;
            } catch (OutOfMemoryError e) {
                why = "Java ran out of memory";
                throw e;
            } finally {
                progress.close();
                writes.begin(Timeouts.current().checkpoint());
                warnings.get().forEach(each -> recorder.accept(new Report.Script(0, 0, new RunEvent.Warning(each))));
                if (interrupted) {
                    recorder.interrupt(newestModel);
                }
                recorder.close(why);
                writes.end();
            }
        } catch (IOException | UncheckedIOException e) {
            if (interrupted) { // The interruption aborted the write.
                return ExitCodes.UNFINISHED;
            }
            Throwable reason = e instanceof UncheckedIOException ? e.getCause() : e;
            throw new IOException(
                    folder.path() + ": " + (reason.getMessage() == null ? reason : reason.getMessage()) + resumeHint(),
                    e);
        }
        if (isAbandoned) {
            return ExitCodes.UNFINISHED;
        }
        if (wasRefused()) {
            version.restore();
            err.println("laconic: " + recorder.refusal());
            err.flush();
            return ExitCodes.BAD_INPUT;
        }
        text.conclude(recorder, progress.seconds(), virtual);
        int code = recorder.scriptExitCode() == 0 ? exitCode(recorder.finished()) : recorder.scriptExitCode();
        incomplete().ifPresent(sentence -> err.println("laconic: " + sentence));
        err.flush();
        boolean hasSuffered = incomplete().isPresent() || options.strict() && recorder.isDegraded();
        return code == ExitCodes.DONE && hasSuffered ? ExitCodes.FAILED : code;
    }

    private static int exitCode(Report.Finished finished) {
        if (finished == null) {
            return ExitCodes.UNFINISHED;
        }
        return switch (finished.outcome()) {
            case STOPPED -> ExitCodes.DONE;
            case DIVERGED -> ExitCodes.FAILED;
            case FAILED -> ExitCodes.UNFINISHED;
        };
    }

    /** Prints rank 0's output and Laconic's messages about the scripts. */
    private void show(Report report) {
        if (report instanceof Report.Script script) {
            progress.interrupt(() -> text.show(script, shownWorker.getAsInt(), recorder.names()));
        }
    }

    /** The newest model of a training loop on this machine; null if there is none in time. */
    public static Report.ModelFile newestModel(Trial trial) {
        Duration usual = Timeouts.current().modelFile().plusSeconds(trial.dimension() / PARAMETERS_A_SECOND);
        return trial.processes()
                .flatMap(all -> all.loops().min(Comparator.comparing(TrainingLoop::isRestarting)))
                .filter(loop -> !loop.isPinned())
                .map(loop -> loop.export(new LoopRequest.Export(0, 0), null))
                .orElse(CompletableFuture.completedFuture(null))
                .completeOnTimeout(
                        null, Notice.current().limit(Notice.Wait.MODEL_FILE, usual.toNanos()), TimeUnit.NANOSECONDS)
                .exceptionally(e -> null)
                .join();
    }

    /** The end of the message about a waiting round: the settings that make it wait. */
    private String waitReason(Experiment resolved) {
        if (resolved.gossips() || folder.isOfJoin()) { // The server of join says whom it waits for.
            return "";
        }
        ParticipationConfig participation = resolved.participation();
        return participation.deadline().equals(Participation.Deadline.NONE)
                ? "; it waits for all workers, because participation.deadline is not set"
                : ", with participation.quorum = " + participation.quorum();
    }

    /** From now on a lost server is no news. */
    public void expectInterruption() {
        interrupted = true;
        if (progress != null) {
            progress.close();
        }
    }

    /** Leaves a readable run directory that says why it has no result, and prints nothing more. */
    public void abandon(String why) {
        isAbandoned = true;
        newestModel = () -> null;
        expectInterruption();
        try {
            if (recorder != null) {
                recorder.close(why);
            }
        } catch (IOException e) {
            System.err.println("laconic: what was recorded could not be completed: " + e);
        }
    }

    /** Completes the run directory with the newest model. Any thread may call this. */
    public void interrupt() {
        expectInterruption();
        if (recorder == null) {
            folder.abandon();
            return;
        }
        if (activeCheckpoint != null && recorder.finished() == null) {
            activeCheckpoint.awaitNext(Timeouts.current().openRound().toSeconds());
        }
        try {
            recorder.interrupt(newestModel);
        } catch (IOException e) {
            System.err.println("laconic: what was recorded could not be completed: " + e);
        }
        System.err.println(WorkLine.eraser() + "laconic: interrupted" + resumeHint());
    }

    String resumeHint() {
        if (!Files.isDirectory(folder.checkpoint())) {
            return "";
        }
        if (folder.isOfJoin()) {
            return "; " + joinHint.get();
        }
        String resume = " laconic resume " + folder.path();
        if (ClusterRun.isIn(folder)) {
            return "; the run continues on its cluster, and" + resume + " follows it";
        }
        return ";" + resume + " continues the run"
                + (activeCheckpoint == null || activeCheckpoint.round() < 0
                        ? ""
                        : " after round " + activeCheckpoint.round());
    }

    public static void removed(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is shutting down and runs the hook.
        }
    }
}
