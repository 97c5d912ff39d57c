package laconic.research.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import laconic.experiment.BadInputException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing and expansion of a sweep's parameter grid. */
class GridTest {

    @Test
    void expandsPowersRangesAndSections() {
        Grid grid = Grid.parse(
                "--over",
                List.of(
                        "method.step=2^-1..2^1, 3",
                        "seed=-1..1",
                        "method.up={ type = top-k, k = 2 },{ type = natural }"));

        assertThat(grid.axes().get("method.step")).containsExactly("0.5", "1", "2", "3");
        assertThat(grid.axes().get("seed")).containsExactly("-1", "0", "1");
        assertThat(grid.axes().get("method.up")).containsExactly("{ type = top-k, k = 2 }", "{ type = natural }");
        assertThat(grid.points()).hasSize(24).doesNotHaveDuplicates();
        assertThat(grid.points().get(1))
                .isEqualTo(Map.of("method.step", "0.5", "seed", "-1", "method.up", "{ type = natural }"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"step", "=1", "a=", "a=1,,2", "a=5..1", "a=2^3..2^1", "a=1..9000,b,9001..18000"})
    void refusesInOneSentence(String option) {
        assertThatThrownBy(() -> Grid.parse("--over", List.of(option)))
                .isInstanceOf(BadInputException.class)
                .hasMessageStartingWith("--over " + option);
    }

    @Test
    void aValueThatIsNamedTwiceCountsOnce() {
        Grid grid = Grid.parse(
                "--over",
                List.of("step=0.5,2^-2..2^0,0.50,5e-1", "seed=1,2,1", "method={ type = gd },{type=gd},{ type = mcm }"));

        assertThat(grid.axes().get("step")).containsExactly("0.5", "0.25", "1");
        assertThat(grid.axes().get("seed")).containsExactly("1", "2");
        assertThat(grid.axes().get("method")).containsExactly("{ type = gd }", "{ type = mcm }");
    }

    @Test
    void furtherOptionsForAKeyAddValues() {
        Grid grid =
                Grid.parse("--over", List.of("method={ type = gd }", "step=1,2", "method={ type = mcm },{type=gd}"));

        assertThat(grid.axes()).containsEntry("method", List.of("{ type = gd }", "{ type = mcm }"));
        assertThat(grid.points()).hasSize(4);
        assertThatThrownBy(() -> Grid.parse("--over", List.of("a=1..101", "b=1..100")))
                .isInstanceOf(BadInputException.class)
                .hasMessage("--over b=1..100 makes more than 10000 runs");
    }
}
