package laconic.research.batch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the short labels that distinguish the configurations of a batch of runs. */
class RunLabelsTest {

    private static List<String> names(String... methods) {
        return RunLabels.of(
                List.of(methods).stream().map(each -> Map.of("method", each)).toList());
    }

    @Test
    void typesComeFirst() {
        assertThat(names("{ type = gd }", "{ type = ef21, up { type = top-k, k = 5 } }"))
                .containsExactly("gd", "ef21");
        assertThat(names(
                        "{ type = gd }",
                        "{ type = ef21, up { type = top-k, k = 5 } }",
                        "{ type = ef21, up { type = top-k, k = 9 } }",
                        "{ type = ef21, up { type = natural } }"))
                .containsExactly("gd", "ef21, top-k, k 5", "ef21, top-k, k 9", "ef21, natural");
    }

    @Test
    void oneNeedsNoName() {
        assertThat(names("{ type = gd }")).containsExactly("");
        assertThat(RunLabels.of(List.of(Map.of("method.step", "0.1"), Map.of("method.step", "0.2"))))
                .containsExactly("step 0.1", "step 0.2");
    }
}
