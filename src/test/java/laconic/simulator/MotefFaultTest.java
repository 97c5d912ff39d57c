package laconic.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that MoTEF, gossip with gradient tracking, converges after one peer restarts and another is partitioned. */
class MotefFaultTest {

    private static final String TEXT = """
            workers = 6
            problem { type = quadratic, dimension = 10, strong-convexity = 0.1 }
            topology { type = ring }
            method { type = motef, step = 0.1, consensus-step = 0.3, gossip { type = top-k, ratio = 0.3 } }
            network { latency = 1ms, compute = 1ms }
            evaluate { every = 500 }
            stop { rounds = 4000 }
            faults {
              crash = [{ node = worker-1, at = 500ms, back = 3s }]
              partition = [{ nodes = [worker-4], at = 2s, back = 5s }]
            }
            """;

    /** What a peer takes with it when it leaves does not stay in the others' gradients: the limit is that of all again. */
    @ParameterizedTest
    @ValueSource(strings = {"motef", "beer"})
    void reachesTheExactOptimumWhenPeersAreBack(String method) {
        Trial trial = Trial.of(Experiment.parse(TEXT, "motef", null, List.of("method.type=" + method)));
        List<Row> rows = new ArrayList<>();
        Simulation.of(trial).run(trial, report -> {
            if (report instanceof Report.Evaluated evaluated) {
                rows.add(evaluated.row());
            }
        });
        Row last = rows.get(rows.size() - 1);
        assertThat(last.round()).isEqualTo(4000);
        assertThat(last.gap()).isLessThan(1e-12);
        assertThat(last.count(Column.EPOCH)).isGreaterThanOrEqualTo(3);
        assertThat(rows).anyMatch(row -> row.count(Column.LIVE_PEERS) < 6 && row.gap() > 1e-5);
    }
}
