package laconic.research.figures;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import laconic.report.page.Plot;
import org.junit.jupiter.api.Test;

/** Tests the spread of a curve over seeds whose runs differ in length. */
class SeedSpreadTest {

    /** One seed comes to the target with half of the bits: the mean comes there, too, with those of the other. */
    @Test
    void whoHasEndedCountsWithItsLastValue() {
        Plot.Curve fast = new Plot.Curve("fast", new double[] {0, 1, 2}, new double[] {8, 4, 1});
        Plot.Curve slow = new Plot.Curve("slow", new double[] {0, 2, 4}, new double[] {8, 5, 1});

        Plot.Curve mean = SeedSpread.MEAN.of("both", List.of(fast, slow), "loss");

        assertThat(mean.x()).containsExactly(0, 1, 2, 4);
        assertThat(mean.y()).containsExactly(8, 5.25, 3, 1);
        assertThat(SeedSpread.MEDIAN.of("both", List.of(fast, slow), "loss").y())
                .containsExactly(8, 5.25, 3, 1);
    }
}
