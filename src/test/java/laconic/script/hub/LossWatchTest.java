package laconic.script.hub;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import laconic.node.Report;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.RunEvent;
import org.junit.jupiter.api.Test;

/** Tests what a run says and keeps when its training loss rises. */
class LossWatchTest {

    private static final Report.ModelFile OF_WORKER_2 = new Report.ModelFile(Report.ModelFile.EARLIER, new byte[] {2});

    private final List<RunEvent> events = new ArrayList<>();
    private final List<Report.ModelFile> files = new ArrayList<>();
    private final LossWatch watch = new LossWatch(events::add);
    private final ModelBeforeJump earlier = new ModelBeforeJump(watch, LossWatchTest::fetch, files::add, events::add);

    /** Worker 9 is lost. */
    private static CompletableFuture<Report.ModelFile> fetch(int worker) {
        return CompletableFuture.completedFuture(
                worker == 9 ? null : new Report.ModelFile(299, new byte[] {(byte) worker}));
    }

    private void report(double... losses) {
        for (double loss : losses) {
            watch.onReport(new LoopProgress(List.of(line(0, loss))));
            earlier.onReport();
        }
    }

    private static LoopProgress.Line line(int worker, double loss) {
        return new LoopProgress.Line()
                .set(Field.WORKER, worker)
                .set(Field.STEP, 400)
                .set(Field.WINDOW_S, 5)
                .set(Field.TRAIN_LOSS, loss);
    }

    private List<String> rises() {
        return events.stream()
                .filter(RunEvent.LossRise.class::isInstance)
                .map(RunEvent::text)
                .toList();
    }

    @Test
    void aLastingLossFarAboveTheFirstIsToldOnceAndAFallEndsTheAlarm() {
        report(1.8, 0.22, 40, Double.NaN, 43.9, 45);
        assertThat(events).hasSize(2).endsWith(new RunEvent.LossAlarm(true));
        assertThat(rises().get(0)).contains("to 43.9 at step 400", "1.80 at first", "0.220 at best");

        report(20, 19, 18);
        assertThat(events).hasSize(4).endsWith(new RunEvent.LossAlarm(false));
        assertThat(files).isEmpty();
    }

    @Test
    void aRiseSoonAfterAJumpKeepsTheModelOfTheFirstWorkerThatHasJumpedAndGivesNoWarning() {
        report(1.8, 0.22);
        watch.hear(2, 300);
        watch.hear(1, 301);
        report(0.3);
        assertThat(files).isEmpty();

        report(40, 43.9, 45);
        assertThat(files).containsExactly(OF_WORKER_2);
        assertThat(rises())
                .singleElement()
                .asString()
                .contains("in round 300", "from 0.220 to 40.0", "model-earlier.safetensors has the model from before");
        assertThat(events).noneMatch(RunEvent.Trouble.class::isInstance);
    }

    @Test
    void aFurtherJumpReplacesTheKeptModelOnlyAfterTheLossHasFallen() {
        report(1.8, 0.22);
        watch.hear(2, 300);
        report(40, 40, 40, 40, 40, 40, 40, 40);
        watch.hear(1, 500);
        report(400, 400);
        assertThat(files).containsExactly(OF_WORKER_2);

        report(1);
        watch.hear(1, 700);
        report(40);
        assertThat(files).hasSize(2);
    }

    @Test
    void aRiseInTheLastReportKeepsTheModelToo() {
        report(1.8, 0.22);
        watch.hear(2, 300);
        earlier.beforeEnd().join();
        watch.onReport(new LoopProgress(List.of(line(0, 40))));
        earlier.onEnd(false);

        assertThat(files).containsExactly(OF_WORKER_2);
    }

    @Test
    void aJumpInDoubtAtTheEndKeepsAModelOnlyIfTheRunHasDiverged() {
        watch.hear(2, 300);
        earlier.beforeEnd().join();
        earlier.onEnd(false);
        assertThat(files).isEmpty();

        earlier.onEnd(true);
        assertThat(files).containsExactly(OF_WORKER_2);
    }

    @Test
    void aModelThatIsLostWithItsWorkerIsNamed() {
        report(1.8, 0.22);
        watch.hear(9, 300);
        report(40);

        assertThat(files).isEmpty();
        assertThat(rises()).singleElement().asString().endsWith("could not send it.");
    }

    @Test
    void sixReportsAfterTheNewestJumpEndTheDoubt() {
        watch.hear(0, 300);
        report(1.8, 1, 1, 1, 1);
        watch.hear(0, 350);
        report(1, 1, 1, 1, 1);
        assertThat(watch.hear(0, 350).areInDoubt()).isTrue();

        report(1);
        assertThat(watch.hear(0, 350).areInDoubt()).isFalse();
        report(40, 40);
        assertThat(files).isEmpty();
    }

    @Test
    void jumpsThatRecurDoNotHoldAnOldModelForEver() {
        for (int round = 1; round <= 12; round++) {
            assertThat(watch.hear(0, round).areInDoubt()).isTrue();
            report(1);
        }
        assertThat(watch.hear(0, 12).areInDoubt()).isFalse();
    }

    @Test
    void oneWorkersLossIsToldOnlyAfterAJump() {
        for (double ofSecond : new double[] {1, 100, 100, 100}) {
            watch.onReport(new LoopProgress(List.of(line(0, 1), line(1, ofSecond))));
        }
        assertThat(events).isEmpty();

        watch.hear(1, 300);
        watch.onReport(new LoopProgress(List.of(line(0, 1), line(1, 1e6))));
        earlier.onReport();
        assertThat(rises()).singleElement().asString().contains("of worker 1 has risen from 100 to 1.00e+06");
    }

    @Test
    void aSpikeARestartOrALossAroundZeroIsNotTold() {
        report(1.8, 0.2, 9, 0.2, 1.5, 1.5, 1.5);
        report(-0.1, 30, 30);
        assertThat(events).isEmpty();
    }
}
