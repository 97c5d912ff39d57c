package laconic.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.math.Vectors;
import laconic.method.GossipMethod;
import laconic.method.ServerMethod;
import laconic.method.SharedScratch;
import laconic.method.topology.MixingMatrix;
import laconic.node.EndingGradients;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Schedules;
import laconic.node.evaluation.EvaluatingNode;
import laconic.node.evaluation.Schedule;
import laconic.node.gossip.AsynchronousCoordinatorNode;
import laconic.node.gossip.CoordinatorNode;
import laconic.node.server.Barrier;
import laconic.node.server.BufferedRounds;
import laconic.node.server.Participation;
import laconic.node.server.ServerNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that nodes evaluate a model that the hub cannot, also under faults, without changing the run. */
class EvaluationTest {

    private static final String COMMON = """
            workers = 4, seed = 3, evaluate.every = 5, stop.rounds = 30
            problem { type = logistic, l2 = 0.01 }
            network { latency = 10ms, compute = 5ms }
            """;

    private static Trial trial(String method, String more) {
        return Trial.of(
                Experiment.parse(COMMON + "method { " + method + " }\n" + more, "test", Path.of(""), List.of()));
    }

    private static final class History {
        private final List<Row> rows = new ArrayList<>();
        private Report.Finished end;

        private void take(Report report) {
            if (report instanceof Report.Evaluated evaluated) {
                rows.add(evaluated.row());
            } else if (report instanceof Report.Finished finished) {
                end = finished;
            }
        }
    }

    private static History run(Trial trial, NodeFactory processes) {
        History history = new History();
        Simulation.of(trial).run(trial, processes, history::take);
        return history;
    }

    /** The trial's nodes, but its hub does not know the problem. */
    private static NodeFactory blind(Trial trial) {
        Trial withTimeout = Simulation.of(trial).withRetryTimeout(trial);
        Schedule schedule = Schedules.of(
                null,
                trial.experiment().evaluateEvery(),
                trial.optimum(),
                trial.experiment().stop(),
                withTimeout.durability());
        return (number, process, returning, watch) -> number < trial.n()
                ? new EvaluatingNode(
                        withTimeout.start(number, process, returning, watch),
                        LateEvaluators.at(trial.problem()::value),
                        withTimeout.plan())
                : hub(withTimeout, schedule);
    }

