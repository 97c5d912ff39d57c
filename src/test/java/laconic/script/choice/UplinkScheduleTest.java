package laconic.script.choice;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import laconic.node.event.MeasuredLinks;
import org.junit.jupiter.api.Test;

/** Tests how a machine follows its uplink, beside downlinks of 100 Mbit/s. An uplink of a tenth needs 10 / 0.7 turns. */
class UplinkScheduleTest {

    private static final int PARAMETERS = 125_000_000;

    private final UplinkSchedule schedule = new UplinkSchedule(PARAMETERS, UplinkFactors.NONE);
    private final AutomaticChoice choice = AutomaticChoice.smallest(1, 1);
    private final List<String> told = new ArrayList<>();
    private long round;

    private int turnsAt(double mbit, boolean isFull) {
        schedule.onRound(new RoundSettings.Times(round++, 1, 1e-3, 0, 1));
        schedule.plan(round, choice, new MeasuredLinks(100e6, 100e6, 1e6 * mbit, 0.02, true, isFull), 1);
        Optional.ofNullable(schedule.takeNews(1)).ifPresent(news -> told.add(news.text()));
        return schedule.turns(round);
    }

    @Test
    void aLowerBoundMakesNoUplinkSlow() {
        assertThat(turnsAt(10, false)).isEqualTo(1);
        assertThat(told).isEmpty();
    }

    @Test
    void theTurnsFollowTheLineAndTheUserHearsOfEachChange() {
        assertThat(turnsAt(10, true)).isEqualTo(15);
        assertThat(turnsAt(Double.NaN, false)).as("an outage").isEqualTo(15);
        assertThat(turnsAt(25, false)).isEqualTo(6);
        assertThat(turnsAt(70, false)).isEqualTo(1);
        assertThat(turnsAt(10, true)).isEqualTo(15);

        assertThat(told).hasSize(3);
        assertThat(told.get(1))
                .startsWith("The uplink of worker 1 is no longer slow: it carries at least 70.0 Mbit/s.");
        assertThat(told.get(2)).isEqualTo(told.get(0)).startsWith("Worker 1 has a slow uplink");
    }

    /** A round takes a second. */
    @Test
    void aLowerBoundOfHalfTheDownlinkEndsTheVerdictOnlyIfItLasts() {
        turnsAt(10, true);
        for (int k = 0; k < 10; k++) {
            assertThat(turnsAt(55, false)).isEqualTo(3);
        }

        assertThat(turnsAt(55, false)).isEqualTo(1);
    }

    @Test
    void aCloseCallDoesNotFlicker() {
        assertThat(turnsAt(55, true)).isEqualTo(1);
        for (int k = 0; k < 10; k++) {
            assertThat(turnsAt(k % 2 == 0 ? 45 : 55, true)).isEqualTo(4);
        }
        assertThat(told).hasSize(1);
        assertThat(turnsAt(70, true)).isEqualTo(1);
    }
}
