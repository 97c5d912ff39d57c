package laconic.job.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which workers of a run with a token serve the model. */
class SliceSharesTest {

    @Test
    void theSharesFollowTheLinks() {
        assertThat(SliceShares.of(List.of(1e8, 0.0, 5.1e7, 1e6), 4)).containsExactly(8, 0, 4, 0);
    }

    @Test
    void linksOfAboutEqualRatesGetEqualShares() {
        assertThat(SliceShares.of(List.of(7e7, 1e8, 6e7), 3)).containsExactly(8, 8, 8);
    }

    @Test
    void aMachinesShareGoesToItsFirstWorker() {
        assertThat(SliceShares.of(List.of(1e8, 1e8), 5)).containsExactly(8, 0, 0, 8, 0);
    }

    @Test
    void withoutAMeasurementTheFirstMachineServesAll() {
        assertThat(SliceShares.of(List.of(0.0, 0.0, 0.0), 3)).containsExactly(1, 0, 0);
    }
}