    private static Node hub(Trial trial, Schedule schedule) {
        if (trial.method() instanceof ServerMethod method) {
            int buffer = trial.experiment().buffer();
            return new ServerNode(
                    method,
                    trial.plan(),
                    buffer > 0
                            ? new BufferedRounds(buffer)
                            : new Barrier(
                                    new Participation(trial.sampling(), 0.5, Participation.Deadline.NONE), trial.n()),
                    schedule,
                    0,
                    new SharedScratch());
        }
        double[][] starts = new double[trial.n()][trial.problem().dimension()];
        if (trial.experiment().asynchronous()) {
            return new AsynchronousCoordinatorNode(
                    trial.plan(), schedule, (GossipMethod) trial.method(), (MixingMatrix) trial.mixing(), starts);
        }
        return new CoordinatorNode(
                trial.plan(),
                schedule,
                (GossipMethod) trial.method(),
                trial.mixing(),
                CoordinatorNode.Divided.STOP_MINORITY,
                starts);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "type = mcm                                                           | ''",
                "type = diana                                                         | participation.fraction = 0.5",
                "type = ef21, up { type = top-k, k = 2 }                              | faults { loss = 0.2, duplicate = 0.1, reorder = 0.1 }",
                "type = sgd, step = 0.1                                               | faults.crash = [{ node = worker-0, at = 1ms, back = 100ms }]",
                "type = choco-sgd, step = 0.1, gossip { type = top-k, k = 2 }         | ''",
                "type = choco-sgd, step = 0.1, gossip { type = top-k, k = 2 }         | faults { loss = 0.2, duplicate = 0.1 }",
            })
    void runIsTheSame(String method, String more) {
        Trial trial = trial(method, more);
        History byHub = run(trial, Simulation.of(trial).withRetryTimeout(trial));
        History byNodes = run(trial, blind(trial));
        assertThat(byNodes.end.reason()).isEqualTo("rounds");
        if (!more.contains("crash")) {
            assertThat(Vectors.digest(byNodes.end.model())).isEqualTo(Vectors.digest(byHub.end.model()));
        }
        assertThat(byNodes.rows).hasSize(7);
        for (int k = 0; k < 7; k++) {
            assertThat(byNodes.rows.get(k).round()).isEqualTo(5L * k);
            if (!more.contains("crash")) {
                assertThat(byNodes.rows.get(k).loss())
                        .isCloseTo(byHub.rows.get(k).loss(), within(1e-6));
            }
        }
    }

    /**
     * Asynchronous peers keep training while one evaluates, and an evaluation that falls due meanwhile is skipped. Retained states and the
     * final state are evaluated while all peers pause.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "rounds | choco-sgd | ''",
                "rounds | choco-sgd | durability.every = 10",
                "rounds | d-psgd    | faults { loss = 0.1, duplicate = 0.1, reorder = 0.1 }",
                "rounds | d-psgd    | faults.crash = [{ node = worker-0, at = 60ms, back = 90ms }]",
                "gap    | choco-sgd | evaluate.every = 1, stop { rounds = 1000, gap = 0.02 }",
            })
    void nobodyWaitsForAnEvaluation(String reason, String method, String more) {
        Trial trial = trial("type = " + method + ", step = 0.3", "mode.type = asynchronous\n" + more)
                .withSnapshots();
        History byHub = run(trial, Simulation.of(trial).withRetryTimeout(trial));
        History byNodes = run(trial, blind(trial));
        assertThat(byNodes.end.reason()).isEqualTo(reason);
        assertThat(byNodes.rows)
                .extracting(Row::round)
                .startsWith(0L)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(byNodes.rows).hasSizeBetween(4, byHub.rows.size());
        Row last = byNodes.rows.get(byNodes.rows.size() - 1);
        assertThat(last.loss()).isCloseTo(trial.problem().value(byNodes.end.model()), within(1e-6));
        if (reason.equals("gap")) {
            assertThat(last.gap()).isLessThanOrEqualTo(0.02);
        } else {
            assertThat(last.round()).isEqualTo(30);
        }
        if (more.isEmpty()) {
            assertThat(Vectors.digest(byNodes.end.model())).isEqualTo(Vectors.digest(byHub.end.model()));
        }
        if (more.startsWith("durability")) {
            assertThat(byNodes.rows).extracting(Row::round).contains(10L, 20L);
        }
    }

    /** A node that has left still says what the model is like, and the run has that before it ends. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "8 | type = diana                  | ''",
                "8 | type = choco-sgd, step = 0.1  | ''",
                "8 | type = choco-sgd, step = 0.1  | mode.type = asynchronous",
                "5 | type = d-psgd, step = 0.1     | mode.type = asynchronous",
            })
    void evaluatesWhenAllHaveLeft(long rounds, String method, String more) {
        Trial trial = trial(method, more);
        NodeFactory nodes = blind(trial);
        History byNodes = run(
                trial,
                (number, process, returning, watch) -> nodes.start(
                        number, process, returning, source -> watch.apply(new EndingGradients(rounds, source))));
        assertThat(byNodes.end.reason()).startsWith("all ").contains(" have left: ");
        assertThat(byNodes.end.absent()).isEmpty();
        Row last = byNodes.rows.get(byNodes.rows.size() - 1);
        assertThat(last.round()).isEqualTo(rounds);
        assertThat(last.loss()).isCloseTo(trial.problem().value(byNodes.end.model()), within(1e-6));
        assertThat(last.loss()).isLessThan(byNodes.rows.get(0).loss());
    }

    @ParameterizedTest
    @CsvSource({"1", "3"})
    void answersDuringAnEvaluationCountLater(int buffer) {
        Trial trial = trial("type = ef21, step = 0.1", "mode { type = asynchronous, buffer = " + buffer + " }");
        History byNodes = run(trial, blind(trial));
        assertThat(byNodes.end.reason()).isEqualTo("rounds");
        assertThat(byNodes.rows).hasSize(7);
        assertThat(byNodes.rows.get(6).resyncBits()).isZero();
    }
}
