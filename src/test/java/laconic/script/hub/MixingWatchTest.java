package laconic.script.hub;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.node.gossip.Spread;
import org.junit.jupiter.api.Test;

/** Tests the warning of peers that do not mix. */
class MixingWatchTest {

    private final List<RunEvent> events = new ArrayList<>();
    private Spread spread;
    private final MixingWatch watch = new MixingWatch(() -> spread, events::add);

    private void report(double turns, double... shares) {
        for (double share : shares) {
            spread = new Spread(4 * share * share, 4);
            watch.onReport(LoopProgress.NONE, turns);
        }
    }

    @Test
    void onlyALastingDistanceAfterTheFirstTurnsGivesAWarning() {
        report(10, 0.9, 0.8, 0.7);
        report(60, 0.5, 0.5, 0.5, 0.3, 0.1, 0.3, 0.35);
        assertThat(events).isEmpty();

        report(70, 0.4, 0.5);
        watch.warnIfApart();
        assertThat(events).map(RunEvent::text).singleElement().asString().contains("is 40 %");
    }
}
