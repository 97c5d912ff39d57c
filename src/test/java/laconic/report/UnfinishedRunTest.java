package laconic.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.RunEvent;
import laconic.report.directory.RunDirectory;
import laconic.report.directory.Warning;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the directory of training loops that were interrupted, or have lost a worker. */
class UnfinishedRunTest {

    private final Trial trial = Trial.of(Experiment.parse(
            "workers = 8, problem { type = quadratic, dimension = 3 }, method { type = gd }",
            "a",
            Path.of(""),
            List.of()));

    @TempDir
    private Path directory;

    /** A round takes half a second. */
    private static void train(Recorder recorder, double... seconds) throws IOException {
        recorder.accept(new Report.Evaluated(
                new Row().set(Column.ROUND, 0).set(Column.TIME_S, 0.049).set(Column.LOSS, 2.3)));
        for (double time : seconds) {
            LoopProgress.Line line = new LoopProgress.Line()
                    .set(Field.TIME_S, time)
                    .set(Field.WORKER, 0)
                    .set(Field.WINDOW_S, 5)
                    .set(Field.ROUND, 2 * time);
            recorder.accept(new Report.Script(8, 0, new LoopProgress(List.of(line))));
        }
        recorder.interrupt(() -> null);
    }

    private List<Double> times() throws IOException {
        return RunDirectory.progress(directory).lines().stream()
                .map(line -> line.get(Field.TIME_S))
                .toList();
    }

    @Test
    void summaryAndLogSayHowFarAnInterruptedRunHasGot() throws IOException {
        train(new Recorder(directory, trial), 5, 10);

        assertThat(RunDirectory.read(directory).summary())
                .containsEntry("outcome", "interrupted")
                .containsEntry("stop_reason", "interrupted")
                .containsEntry("round", 20)
                .containsEntry("last_row_round", 0)
                .containsEntry("loss", null);
        assertThat(Files.readString(directory.resolve("log.txt"))).contains("  the run was stopped; 10 s in all");
        assertThat(Files.readString(directory.resolve("report.html"))).contains(" · interrupted · ");
    }

    @Test
    void theTimeGoesOnAlthoughTheHubReturnsToACheckpoint() throws IOException {
        train(new Recorder(directory, trial), 135.5, 141.5);
        train(Recorder.resume(directory, trial, 0), 132, 137, 142);

        assertThat(times()).containsExactly(135.5, 141.5, 146.5, 151.5, 156.5);
    }

    @Test
    void progressThatAServerSendsAgainIsRecordedOnce() throws IOException {
        train(new Recorder(directory, trial), 5.123456789123, 10.5);
        train(Recorder.follow(directory, trial, 0), 5.123456789123, 10.5, 15.5);

        assertThat(times()).containsExactly(5.12345679, 10.5, 15.5);
    }

    @Test
    void aWarningFromJustBeforeTheRunContinuesIsNewsOnce() throws IOException {
        Recorder first = new Recorder(directory, trial);
        first.accept(new Report.Script(0, 0, new RunEvent.Warning("Old.")));
        train(first, 5);
        Recorder.addWarning(directory, "The lead has moved.");

        Recorder second = Recorder.resume(directory, trial, 0);
        train(second, 10);

        assertThat(second.unprintedWarnings()).filteredOn(second::isEarlier).containsExactly(new Warning("Old."));
        assertThat(Recorder.resume(directory, trial, 0).isEarlier(new Warning("The lead has moved.")))
                .isTrue();
    }

    @Test
    void nobodyHasTrainedInPlaceOfAWorkerWhoseStepsAreLost() {
        assertThat(Warning.absentOfDealt(trial, List.of(new Report.Absent(1, 40)), 3, false)
                        .text())
                .isEqualTo("1 of 3 workers was missing at the end: worker 1 since round 40.");
    }
}
