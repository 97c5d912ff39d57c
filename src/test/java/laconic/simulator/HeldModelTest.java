package laconic.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import laconic.compress.coding.Chunks;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.method.ServerMethod;
import laconic.method.SharedScratch;
import laconic.node.CountingHub;
import laconic.node.EndingGradients;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Timer;
import laconic.node.evaluation.EvaluatingNode;
import laconic.node.evaluation.RemoteEvaluation;
import laconic.node.evaluation.Schedule;
import laconic.node.server.Barrier;
import laconic.node.server.Participation;
import laconic.node.server.ServerNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that workers can evaluate their own replica of the model: the run is unchanged and no extra model is sent. */
class HeldModelTest {

    private static final String COMMON = """
            workers = 4, evaluate.every = 3, stop.rounds = 20
            problem { type = logistic, data { type = synthetic, rows = 80, features = 14 }, l2 = 0.01 }
            network { latency = 10ms, compute = 5ms }
            """;

    private static final String TOP_K =
            "type = double-squeeze, step = 0.5, up { type = top-k, ratio = 0.4 }, down { type = top-k, ratio = 0.4 }";

    /** What a run has reported and sent. */
    private static final class History {
        private final List<Row> rows = new ArrayList<>();
        private final Map<Long, String> files = new TreeMap<>();

        private Report.Finished end;
        private long modelsSent;
        private long bitsSent;

        void take(Report report) {
            if (report instanceof Report.Evaluated evaluated) {
                rows.add(evaluated.row());
            } else if (report instanceof Report.ModelFile file) {
                files.put(file.round(), new String(file.file(), StandardCharsets.US_ASCII));
            } else if (report instanceof Report.Finished finished) {
                end = finished;
            }
        }
    }

    private static final class InMemory implements Chunks.Spool {
        private final List<byte[]> chunks = new ArrayList<>();

        @Override
        public void append(byte[] chunk) {
            chunks.add(chunk);
        }

        @Override
        public Chunks chunks() {
            return Chunks.of(chunks);
        }
    }

    private static Trial trial(String method, String more) {
        return Trial.of(
                Experiment.parse(COMMON + "method { " + method + " }\n" + more, "test", Path.of(""), List.of()));
    }

    private static History byServer(Trial trial) {
        History history = new History();
        Simulation.of(trial).run(trial, history::take);
        return history;
    }

    private static History byWorkers(Trial trial, UnaryOperator<Gradients> gradients) {
        History history = new History();
        Trial withTimeout = Simulation.of(trial).withRetryTimeout(trial);
        Experiment experiment = trial.experiment();
        RemoteEvaluation remote =
                new RemoteEvaluation(false, RemoteEvaluation.Files.KEPT, false, InMemory::new, () -> false, false);
        Schedule schedule = new Schedule(
                null,
                experiment.cadence(),
                trial.optimum(),
                experiment.stop(),
                withTimeout.withCheckpoints().durability(),
                experiment.keep(),
                remote);
        Barrier barrier = new Barrier(
                new Participation(
                        trial.sampling(),
                        experiment.participation().quorum(),
                        experiment.participation().deadline()),
                trial.n());
        NodeFactory processes = (number, process, returning, watch) -> number == trial.n()
                ? new CountingHub(new ServerNode(
                        (ServerMethod) trial.method(),
                        withTimeout.plan(),
                        barrier,
                        schedule,
                        Math.toIntExact(process),
                        new SharedScratch()))
                : watched(
                        new EvaluatingNode(
                                withTimeout.start(
                                        number, process, returning, source -> watch.apply(gradients.apply(source))),
                                LateEvaluators.at(trial.problem()::value),
                                withTimeout.plan()),
                        history);
        Simulation.of(trial).run(trial, processes, history::take);
        return history;
    }

    private static Node watched(Node worker, History history) {
        return new Node() {
            @Override
            public void onStart(Outbox out) {
                worker.onStart(out);
            }

            @Override
            public void onMessage(int from, Message message, Outbox out) {
                history.modelsSent += message instanceof Message.EvaluationRequest look && look.x().length > 0 ? 1 : 0;
                history.bitsSent += message.payloadBits();
                worker.onMessage(from, message, out);
            }

            @Override
            public void onTimer(Timer timer, Outbox out) {
                worker.onTimer(timer, out);
            }
        };
    }

