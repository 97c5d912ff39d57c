package laconic.report.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

/** Tests the mean over seeds and its confidence interval. */
class SeedMeanTest {

    /** Numbers of a table of Student's t: 3.182 with three degrees of freedom; the deviation of 1, 2, 3, 4 is √(5/3). */
    @Test
    void intervalIsStudents() {
        SeedMean mean = SeedMean.of("round", 1, 2, 3, 4);
        assertThat(mean.value()).isEqualTo(2.5);
        assertThat(mean.high() - mean.value()).isCloseTo(3.182 * Math.sqrt(5.0 / 3 / 4), within(1e-12));
        assertThat(mean.value() - mean.low()).isCloseTo(3.182 * Math.sqrt(5.0 / 3 / 4), within(1e-12));
        assertThat(SeedMean.of("round", 7).high()).isNaN();
        assertThat(SeedMean.of("round", new double[100]).high()).isZero();
    }

    /** As numpy has it. The arithmetic interval of these gaps would begin at -3.6e-7. */
    @Test
    void noIntervalOfAGapGoesBelowZero() {
        SeedMean mean = SeedMean.of("gap", 1e-9, 4e-7, 9e-7, 2e-6, 3e-8);
        assertThat(mean.value()).isCloseTo(1.1665161349761227e-7, within(1e-18));
        assertThat(mean.low()).isCloseTo(2.508145916764474e-9, within(1e-20));
        assertThat(mean.high()).isCloseTo(5.425361754530701e-6, within(1e-17));
        assertThat(SeedMean.of("gap", 1e-3, -1e-17).value()).isZero();
    }
}
