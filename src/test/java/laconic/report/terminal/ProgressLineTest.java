package laconic.report.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Stop;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.RunEvent;
import laconic.node.event.Validation;
import laconic.node.event.WorkerNames;
import org.junit.jupiter.api.Test;

/** Tests the progress line of training loops. */
class ProgressLineTest {

    private final ProgressLine progress = new ProgressLine(
            new PrintWriter(Writer.nullWriter()), false, Stop.after(Stop.DEFAULT_ROUND_LIMIT), "", false);

    /** The line after a report of a loop of 1000 steps. A window of 0 repeats the earlier rates. */
    private String after(double seconds, int step, double window, double stepSeconds) {
        LoopProgress.Line line = new LoopProgress.Line()
                .set(Field.TIME_S, seconds)
                .set(Field.WORKER, 0)
                .set(Field.STEP, step)
                .set(Field.DONE, step / 1000.0)
                .set(Field.SAMPLES_PER_S, 640)
                .set(Field.STEP_S, stepSeconds)
                .set(Field.TRAIN_SHARE, 0.93)
                .set(Field.TURN_STEPS, 8.6)
                .set(Field.SENT_MBIT_PER_S, 13.2)
                .set(Field.WINDOW_S, window);
        progress.accept(new Report.Script(1, 0, LoopProgress.parse(line.text())));
        return progress.ofLoops(0);
    }

    @Test
    void hasNoRatesWhileTheLoopsStandStill() {
        after(5, 100, 5, 0.05);
        assertThat(after(10, 200, 5, 0.05))
                .isEqualTo("step 200  640 samples/s  trains 93% of the time  sync every 9 steps  13 Mbit/s  ETA 40 s");
        assertThat(after(35, 200, 0, 0.05)).isEqualTo("step 200  no step for 25 s");
        assertThat(after(40, 300, 5, 0.05)).startsWith("step 300  640 samples/s");
    }

    @Test
    void aStandstillNamesWhomTheRunWaitsFor() {
        after(10, 200, 5, 0.05);
        progress.accept(new Report.Script(3, 0, new WorkerNames(Map.of(1, new WorkerNames.Name("b", "Lima")))));
        progress.accept(new Report.Script(3, 0, new RunEvent.Awaited(List.of("worker 1", "Pune"))));

        assertThat(after(55, 200, 0, 0.05)).isEqualTo("step 200  no step for 45 s, waiting for Lima and Pune");
    }

    @Test
    void theSharesHaveTheSitesNamesAndATinyRateIsNotZero() {
        WorkerNames names =
                new WorkerNames(Map.of(0, new WorkerNames.Name("a", "Oslo"), 1, new WorkerNames.Name("a", "Lima")));
        LoopProgress loops = new LoopProgress(List.of(new LoopProgress.Line().set(Field.SENT_MBIT_PER_S, 1e-5)));

        assertThat(LoopText.speeds(loops, new TreeMap<>(Map.of(0, 0.75, 1, 0.25)), names))
                .containsExactly("under 0.001 Mbit/s", "steps by Oslo: 75% Lima: 25%");
    }

    @Test
    void theStepsOfAnEarlierServerAreNotShown() {
        progress.accept(new Report.Script(0, 0, new RunEvent.Replay(true)));
        after(10, 630, 5, 0.05);
        progress.accept(new Report.Script(0, 0, new RunEvent.Replay(false)));

        assertThat(progress.reading()).isEmpty();
    }

    @Test
    void aTurnThatIsLongerThanTheRunIsNotShown() {
        assertThat(after(5, 5, 5, 1)).contains("640 samples/s").doesNotContain("sync every");
        assertThat(after(10, 10, 5, 1)).contains("sync every 9 steps");
    }

    @Test
    void repeatedBatchesAreNoStandstill() {
        after(10, 200, 5, 0.05);
        assertThat(after(35, 200, 5, 0.05)).startsWith("step 200  640 samples/s");
    }

    @Test
    void aLongStepIsNoStandstill() {
        after(20, 1, 20, 20);
        assertThat(after(35, 1, 0, 20)).contains("640 samples/s");
    }

    /** Worker 0 takes 20 steps in each window of 5 s. Worker 1 has only its first window, with a higher loss. */
    @Test
    void aWorkerThatStandsStillIsNamedAndLeavesTheFigures() {
        for (int seconds = 5; seconds <= 20; seconds += 5) {
            String lines = "%d,0,%d,,,,0.5,,,0.25,1,0,0,0,5,,,0.5\n%1$d,1,19,,,,2.5,,,0.25,1,0,0,0,%d,,,0.5\n";
            progress.accept(new Report.Script(
                    2, 0, LoopProgress.parse(lines.formatted(seconds, 4 * seconds, seconds == 5 ? 5 : 0))));
        }

        assertThat(progress.ofLoops(0))
                .startsWith("step 80  loss 0.5000 ")
                .endsWith("0: 100% 1: 0%  worker 1 has taken no step for 15 s");

        progress.accept(new Report.Script(1, 0, new RunEvent.Evaluates(true)));
        assertThat(progress.ofLoops(0)).endsWith("0: 100% 1: 0%  worker 1 has been evaluating for 15 s");
    }

