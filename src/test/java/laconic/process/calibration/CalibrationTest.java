package laconic.process.calibration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the automatic choice of settings from the times measured in the first rounds. */
class CalibrationTest {

    /** Top-k with a ratio r has r (4 + log₂(1 / r)) bits a parameter: 0.106 at 1 %, 0.272 at 3 %, 2.5 at 50 %. */
    @ParameterizedTest
    @CsvSource({
        // One step leaves 0.02 s for the link, or Top-0.46 %; two carry 3.7 %, three 7.8 %. An entry waits 1.25 (16 +
        // 217) = 291,
        // 2.25 (16 + 27) = 97 and 3.25 (16 + 12.8) = 94 steps; with four 4.25 (16 + 8.3) = 103.
        "0.1, 0.08, 0.367, 3, 0.078",
        // Top-1.5 % takes 0.08 + 1.51 s: 16.25 (16 + 66.7) = 1343 steps. Top-1.3 % in 15 steps has 1417, Top-1.7 % in
        // 18 has 1365.
        "0.1, 0.08, 10, 16, 0.015",
        // Laconic's own work takes 16 steps, and the link four more: 20.25 (16 + 2.8) = 380. With three it is 19.25 (16
        // + 4) = 385.
        "0.25, 4, 0.5, 20, 0.36",
        // 32 bits take 0.08 + 0.096 s, which is twice as many steps as Top-50 %.
        "0.1, 0.08, 0.003, 2, 1",
        "0.1, 0.001, 0, 1, 1"
    })
    void aChoiceMakesEntriesWaitLeast(double step, double fixed, double perBit, int steps, double ratio) {
        assertThat(AutomaticChoice.of(step, fixed, perBit, fixed + 32 * perBit))
                .isEqualTo(new AutomaticChoice(steps, ratio));
    }

    @ParameterizedTest
    @CsvSource({
        "0.367, Top-7.8 % after every 3 steps, 0.16",
        "10, Top-1.5 % after every 16 steps, 0.01",
        "0.003, no compression after every 2 steps, 1"
    })
    void theFirstRoundsFindItInSpiteOfASlowStart(double perBit, String chosen, double largestTried) {
        Calibration leader = new Calibration();
        Calibration follower = new Calibration();
        String text = null;
        double largest = 0;
        for (int round = 0; text == null && round < 30; round++) {
            double ratio = leader.choice().ratio();
            largest = Math.max(largest, ratio);
            text = leader.recordRound(
                    1, round == 0 ? 5 : 0.1, (round < 4 ? 0.3 : 0.08) + perBit * AutomaticChoice.bits(ratio));
            follower.follow(leader.bytes());
        }

        assertThat(text).startsWith("# Laconic has chosen " + chosen);
        assertThat(largest).isLessThanOrEqualTo(largestTried);
        assertThat(follower.hasChosen()).isTrue();
        assertThat(follower.choice()).isEqualTo(leader.choice());
    }
}
