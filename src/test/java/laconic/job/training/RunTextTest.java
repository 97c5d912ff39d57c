package laconic.job.training;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.Limit;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.node.event.WorkerNames;
import laconic.report.Recorder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which of a run's warnings reach the terminal. */
class RunTextTest {

    private static List<String> printedCounts(boolean areMissed, int... counts) {
        StringWriter printed = new StringWriter();
        PrintWriter lines = new PrintWriter(printed);
        RunText text = new RunText(null, null, ShowOptions.of(false), lines, lines);
        int before = 0;
        for (int count : counts) {
            text.show(
                    new Report.Script(1, 0, new RunEvent.Batches(areMissed, count - before, count)),
                    0,
                    WorkerNames.NONE);
            before = count;
        }
        return printed.toString()
                .lines()
                .map(line -> line.replaceAll(".* (\\d+) so far\\.", "$1"))
                .toList();
    }

    @Test
    void oneCrashWarnsOfRepeatedBatchesOnlyAFewTimes() {
        assertThat(printedCounts(false, 3, 4, 5, 6, 7, 10, 11, 12, 13, 14)).containsExactly("3", "4", "10");
    }

    @Test
    void theFirstLineCountsNoWorkerThatMayNeverCome() {
        String range =
                "workers = 8, workers-min = 2, problem { type = quadratic, dimension = 3 }, method { type = gd, step = 1 }";

        assertThat(Trial.of(Experiment.parse(range, "a", Path.of(""), List.of()))
                        .headline())
                .contains(", 2 to 8 workers, ");
    }

    @Test
    void aFailedGossipRunSpeaksOfNoMeanAndCountsThePrintedWarnings(@TempDir Path directory) throws IOException {
        String gossip = "workers = 3, problem { type = quadratic, dimension = 3 }, topology.type = ring,"
                + " method { type = choco-sgd, step = 1, consensus-step = 0.2, gossip { type = top-k, k = 1 } }";
        Trial trial = Trial.of(Experiment.parse(gossip, "a", Path.of(""), List.of()));
        StringWriter printed = new StringWriter();
        PrintWriter lines = new PrintWriter(printed);
        RunText text =
                new RunText(trial.experiment(), RunFolder.existing(directory), ShowOptions.of(false), lines, lines);
        Recorder recorder = new Recorder(directory, trial);
        recorder.accept(new Report.Evaluated(new Row().set(Column.ROUND, 0).set(Column.CONSENSUS_DISTANCE, 0)));
        for (int count = 4; count <= 6; count++) {
            Report.Script repeated = new Report.Script(3, 0, new RunEvent.Batches(false, count == 4 ? 4 : 1, count));
            recorder.accept(repeated);
            text.show(repeated, 0, WorkerNames.NONE);
        }
        recorder.accept(new Report.Finished(
                Report.Outcome.FAILED, Report.Finished.NO_CHECKPOINT, Report.Finished.Cause.NO_CHECKPOINT));
        recorder.close("failed");
        text.conclude(recorder, 1, false);

        assertThat(printed.toString())
                .containsOnlyOnce("warning: ")
                .contains("1 warning in all")
                .doesNotContain("mean of the peers");
    }

    @ParameterizedTest
    @CsvSource({"STOPPED, true", "DIVERGED, false", "FAILED, false"})
    void onlyAHealthyRunEndsWithAdviceOnItsSpeed(Report.Outcome outcome, boolean advises, @TempDir Path directory)
            throws IOException {
        String settings = "workers = 2, problem { type = quadratic, dimension = 3 }, method { type = sgd, step = 1 }";
        Trial trial = Trial.of(Experiment.parse(settings, "a", Path.of(""), List.of()));
        StringWriter printed = new StringWriter();
        PrintWriter lines = new PrintWriter(printed);
        Recorder recorder = new Recorder(directory, trial);
        recorder.accept(new Report.Evaluated(new Row().set(Column.ROUND, 0)));
        recorder.accept(new Report.Script(1, 0, LoopProgress.parse("5,0,20,,,,0.5,,,0.25,1,0,0,0,5,,,1\n")));
        recorder.accept(new Report.Script(1, 0, new Limit("processor", "Leave more cores.")));
        recorder.accept(new Report.Finished(outcome, "rounds", new double[0]));
        recorder.close("ended");

        new RunText(trial.experiment(), RunFolder.existing(directory), ShowOptions.of(false), lines, lines)
                .conclude(recorder, 1, false);

        assertThat(printed.toString().contains("Leave more cores.")).isEqualTo(advises);
    }

    /** Worker 1 has stood still for a minute, with a higher loss. */
    @Test
    void aContinuedRunEndsWithItsWholeTimeAndTheReportsLossButRepeatsNoWarning(@TempDir Path directory)
            throws IOException {
        String settings = "workers = 2, problem { type = quadratic, dimension = 3 }, method { type = sgd, step = 1 }";
        Trial trial = Trial.of(Experiment.parse(settings, "a", Path.of(""), List.of()));
        Recorder first = new Recorder(directory, trial);
        first.accept(new Report.Evaluated(new Row().set(Column.ROUND, 0)));
        first.accept(new Report.Script(1, 0, new RunEvent.Warning("The disk is slow.")));
        first.accept(new Report.Script(1, 0, LoopProgress.parse("5,1,20,,,,0.358,,,0.25,1,0,0,0,5,,,1\n")));
        first.close("interrupted");
        Recorder next = Recorder.follow(directory, trial, 0);
        String lines = "55,0,90,,,,0.105,,,0.25,1,0,0,0,5,,,1\n55,1,20,,,,0.358,,,0.25,1,0,0,0,0,,,0.5\n";
        next.accept(new Report.Script(1, 0, LoopProgress.parse(lines)));
        next.accept(new Report.Finished(Report.Outcome.STOPPED, "rounds", new double[0]));
        next.close("ended");
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        RunText text = new RunText(trial.experiment(), RunFolder.existing(directory), ShowOptions.of(false), out, out);
        text.onContinued();

        text.conclude(next, 1, false);

        assertThat(printed.toString())
                .contains(" rounds in 55 s", "loss 0.1050", "1 warning from earlier in this run")
                .doesNotContain("The disk is slow.", "continued");
        assertThat(directory.resolve("report.html")).content().containsPattern("Training loss</dt><dd>0.105<");
    }

    @Test
    void eachMissedBatchIsPrinted() {
        assertThat(printedCounts(true, 4, 5, 6)).containsExactly("4", "5", "6");
    }
}
