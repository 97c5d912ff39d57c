package laconic.simulator;

import static laconic.node.EndingGradients.WHY;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import laconic.experiment.Experiment;
import laconic.experiment.FaultsConfig;
import laconic.experiment.FaultsConfig.Crash;
import laconic.experiment.trial.Trial;
import laconic.math.Vectors;
import laconic.node.EndingGradients;
import laconic.node.Odds;
import laconic.node.Report;
import laconic.node.Row;
import laconic.simulator.check.Invariants;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that nodes whose training loop ends early leave permanently while the others continue. {@code -Dseeds=} runs more. */
class DepartureTest {

    private static final int SEEDS = Integer.getInteger("seeds", 3);

    private static final long MILLI = 1_000_000;

    private static final String COMMON = """
            workers = 5, evaluate.every = 5, stop.rounds = 40
            problem { type = logistic, data { type = synthetic, rows = 100, features = 10 }, l2 = 0.01 }
            network { latency = 10ms, compute = 5ms }
            """;

    private final List<Report.Incident> losses = new ArrayList<>();
    private final List<Report.Incident> returns = new ArrayList<>();
    private Report.Finished end;
    private Row last;

    /** @param lasts the round from which on a node's first process has no gradients, for each node that leaves */
    private void run(String text, long seed, Map<Integer, Long> lasts) {
        losses.clear();
        returns.clear();
        Trial trial = Trial.of(Experiment.parse(COMMON + text, "test", Path.of(""), List.of("seed=" + seed)));
        Simulation simulation = Simulation.of(trial);
        Invariants invariants = new Invariants(
                simulation.withRetryTimeout(trial), trial.experiment().faults());
        long faults = simulation.run(trial, EndingGradients.in(invariants, lasts), report -> {
            invariants.accept(report);
            take(report);
        });
        assertThat(invariants.violations(faults)).as("seed %d", seed).isEmpty();
    }