    /** Worker 1 has steps only in the windows of its failed trial at 10 s, and of its healthy trial at 30 s. */
    @Test
    void aWorkerIsShownAsSetAsideUntilATrialIsHealthy() {
        for (int seconds = 5; seconds <= 30; seconds += 5) {
            if (seconds <= 10) {
                progress.accept(new Report.Script(1, 0, new RunEvent.Accident(true)));
            }
            String lines = "%d,0,%d,,,,0.5,,,0.25,1,0,0,0,5,,,0.5\n%1$d,1,19,,,,2.5,,,0.25,1,0,0,0,%d,,,0.5\n";
            int window = seconds <= 10 || seconds == 30 ? 5 : 0;
            progress.accept(new Report.Script(2, 0, LoopProgress.parse(lines.formatted(seconds, 4 * seconds, window))));

            if (seconds < 30) {
                assertThat(progress.ofLoops(0)).contains("loss 0.5000").endsWith("  worker 1 is set aside");
            }
            assertThat(progress.ofLoops(0)).doesNotContain("no step");
        }
        assertThat(progress.ofLoops(0)).doesNotContain("set aside");
    }

    @Test
    void theEvaluationIsTheNewestAndNoMeanWithAnOldOne() {
        progress.accept(new Report.Script(0, 0, new Validation(20, 0.5937, Double.NaN)));
        String lines = "5,0,20,,,0.5937,0.5,,,0.25,1,0,0,0,5,,,0.5\n5,1,9,,,0.8761,0.5,,,0.25,1,0,0,0,5,,,0.5\n";
        progress.accept(new Report.Script(2, 0, LoopProgress.parse(lines)));

        assertThat(progress.ofLoops(0)).contains(" eval 0.5937 ");
    }

    @Test
    void oldFiguresDoNotStandBesideANewStep() {
        progress.accept(new Report.Script(1, 0, LoopProgress.parse("5,0,20,,,,0.5,,,0.25,1,0,0,0,5,,,1\n")));
        progress.accept(new Report.Script(1, 0, LoopProgress.parse("15,0,60,,,,0.5,,,0.25,1,0,0,0,0,,,1\n")));

        assertThat(progress.ofLoops(0)).isEqualTo("step 60  the exchange waits");
    }

    /** A round ends every 15 s, until the one that began at 45 s. */
    @Test
    void aLongRoundIsLateOnlyAfterTwiceItsUsualTime() {
        List<Integer> waiting = new ArrayList<>();
        for (int seconds = 15; seconds <= 80; seconds += 5) {
            int window = seconds <= 45 && seconds % 15 == 0 ? 15 : 0;
            String line = "%d,0,%d,,,,0.5,,,0.25,1,0,0,0,%d,,,1\n".formatted(seconds, 4 * seconds, window);
            progress.accept(new Report.Script(1, 0, LoopProgress.parse(line)));
            if (progress.ofLoops(0).contains("the exchange waits")) {
                waiting.add(seconds);
            }
        }

        assertThat(waiting).containsExactly(75, 80);
    }

    @Test
    void theLastTurnIsNoStandstill() {
        after(10, 1000, 5, 0.05);
        assertThat(after(35, 1000, 0, 0.05)).isEqualTo("step 1000  last exchange or evaluation for 25 s");
    }

    @Test
    void theUntrainedModelsLossDoesNotStandBesideALaterStep() {
        progress.accept(new Report.Evaluated(new Row().set(Column.ROUND, 0).set(Column.LOSS, 2.3)));
        assertThat(after(5, 100, 5, 0.05)).doesNotContain("eval");
    }

    @Test
    void littleTrafficIsNotShownAsNone() {
        progress.accept(new Report.Script(1, 0, LoopProgress.parse("5,0,20,,,,0.5,,,0.25,1,0,0,0,5,0.0031,,1\n")));
        assertThat(progress.ofLoops(0)).contains(" 0.003 Mbit/s");
    }

    @Test
    void theLineOfManyWorkersStaysShort() {
        for (int seconds = 5; seconds <= 20; seconds += 5) {
            List<LoopProgress.Line> lines = new ArrayList<>();
            for (int worker = 0; worker < 64; worker++) {
                boolean steps = worker < 56 || seconds == 5;
                lines.add(new LoopProgress.Line()
                        .set(Field.TIME_S, seconds)
                        .set(Field.WORKER, worker)
                        .set(Field.STEP, steps ? seconds : 5)
                        .set(Field.STEP_S, 0.25)
                        .set(Field.TRAIN_SHARE, 1)
                        .set(Field.STEP_SHARE, 1.0 / 64)
                        .set(Field.WINDOW_S, steps ? 5 : 0));
            }
            progress.accept(new Report.Script(64, 0, new LoopProgress(lines)));
        }

        assertThat(progress.ofLoops(0))
                .endsWith(
                        "steps by 64 workers: 0.0% to 1.8%  workers 56, 57, 58 and 5 more have taken no step for 15 s");
        assertThat(LoopText.few(Collections.nCopies(20, "Slow.")))
                .hasSize(4)
                .endsWith("17 more workers or links are slow.");
    }
}
