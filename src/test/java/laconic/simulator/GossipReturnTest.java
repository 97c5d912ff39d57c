package laconic.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import laconic.compress.Size;
import laconic.compress.TopK;
import laconic.experiment.FaultsConfig.Crash;
import laconic.experiment.FaultsConfig.Partition;
import laconic.experiment.FaultsConfig.Way;
import laconic.method.ChocoSgd;
import laconic.method.DPsgd;
import laconic.method.GossipMethod;
import laconic.method.topology.Graph;
import laconic.method.topology.MixingMatrix;
import laconic.node.Odds;
import laconic.node.Report;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A peer returns to a run whose ticks are slow, and all in one grant. That is how a training loop runs with {@code --method choco}. */
class GossipReturnTest {

    private static final long SECOND = 1_000_000_000L;
    private static final long TICKS = 40;
    private static final long ABSENT_SECONDS = 7;

    @ParameterizedTest
    @CsvSource({"false, 0", "false, 0.05", "false, 0.3", "true, 0", "true, 0.05"})
    void aPeerTakesPartAgainWithinSeconds(boolean crashes, double loss) {
        for (int seed = 0; seed < 18; seed++) {
            int n = 3 + seed % 2;
            long at = seed * SECOND * 7 / 10;
            long back = at + ABSENT_SECONDS * SECOND;
            Quadratics problem = new Quadratics(n, 9, 0.1, seed);
            Network network = new Network(SECOND / 100, 1e7, 1e8, SECOND, 0, 1, new Odds(loss, loss, loss, 0, 0));
            GossipScenario run = new GossipScenario(
                            method(seed, problem), MixingMatrix.metropolis(Graph.ring(n)), problem, SECOND / 5, seed)
                    .late(seed % 4 < 2 ? SECOND / 2 : 0)
                    .run(
                            network,
                            crashes ? List.of(new Crash(1, at, back)) : List.of(),
                            crashes ? List.of() : List.of(new Partition(List.of(1), Way.BOTH, at, back)),
                            Long.MAX_VALUE,
                            seed,
                            TICKS,
                            1000);

            assertThat(run.finished.outcome()).as("seed %d", seed).isEqualTo(Report.Outcome.STOPPED);
            assertThat(run.finished.absent()).as("seed %d", seed).isEmpty();
            // A tick takes at least a second, so a round is at most the time.
            assertThat(run.incidents)
                    .as("seed %d", seed)
                    .filteredOn(each -> each.kind() == Report.Incident.Kind.PEER_RETURNED)
                    .singleElement()
                    .matches(each -> each.node() == 1 && each.round() <= back / SECOND + 7);
        }
    }

    private static GossipMethod method(int seed, Quadratics problem) {
        double[][] starts = new double[problem.n][];
        Arrays.fill(starts, problem.start());
        return seed % 3 == 2
                ? new DPsgd(starts, t -> 0.05, DPsgd.Order.COMBINE_THEN_ADAPT, false)
                : new ChocoSgd(
                        starts,
                        t -> 0.05,
                        0.2,
                        new TopK(Size.count(2)),
                        ChocoSgd.Order.values()[seed % 3],
                        0,
                        false,
                        0);
    }
}
