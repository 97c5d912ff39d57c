package laconic.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the criteria that stop a run. */
class StopTest {

    @Test
    void stopsAtTheFirstCriterionThatIsMet() {
        Stop stop = new Stop(100, 1e-3, 1000, 2000, 5000, 60);
        assertThat(stop.metCriterion(99, 1, 999, 1999, 2001, 59)).isNull();
        assertThat(stop.metCriterion(100, 1, 0, 0, 0, 0)).isEqualTo("rounds");
        assertThat(stop.metCriterion(5, 1e-3, 0, 0, 0, 0)).isEqualTo("gap");
        assertThat(stop.metCriterion(5, Double.NaN, 0, 0, 0, 0)).isNull();
        assertThat(stop.metCriterion(5, 1, 1000, 0, 0, 0)).isEqualTo("up-bits");
        assertThat(stop.metCriterion(5, 1, 0, 2000, 0, 0)).isEqualTo("down-bits");
        assertThat(stop.metCriterion(5, 1, 999, 1999, 2002, 0)).isEqualTo("total-bits");
        assertThat(stop.metCriterion(5, 1, 0, 0, 0, 60)).isEqualTo("seconds");
        assertThat(Stop.after(3).metCriterion(2, -1e9, Long.MAX_VALUE - 1, 0, 0, 0))
                .isNull();
        assertThat(Stop.after(0).metCriterion(0, Double.NaN, 0, 0, 0, 0)).isEqualTo("rounds");
    }
}