    private void take(Report report) {
        if (report instanceof Report.Finished finished) {
            end = finished;
        } else if (report instanceof Report.Evaluated evaluated) {
            last = evaluated.row();
        } else if (report instanceof Report.Incident incident) {
            switch (incident.kind()) {
                case WORKER_LOST, PEER_LOST -> losses.add(incident);
                case WORKER_RETURNED, PEER_RETURNED -> returns.add(incident);
                default -> {}
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "method { type = sgd, step = 0.1 }",
                "method { type = mcm }, participation.fraction = 0.5",
                "method { type = ef21, up { type = top-k, k = 2 } }, participation.lost = leave",
                "method { type = pp-marina, up { type = rand-k, k = 2 }, sync-probability = 0.3 }",
                "method { type = diana }, participation { quorum = 0.4, deadline = 40ms }",
                "method { type = ef21, step = 0.1 }, mode { type = asynchronous, buffer = 2 }",
                "method { type = choco-sgd, step = 0.1, gossip { type = top-k, k = 2 } }",
                "method { type = choco-sgd, step = 0.1, gossip { type = top-k, k = 2 } }, mode { type = asynchronous }",
                "method { type = d-psgd, step = 0.1 }, topology { type = complete }",
            })
    void othersContinue(String method) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            String faults = seed % 2 == 0
                    ? ", faults { loss = 0.1, duplicate = 0.1, reorder = 0.2 }"
                    : ", faults { reorder = 0.01 }";
            run(method + faults, seed, Map.of(1, 4L, 2, 11L));
            assertThat(end.reason()).isEqualTo("rounds");
            boolean gossips =
                    losses.get(0).kind() == Report.Incident.Kind.PEER_LOST; // A peer that has finished is not missing.
            assertThat(end.absent()).extracting(Report.Absent::node).isEqualTo(gossips ? List.of() : List.of(1, 2));
            assertThat(losses).extracting(Report.Incident::node).containsExactlyInAnyOrder(1, 2);
            assertThat(losses).allMatch(Report.Incident::isEndOfLoop);
            assertThat(losses).allMatch(loss -> loss.detail().equals("it has left: " + WHY));
            assertThat(returns).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "workers | method { type = sgd, step = 0.1 }, participation.quorum = 0.2",
                "workers | method { type = ef21 }, participation.fraction = 0.4",
                "workers | method { type = ef21, step = 0.1 }, mode { type = asynchronous, buffer = 1 }",
                "peers   | method { type = choco-sgd, step = 0.1, gossip { type = top-k, k = 2 } }",
                "peers   | method { type = d-psgd, step = 0.1 }, mode { type = asynchronous }",
            })
    void runEndsWhenAllHaveLeft(String nodes, String method) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            run(method + ", faults { reorder = 0.01 }", seed, Map.of(0, 8L, 1, 8L, 2, 9L, 3, 5L, 4, 8L));
            assertThat(end.outcome()).isEqualTo(Report.Outcome.STOPPED);
            // Workers that have counted in fewer rounds do not continue after the others.
            assertThat(end.reason())
                    .matches((nodes.equals("peers") ? "all" : "(all|[34] of 5)") + " " + nodes + " have left: " + WHY);
        }
    }

    @Test
    void aWorkerThatHasMissedRoundsDoesNotContinueAlone() {
        String crash = ", faults.crash = [{ node = worker-4, at = 60ms, back = 2s }], network.compute = 500ms";
        run("method { type = sgd, step = 0.1 }" + crash, 1, Map.of(0, 20L, 1, 20L, 2, 20L, 3, 20L));

        assertThat(returns).extracting(Report.Incident::node).containsExactly(4);
        assertThat(end.reason()).matches("[34] of 5 workers have left: " + WHY);
        assertThat(last.round()).isEqualTo(20);
        assertThat(end.absent()).isEmpty();
    }

    @Test
    void aWorkerThatHasMissedNoRoundContinues() {
        run(
                "method { type = sgd, step = 0.1 }, faults.reorder = 0.01, participation.quorum = 0.2",
                1,
                Map.of(0, 20L, 1, 20L, 2, 20L, 3, 20L));

        assertThat(end.reason()).isEqualTo("rounds");
    }

    @Test
    void runEndsWithoutAWorkerThatStaysAway() {
        String crash = ", faults.crash = [{ node = worker-4, at = 60ms }]";
        run("method { type = sgd, step = 0.1 }" + crash, 1, Map.of(0, 20L, 1, 20L, 2, 20L, 3, 20L));

        assertThat(end.outcome()).isEqualTo(Report.Outcome.STOPPED);
        assertThat(last.round()).isEqualTo(20);
        assertThat(end.absent()).extracting(Report.Absent::node).containsExactly(4);
    }

    /** The returning peer comes when the others have been granted their last ticks. It has no model, and must not train on alone. */
    @ParameterizedTest
    @CsvSource({"synchronous, ''", "asynchronous, ''", "synchronous, ', back = 200ms'"})
    void gossipEndsWithoutAPeerThatIsAway(String mode, String back) {
        run(
                "method { type = choco-sgd, step = 0.1, gossip { type = top-k, k = 2 } }, evaluate.every = 30, mode.type = "
                        + mode + ", faults.crash = [{ node = worker-4, at = 60ms" + back + " }]",
                1,
                Map.of(0, 20L, 1, 20L, 2, 20L, 3, 20L));

        assertThat(end.reason()).isEqualTo("all peers have left: " + WHY);
        assertThat(end.absent()).extracting(Report.Absent::node).containsExactly(4);
    }

    /** Loops that are as long as each other: nothing of what they have done is lost, and nobody has missed the end. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "method { type = diana }",
                "method { type = choco-sgd, step = 0.1, gossip { type = top-k, k = 2 } }",
                "method { type = d-psgd, step = 0.1 }, topology { type = complete }",
                "method { type = deep-squeeze, step = 0.1 }",
                "method { type = all-reduce, step = 0.1 }, topology { type = complete }",
            })
    void endsWithWhatAllHaveDone(String method) {
        run(method + ", stop.rounds = 8", 1, Map.of());
        long model = Vectors.digest(end.model());
        run(method + ", faults { reorder = 0.01 }", 1, Map.of(0, 8L, 1, 8L, 2, 8L, 3, 8L, 4, 8L));
        assertThat(end.reason()).startsWith("all ");
        assertThat(end.absent()).isEmpty();
        assertThat(Vectors.digest(end.model())).isEqualTo(model);
        assertThat(last.round()).isEqualTo(8);
    }

    @Test
    void methodThatCannotLoseAPeerEnds() {
        run("method { type = deep-squeeze, step = 0.1 }, faults { reorder = 0.01 }", 1, Map.of(2, 7L));
        assertThat(end.outcome()).isEqualTo(Report.Outcome.STOPPED);
        assertThat(end.reason()).startsWith("peer 2 has left: " + WHY);
    }

    /** Slices need everybody: all stop where the first worker does, with a server beside it or without, whatever is lost. */
    @Test
    @Tag("long")
    void slicesStopWhereAWorkerLeaves() {
        String slices = "method { type = sgd, step = 0.1 }, slices = 3";
        for (long seed = 1; seed <= 5 * SEEDS; seed++) {
            run(slices + ", stop.rounds = 8", seed, Map.of());
            long model = Vectors.digest(end.model());
            for (int worker : new int[] {0, 2}) {
                run(slices + ", faults { loss = 0.3 }", seed, Map.of(worker, 8L));
                assertThat(end.outcome()).isEqualTo(Report.Outcome.STOPPED);
                assertThat(end.reason()).startsWith("worker " + worker + " has left: " + WHY);
                assertThat(Vectors.digest(end.model())).isEqualTo(model);
                assertThat(last.round()).isEqualTo(8);
            }
        }
    }

    /** The slices' hub crashes at any moment around their stop; its successor is notified too. */
    @Test
    void nextHubOfSlicesIsNotified() {
        Trial trial = Trial.of(Experiment.parse(
                        COMMON + "method { type = sgd, step = 0.1 }, slices = 3", "test", Path.of(""), List.of()))
                .withLog()
                .retryingAfter(200 * MILLI);
        Network network =
                new Network(10 * MILLI, Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY, 5 * MILLI, 0, 1, Odds.NONE);
        for (int worker : new int[] {0, 2}) {
            for (long at = 150; at < 330; at += 3) {
                List<Crash> hub = List.of(new Crash(FaultsConfig.SERVER, at * MILLI, (at + 50) * MILLI));
                network.simulator(trial.n(), hub, 1, EndingGradients.in(trial, Map.of(worker, 8L)), this::take)
                        .giveUpAfter(60_000 * MILLI)
                        .run();
                assertThat(end.reason()).as("at %d ms", at).startsWith("worker " + worker + " has left: ");
                assertThat(last.round()).isEqualTo(8);
            }
        }
    }

    /** A replacement process of the node takes part again. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "method { type = diana }",
                "method { type = choco-sgd, step = 0.1, gossip { type = top-k, k = 2 } }",
                "method { type = choco-sgd, step = 0.1, gossip { type = top-k, k = 2 } }, mode { type = asynchronous }",
            })
    void anotherProcessTakesPartAgain(String method) {
        run(
                method + ", stop.rounds = 200, faults.crash = [{ node = worker-1, at = 300ms, back = 400ms }]",
                1,
                Map.of(1, 4L));
        assertThat(end.reason()).isEqualTo("rounds");
        assertThat(end.absent()).isEmpty();
        assertThat(losses).isNotEmpty().first().matches(loss -> loss.detail().equals("it has left: " + WHY));
        assertThat(returns).isNotEmpty().allMatch(back -> back.node() == 1);
    }

    /** A server that resumes the run asks again and is notified again. */
    @ParameterizedTest
    @ValueSource(strings = {"strict", "relaxed"})
    void nextServerIsNotified(String mode) {
        run(
                "method { type = diana }, durability { mode = " + mode + ", every = 5 }"
                        + ", faults.crash = [{ node = server, at = 400ms, back = 500ms }]",
                1,
                Map.of(1, 4L, 2, 11L));
        assertThat(end.reason()).isEqualTo("rounds");
        assertThat(end.absent()).extracting(Report.Absent::node).containsExactlyInAnyOrder(1, 2);
    }
}
