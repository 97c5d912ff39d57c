package laconic.script.hub;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import laconic.script.message.TimeSpent;
import laconic.script.message.TimeSpent.Figure;
import org.junit.jupiter.api.Test;

/** Tests when the hub says who sets the pace. A round takes one second. */
class WaitWatchTest {

    private final List<String> announced = new ArrayList<>();
    private final WaitWatch watch = new WaitWatch(event -> announced.add(event.text()));

    /** The seconds of worker 1's steps in a round. The others take 0.1. */
    private double trained = 1;

    private long nanos;

    /** @param held by worker, in each round */
    private void train(int rounds, double... held) {
        for (int round = 0; round < rounds; round++) {
            for (int worker = 0; worker < held.length; worker++) {
                double seconds = worker == 1 ? trained : 0.1;
                watch.add(
                        worker,
                        new TimeSpent(
                                1, seconds, 1 - seconds, 0, Map.of(Figure.STEPS, 2.0, Figure.HELD, held[worker])));
            }
            nanos += 1_000_000_000;
            watch.onAwaited(1, "gpu-1", nanos);
        }
    }

    @Test
    void saysOnceWhoSetsThePaceAndWhatItCosts() {
        train(40, 0.5, 0, 0.7);

        assertThat(announced)
                .singleElement()
                .asString()
                .startsWith("The pace is set by worker 1 on gpu-1: the others wait for it for 60 % of their time")
                .contains("pace=\"own\"");
    }

    @Test
    void aStalledWindowDoesNotLowerTheCost() {
        train(4, 0.45, 0);
        train(4, 0.2, 0);

        assertThat(announced).singleElement().asString().contains("for 45 % of their time");
    }

    @Test
    void aLateStartSetsNoPace() {
        train(2, 0.9, 0);
        train(38, 0, 0);

        assertThat(announced).isEmpty();
    }

    @Test
    void aWorkerThatIsWaitedForButIsNotSlowerSetsNoPace() {
        trained = 0.11;
        train(40, 0.5, 0);

        assertThat(announced).isEmpty();
    }
}
