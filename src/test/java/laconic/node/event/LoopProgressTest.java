package laconic.node.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import laconic.node.event.LoopProgress.Field;
import org.junit.jupiter.api.Test;

/** Tests the summary of training loops' progress: slow workers, slow links and the remaining time. */
class LoopProgressTest {

    /** Worker 1 has a slow link, and worker 2 takes slow steps. Worker 0 is beside the server. A crash has cut the last line short. */
    private static final String FILE = LoopProgress.HEADER + """
            10,0,10,0.5,0.1,,3,8,,0.2,0.3,0,0.7,0,10
            10,1,10,0.5,0.1,,3,8,,0.2,0.3,0.7,0,0.8,10
            10,2,10,0.5,0.05,,3,8,,0.7,0.9,0.1,0,0.1,10
            40,0,40,2,0.4,2.5,2,4,,0.2,0.1,0,0.9,0,30
            40,1,40,2,0.4,2.5,2,4,,0.2,0.3,0.7,0,0.8,30
            40,2,40,2,0.2,2.5,2,4,,0.7,0.9,0.1,0,0.1,30
            45,0,4""";

    private final LoopProgress progress = LoopProgress.parse(FILE);

    @Test
    void theSlowWorkerAndTheSlowLinkAreNamed() {
        assertThat(progress.merged().findings().values())
                .containsExactly(
                        "The link of worker 1 is slow: it is busy for 80 % of the time, and the others for 10 %.",
                        "Worker 2 is slow: its steps take 3.5 times as long as the others'.");
        assertThat(new LoopProgress(progress.lines().subList(0, 3)).findings().values())
                .as("after 10 s")
                .isEmpty();
    }

    @Test
    void anAbsentWorkersLastStepIsNotTheRuns() {
        LoopProgress last = LoopProgress.parse("10,0,1000,,,,,,,,,,,,10\n7,1,699,,,,,,,,,,,,7\n");

        assertThat(last.without(List.of(1)).min(Field.STEP)).isEqualTo(1000);
    }

    @Test
    void aLinkHasItsMeanRateAndItsLatestRoundTrip() {
        // 10 Mbit in 10 s, and 150 Mbit in 30 s. A crash has cut the third line short, at the length of an earlier
        // release's.
        LoopProgress.Line line = LoopProgress.parse("""
                10,0,,,,,,,,,,,,,10,1,0.9
                40,0,,,,,,,,,,,,,30,5,0.05
                70,0,,,,,,,,,,,,,3""").merged().lines().get(0);

        assertThat(line.text()).isEqualTo("40,0,,,,,,,,,,,,,40,4,0.05,,,,,,,,\n");
    }

    @Test
    void meansGoByTimeAndTheSlowestWorkerSaysWhatIsLeft() {
        assertThat(progress.merged().lines().get(0).text())
                .isEqualTo("40,0,40,2,0.4,2.5,2,5,,0.2,0.15,0,0.85,0,40,,,,,,,,,,\n");
        assertThat(progress.merged().sum(Field.TOKENS_PER_S)).isNaN();
        assertThat(progress.secondsLeft()).as("80 % at 15 % in 30 s").isCloseTo(160, within(1e-9));
    }

    @Test
    void aNewWorkerOrALineWithoutAPositionDoesNotHideWhatIsLeft() {
        LoopProgress lines = LoopProgress.parse("""
                10,0,,,0.1,,,,,,,,,,10
                20,0,,,0.2,,,,,,,,,,10
                30,0,,,,,,,,,,,,,10
                30,1,,,0.19,,,,,,,,,,10
                """);

        assertThat(lines.secondsLeft()).isCloseTo(80, within(1e-9));
    }

    /** The lines have 20, 9 and 1 steps. */
    @Test
    void theLossIsNotThatOfOneLastStep() {
        LoopProgress last = LoopProgress.parse(
                "20,0,20,,,,9,,,1,1,0,0,0,20\n29,0,29,,,,2,,,1,1,0,0,0,9\n30,0,30,,,,7,,,1,1,0,0,0,1\n");

        assertThat(last.merged().mean(Field.TRAIN_LOSS)).isEqualTo(2.5);
    }

    @Test
    void aLargeSiteWeighsMoreInTheTrainingLoss() {
        LoopProgress.Line large = new LoopProgress.Line().set(Field.TRAIN_LOSS, 1);
        LoopProgress.Line small = new LoopProgress.Line().set(Field.TRAIN_LOSS, 5);
        LoopProgress both = new LoopProgress(List.of(large, small));
        assertThat(both.trainLoss()).isEqualTo(3);

        large.set(Field.STEP_SHARE, 0.75);
        small.set(Field.STEP_SHARE, 0.25);

        assertThat(both.trainLoss()).isEqualTo(2);
    }
}
