package laconic.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CalibrationTest {

    /** Top-k with a ratio r has r (4 + log₂(1 / r)) bits a parameter: 0.106 at 1 %, 0.272 at 3 %, 2.5 at 50 %. */
    @ParameterizedTest
    @CsvSource({
        // Two steps leave 0.9 × 0.2 − 0.08 = 0.1 s for the link, which carries 0.27 bits in that time.
        "0.1, 0.08, 0.367, 2, 0.03",
        // Top-1 % takes 0.08 + 1.06 s, which is 90 % of 12.7 steps.
        "0.1, 0.08, 10, 13, 0.01",
        // Laconic's own work takes 4 s, and the link gets at least as long.
        "0.25, 4, 0.5, 32, 0.5",
        // 32 bits take 0.08 + 0.16 s, which is 90 % of 2.7 steps.
        "0.1, 0.08, 0.005, 3, 1",
        "0.1, 0.001, 0, 1, 1"
    })
    void aChoiceFillsTheShortestRound(double step, double fixed, double perBit, int steps, double ratio) {
        assertThat(Choice.of(step, fixed, perBit, fixed + 32 * perBit)).isEqualTo(new Choice(steps, ratio));
    }

    @ParameterizedTest
    @CsvSource({
        "0.367, Top-3 % after every 2 steps, 0.5",
        "10, Top-1 % after every 13 steps, 0.04",
        "0.005, no compression after every 3 steps, 1"
    })
    void theFirstRoundsFindItInSpiteOfASlowStart(double perBit, String chosen, double largestTried) {
        Calibration leader = new Calibration();
        Calibration follower = new Calibration();
        String text = null;
        double largest = 0;
        for (int round = 0; text == null && round < 30; round++) {
            double ratio = leader.choice().ratio();
            largest = Math.max(largest, ratio);
            text = leader.measured(1, round == 0 ? 5 : 0.1, (round < 4 ? 0.3 : 0.08) + perBit * Choice.bits(ratio));
            follower.follow(leader.bytes());
        }

        assertThat(text).startsWith("# Laconic has chosen " + chosen);
        assertThat(largest).isLessThanOrEqualTo(largestTried);
        assertThat(follower.hasChosen()).isTrue();
        assertThat(follower.choice()).isEqualTo(leader.choice());
    }
}
