package laconic.script.choice;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import laconic.script.choice.RoundSettings.Times;
import org.junit.jupiter.api.Test;

class RecentTimesTest {

    /** These rounds are of a billion parameters on an H200. The slower worker needs two steps for each, however quick the exchange is. */
    @Test
    void aFasterWorkerDoesNotHideTheLagOfTheSlowestOne() {
        RecentTimes fast = of(
                new Times(1, 3, 0.457, 0.006, 0.337, 0.496),
                new Times(2, 3, 0.437, 0.003, 0.358, 0.516),
                new Times(3, 3, 0.433, 0.003, 0.305, 0.486));
        RecentTimes slow = of(
                new Times(1, 2, 0.474, 0.030, 0.134, 0.450),
                new Times(2, 2, 0.483, 0.021, 0.261, 0.648),
                new Times(3, 2, 0.470, 0.025, 0.207, 0.565));

        Measurement measured =
                RecentTimes.combine(new AutomaticChoice(1, 7, 1, true), Map.of(0, fast, 1, slow), 1, 4, 0, true);

        assertThat(measured.lag()).isEqualTo(1);
    }

    private static RecentTimes of(Times... rounds) {
        RecentTimes recent = new RecentTimes();
        for (Times each : rounds) {
            recent.add(each);
        }
        return recent;
    }
}
