package laconic.job.training;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.actor.host.EmbeddedRun;
import laconic.actor.host.InjectedFaults;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.GlobalSnapshot;
import laconic.node.Report;
import laconic.node.Row;
import laconic.report.Recorder;
import laconic.report.directory.AtomicFile;
import laconic.report.directory.RunDirectory;
import laconic.store.Checkpoint;

/** A {@link Training} whose nodes all run in this JVM, with checkpoints in the run directory. */
public final class LocalTraining {

    /** A training loop's checkpoints are one second further apart for this many values of all nodes' models. */
    private static final int VALUES_A_SECOND = 500_000;

    private static final int CHECKPOINT_SECONDS_MIN = 5;
    private static final int CHECKPOINT_SECONDS_MAX = 600;

    private final Training training;
    private final RunFolder folder;
    private final Console console;

    public LocalTraining(Experiment experiment, RunFolder folder, Console console) {
        this.folder = folder;
        this.console = console;
        training = new Training(experiment, folder, console);
    }

    /** As {@link Training#withCode}. */
    public LocalTraining withCode(Map<String, String> pinned) {
        training.withCode(pinned);
        return this;
    }

    /** As {@link Training#hasResult}. */
    public boolean hasResult() {
        return training.hasResult();
    }

    /** @param served replaces the experiment if its script has no loop that counts optimizer steps; null for none */
    public void useIfServed(Experiment served) {
        training.ifServed = served;
    }

    /** Adds a consumer of the run's reports. */
    public void watchWith(Function<Trial, Consumer<Report>> consumer) {
        training.watchWith(consumer);
    }

    /** Runs to the end in this JVM, with checkpoints for {@link #resume}. */
    public int run() throws Exception {
        return training.interruptible(() -> {
            int code;
            try (Trial trial = training.trial(training.localScripts());
                    Checkpoint checkpoint =
                            checkpoint(folder, trial, trial.experiment().text())) {
                code = run(trial, new Recorder(folder.path(), trial), checkpoint);
            }
            folder.deleteLoopStates();
            return code;
        });
    }

    @FunctionalInterface
    public interface Preparation {
        void make() throws IOException;
    }

    /** Resumes an interrupted run in this JVM. The preparation runs only after the experiment has proved usable. */
    public int resume(Preparation preparation) throws Exception {
        return training.interruptible(() -> {
            int code;
            try (Trial trial = training.trial(training.localScripts())) {
                boolean hadEnded = folder.hasEnded();
                String before = Files.readString(folder.file(RunDirectory.EXPERIMENT));
                preparation.make();
                folder.migrateLoopStates();
                code = resumed(trial);
                if (training.wasRefused()) {
                    AtomicFile.write(folder.file(RunDirectory.EXPERIMENT), before);
                    if (hadEnded) {
                        folder.retainFinalState();
                    }
                }
            }
            folder.deleteLoopStates();
            return code;
        });
    }

    private int resumed(Trial trial) throws Exception {
        try (Checkpoint checkpoint =
                checkpoint(folder, trial, Files.readString(folder.file(RunDirectory.EXPERIMENT)))) {
            // Check before any row is dropped. The run rereads the state, so that no second copy stays in memory.
            long round = checkpoint.newest().map(GlobalSnapshot::round).orElse(-1L);
            Recorder resumed = Recorder.resume(folder.path(), trial, round);
            if (!console.options().quiet()) {
                console.out()
                        .println(
                                round < 0
                                        ? "no state was saved yet: starting again"
                                        : "continuing after round " + round);
            }
            return run(trial, resumed, checkpoint);
        }
    }

    private int run(Trial trial, Recorder openRecorder, Checkpoint checkpoint) throws Exception {
        boolean resumed = checkpoint.round() >= 0;
        if (trial.experiment().hasLoop()) {
            checkpoint.atLeastEvery(checkpointInterval(trial));
        }
        checkpoint.after(openRecorder::force);
        if (trial.keepsEnd()) {
            checkpoint.untilEnd();
        }
        List<Row> past = openRecorder.pastRows();
        InjectedFaults injectedFaults = InjectedFaults.of(trial, null);
        TrialHost host = (assembled, reports) -> EmbeddedRun.run(
                assembled.n(), assembled.withSnapshots(checkpoint::isDue), past, reports, checkpoint, injectedFaults);
        training.keepIn(trial.withSnapshots().durability().keeps() ? checkpoint : null);
        int code = training.run(trial, openRecorder, host, false);
        Report.Finished end = openRecorder.refusal() == null ? openRecorder.finished() : null;
        if (end == null) {
            return code;
        }
        boolean failed = end.outcome() == Report.Outcome.FAILED;
        boolean keepsEnd = end.outcome() == Report.Outcome.STOPPED && !end.isDeserted() && trial.keepsEnd();
        boolean keepsLastCheckpoint = !failed && trial.keepsLastCheckpoint() && checkpoint.settledRound() > 0;
        if (keepsEnd || keepsLastCheckpoint) {
            checkpoint.close();
            folder.retainFinalState();
        } else if (failed && (resumed || trial.experiment().hasScript() && checkpoint.settledRound() > 0)) {
            console.err()
                    .println("laconic: the run failed"
                            + training.resumeHint()); // The checkpoint survives a failed attempt.
            console.err().flush();
        } else {
            checkpoint.discard();
        }
        return code;
    }

    /** Bounds the work that an error in a script costs. Writing a large model must still take a small share of the time. */
    private static Duration checkpointInterval(Trial trial) {
        long seconds = (trial.n() + 1L) * trial.dimension() / VALUES_A_SECOND;
        return Duration.ofSeconds(Math.min(Math.max(seconds, CHECKPOINT_SECONDS_MIN), CHECKPOINT_SECONDS_MAX));
    }

    /** Opens a run's checkpoint, which is tied to the directory's experiment text without comments. */
    public static Checkpoint checkpoint(RunFolder folder, Trial trial, String text) throws IOException {
        return Checkpoint.open(folder.checkpoint(), ResumeOverrides.contract(text), trial.n() + 1);
    }
}
