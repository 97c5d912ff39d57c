package laconic.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.OptionalDouble;
import laconic.script.choice.AutomaticChoice;
import laconic.script.choice.GossipRule;
import laconic.script.choice.RoundRule;
import laconic.script.choice.ServerRule;
import org.junit.jupiter.api.Test;

/** A run writes its choice as keys, which must name the method that its automatic settings have. */
class AutomaticSettingsTest {

    private static final String SCRIPT = "workers = 4, problem { type = process, script = train.py }\n";

    private static String method(String keys) {
        return Experiment.parse(SCRIPT + keys, "file", Path.of(""), List.of())
                .method()
                .text();
    }

    private static String chosen(RoundRule rule) {
        return method(new AutomaticChoice(1, 1, 1).keys(rule));
    }

    @Test
    void aServerHasTheMethodOfTheChosenKeys() {
        assertThat(method("")).isEqualTo(chosen(ServerRule.SPLIT));
        assertThat(method("method.aggregation = mean")).isEqualTo(chosen(ServerRule.mean(4)));
    }

    @Test
    void peersHaveTheMethodOfTheChosenKeys() {
        assertThat(method("topology.type = ring")).isEqualTo(chosen(new GossipRule(OptionalDouble.empty(), 1, false)));
    }
}
