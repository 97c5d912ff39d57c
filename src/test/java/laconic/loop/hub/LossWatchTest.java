package laconic.loop.hub;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import laconic.node.LoopProgress;
import laconic.node.LoopProgress.Field;
import laconic.node.RunEvent;
import org.junit.jupiter.api.Test;

/** Tests the warning of a run that has gone bad. */
class LossWatchTest {

    private final List<RunEvent> events = new ArrayList<>();
    private final LossWatch watch = new LossWatch(events::add);

    private void report(double... losses) {
        for (double loss : losses) {
            watch.onReport(new LoopProgress(List.of(line(0, loss))));
        }
    }

    private static LoopProgress.Line line(int worker, double loss) {
        return new LoopProgress.Line()
                .set(Field.WORKER, worker)
                .set(Field.STEP, 400)
                .set(Field.WINDOW_S, 5)
                .set(Field.TRAIN_LOSS, loss);
    }

    @Test
    void aLastingLossFarAboveTheFirstGivesOneWarningAndARecoveryEndsTheAlarm() {
        report(1.8, 0.22, 40, Double.NaN, 43.9, 45);
        assertThat(events).hasSize(2).endsWith(new RunEvent.LossAlarm(true));
        assertThat(events.get(0).text()).contains("is 43.9 at step 400", "1.80 at first", "0.220 at best");

        report(0.5);
        assertThat(events).hasSize(4).endsWith(new RunEvent.LossAlarm(false));
    }

    @Test
    void aBadLossSoonAfterAJumpEndsTheRunWithTheModelOfTheFirstWorkerThatHasJumped() {
        report(1.8, 0.22);
        watch.hear(2, 300);
        watch.hear(1, 301);
        assertThat(watch.hear(0, 0).areInDoubt()).isTrue();

        report(0.3, 40);
        assertThat(watch.harm()).isNull();
        report(43.9);
        assertThat(watch.harm().worker()).isEqualTo(2);
        assertThat(watch.harm().reason()).contains("have jumped", "is 43.9 at step 400", "screen=False");
    }

    @Test
    void sixSoundReportsAfterTheNewestJumpEndTheDoubt() {
        watch.hear(0, 300);
        report(1.8, 1, 1, 1, 1);
        watch.hear(0, 350);
        report(1, 1, 1, 1, 1);
        assertThat(watch.hear(0, 350).areInDoubt()).isTrue();

        report(1);
        assertThat(watch.hear(0, 350).areInDoubt()).isFalse();
        report(40, 40);
        assertThat(watch.harm()).isNull();
    }

    @Test
    void jumpsThatRecurDoNotHoldTheCheckpointsForEver() {
        for (int round = 1; round <= 12; round++) {
            assertThat(watch.hear(0, round).areInDoubt()).isTrue();
            report(1);
        }
        assertThat(watch.hear(0, 12).areInDoubt()).isFalse();
    }

    @Test
    void oneWorkersLossGivesNone() {
        for (double ofSecond : new double[] {1, 1e6, 1e6, 1e6}) {
            watch.onReport(new LoopProgress(List.of(line(0, 1), line(1, ofSecond))));
        }
        assertThat(events).isEmpty();
    }

    @Test
    void aSpikeARestartOrALossAroundZeroGivesNone() {
        report(1.8, 0.2, 9, 0.2, 1.5, 1.5, 1.5);
        report(-0.1, 30, 30);
        assertThat(events).isEmpty();
    }
}