    private static void assertFileIsTheModel(History history, Trial trial) {
        Row last = history.rows.get(history.rows.size() - 1);
        double[] file = Arrays.stream(history.files.get(last.round()).split(" "))
                .mapToDouble(Double::parseDouble)
                .toArray();
        assertThat(file).containsExactly(history.end.model(), within(1e-6));
        assertThat(last.loss()).isCloseTo(trial.problem().value(history.end.model()), within(1e-6));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 | type = sgd, step = 0.5                          | ''",
                "0 | type = sgd, step = 0.5                          | range = 3",
                "0 | type = ef21, up { type = top-k, ratio = 0.4 }   | ''",
                "0 | " + TOP_K + "                                   | range = 3",
                "1 | type = sgd, step = 0.5                          | participation { fraction = 0.5, sampling = fixed }",
                "1 | " + TOP_K
                        + "                                   | participation { fraction = 0.5, sampling = fixed }",
                "8 | type = mcm                                      | ''",
            })
    void runAndCountsAreTheSame(int modelsSent, String method, String more) {
        Trial trial = trial(method, more);
        History expected = byServer(trial);
        History history = byWorkers(trial, UnaryOperator.identity());

        assertThat(history.end.digest()).isEqualTo(expected.end.digest());
        assertThat(history.modelsSent).isEqualTo(modelsSent);
        assertThat(history.files).containsOnlyKeys(20L);
        assertFileIsTheModel(history, trial);
        assertThat(history.rows).hasSameSizeAs(expected.rows);
        for (int k = 0; k < history.rows.size(); k++) {
            Row row = history.rows.get(k);
            assertThat(row.loss()).isCloseTo(expected.rows.get(k).loss(), within(1e-6));
            assertThat(row.totalBits()).isEqualTo(expected.rows.get(k).totalBits());
            assertThat(row.resyncBits()).isEqualTo(expected.rows.get(k).resyncBits());
        }
        assertThat(history.rows.get(history.rows.size() - 1).get(CountingHub.COLUMN))
                .isEqualTo(4.0 * trial.dimension() * modelsSent
                        + history.files.get(20L).length());
    }

    @Test
    void moreEvaluationsSendNothingMore() {
        long rarely =
                byWorkers(trial("type = sgd, step = 0.5", "evaluate.every = 1000"), UnaryOperator.identity()).bitsSent;
        long always =
                byWorkers(trial("type = sgd, step = 0.5", "evaluate.every = 1"), UnaryOperator.identity()).bitsSent;

        assertThat(always).isEqualTo(rarely).isPositive();
    }

    @Test
    void retainedModelsAreFetched() {
        History history = byWorkers(trial("type = sgd, step = 0.5", "keep.every = 9"), UnaryOperator.identity());

        assertThat(history.files).containsOnlyKeys(9L, 18L, 20L);
    }

    /** With 9 rounds the last one has its evaluation before the workers leave, and needs only its file. */
    @ParameterizedTest
    @ValueSource(longs = {8, 9})
    void theLastModelIsFetchedWhenWorkersHaveLeft(long rounds) {
        Trial trial = trial(TOP_K, "range = 3");
        History history = byWorkers(trial, source -> new EndingGradients(rounds, source));

        assertThat(history.rows).extracting(Row::round).containsExactly(0L, 3L, 6L, rounds);
        assertThat(history.modelsSent).isZero();
        assertFileIsTheModel(history, trial);
    }

    /** Every round waits for all, so lost messages and a new server change no bit. */
    @Test
    @Tag("long")
    void lostMessagesChangeNothing() {
        for (int seed = 0; seed < 40; seed++) {
            String method = seed % 2 == 0 ? TOP_K : "type = sgd, step = 0.5";
            String common = "seed = " + seed + ", range = 3, durability.mode = strict\n";
            Trial trial = trial(
                    method,
                    common + "faults { loss = 0.2, duplicate = 0.2, reorder = 0.2, crash = [{ node = server, at = "
                            + (5 + 37 * seed) + "ms, back = 3s }] }");

            History history = byWorkers(trial, UnaryOperator.identity());

            assertThat(history.end.digest())
                    .as("seed %d", seed)
                    .isEqualTo(byServer(trial(method, common)).end.digest());
            assertFileIsTheModel(history, trial);
        }
    }

    @Test
    @Tag("long")
    void everyRunEndsWithItsModelWhenWorkersAreLateOrDie() {
        for (int seed = 0; seed < 80; seed++) {
            Trial trial = trial(
                    seed % 2 == 0 ? TOP_K : "type = ef21, up { type = top-k, ratio = 0.4 }",
                    "seed = " + seed + ", range = 3, participation { fraction = " + (seed % 3 == 0 ? 0.5 : 1)
                            + ", quorum = 0.5, deadline = 40ms }\n"
                            + "faults { loss = 0.1, duplicate = 0.1, reorder = 0.2, crash = [{ node = worker-0, at = "
                            + (1 + 13 * seed) + "ms, back = " + (100 + 29 * seed) + "ms }] }");

            History history = byWorkers(trial, UnaryOperator.identity());

            assertThat(history.end.reason()).as("seed %d", seed).isEqualTo("rounds");
            assertFileIsTheModel(history, trial);
        }
    }
}
