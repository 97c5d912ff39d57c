package laconic.loop.hub;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import laconic.loop.message.Note;
import org.junit.jupiter.api.Test;

/** Tests whom the hub names as the slowest worker, and when it says who sets the pace. A round takes one second. */
class PaceTest {

    private final List<String> announced = new ArrayList<>();
    private final Pace pace = new Pace(3, event -> announced.add(event.text()));

    /** The seconds of worker 1's steps in a round. The others take 0.1. */
    private double trained = 1;

    /** @param step negative for none */
    private String post(int worker, long round, long step, double held) {
        Note.Level post =
                new Note.Level("gpu-" + worker, round, held, step < 0 ? null : step, 2, worker == 1 ? trained : 0.1);
        Note.Level it = pace.answer(worker, post, round * 1_000_000_000);
        return it == null ? null : List.of(it.round(), it.step(), it.taken()).toString();
    }

    @Test
    void namesTheOtherWorkerThatIsFurthestBehindInTheSameRound() {
        assertThat(post(1, 7, 20, 0)).isNull();
        assertThat(post(2, 10, 23, 0)).isEqualTo("[7, 20, 2]");

        assertThat(post(0, 10, 1, 0)).as("worker 1 is at step 26 by now").isEqualTo("[10, 23, 2]");
    }

    @Test
    void namesNoWorkerThatIsSilentOrPostsNoStep() {
        post(1, 4, 5, 0);
        post(2, 8, 5, 0);
        post(2, 9, -1, 0);

        assertThat(post(0, 9, 50, 0)).isEqualTo("[4, 5, 2]");
        assertThat(post(0, 10, 52, 0)).isNull();
    }

    @Test
    void saysOnceWhoSetsThePaceAndWhatItCosts() {
        for (int round = 0; round <= 40; round++) {
            post(1, round, 2 * round, 0);
            post(0, round, 2 * round + 2, 0.5 * round);
            post(2, round, 2 * round + 2, 0.7 * round);
        }

        assertThat(announced)
                .singleElement()
                .asString()
                .startsWith("The pace is set by worker 1 on gpu-1: the others wait for it for 60 % of their time")
                .contains("pace=\"own\"");
        assertThat(pace.takeHeld(0)).isEqualTo(20);
        assertThat(pace.takeHeld(0)).isZero();
    }

    @Test
    void aStalledWindowDoesNotLowerTheCost() {
        for (int round = 0; round <= 8; round++) {
            post(1, round, 2 * round, 0);
            post(0, round, 2 * round + 2, 0.6 * Math.min(3, round) + 0.2 * Math.max(0, round - 3));
        }

        assertThat(announced).singleElement().asString().contains("for 45 % of their time");
    }

    @Test
    void aLateStartSetsNoPace() {
        for (int round = 0; round <= 40; round++) {
            post(1, round, 2 * round, 0);
            post(0, round, 2 * round + 2, Math.min(2, round));
        }

        assertThat(announced).isEmpty();
    }

    @Test
    void aWorkerThatIsWaitedForButIsNotSlowerSetsNoPace() {
        trained = 0.11;
        for (int round = 0; round <= 40; round++) {
            post(1, round, 2 * round, 0);
            post(0, round, 2 * round + 2, 0.5 * round);
        }

        assertThat(announced).isEmpty();
    }
}
