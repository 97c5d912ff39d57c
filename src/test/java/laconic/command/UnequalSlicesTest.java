package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import laconic.actor.host.EmbeddedRun;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.LocalConfig;
import laconic.experiment.trial.Trial;
import laconic.job.training.ExperimentOptions;
import laconic.math.ModelLayer;
import laconic.node.ForwardingOutbox;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Timer;
import laconic.simulator.PlainLoop;
import laconic.simulator.Simulation;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the key {@code slice-shares}: who serves which coordinates, and what each worker then sends. */
class UnequalSlicesTest {

    private static final String TEXT = """
            workers = 3
            problem { type = mean-estimation, dimension = 400 }
            method { type = gd, step = 0.1 }
            evaluate { every = 10 }
            stop { rounds = 40 }
            optimum = none
            """;

    /** What a round's payloads have besides their values, in values. */
    private static final Offset<Double> HEADERS = within(3.0);

    @TempDir
    private Path directory;

    private final List<String> warnings = new ArrayList<>();
    private Report.Finished end;

    private final Consumer<Report> reports = report -> {
        if (report instanceof Report.Script script) {
            warnings.add(script.event().text());
        } else if (report instanceof Report.Finished finished) {
            end = finished;
        }
    };

    private static Trial trial(String... overrides) {
        return Trial.of(Experiment.parse(TEXT, "shares", Path.of(""), List.of(overrides)));
    }

    private double[] simulated(Trial trial) {
        Simulation.of(trial).run(trial, reports);
        assertThat(end.outcome()).as(end.reason()).isEqualTo(Report.Outcome.STOPPED);
        return end.model();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[3, 0, 1] | [0, 2] | [0, 300, 400]",
                "[0, 7, 0] | [1] | [0, 400]",
                "[1, 1, 1000000] | [0, 1, 2] | [0, 1, 2, 400]",
                "[9223372036854775807, 9223372036854775807, 1] | [0, 1, 2] | [0, 199, 399, 400]"
            })
    void widthsFollowTheShares(String shares, String hosts, String bounds) {
        Trial trial = trial("slice-shares=" + shares);

        assertThat(trial.slices().layout().hosts()).hasToString(hosts);
        assertThat(Arrays.toString(trial.slices().bounds())).isEqualTo(bounds);
    }

    /** An update has 400 values of 32 bits. A worker sends the others their parts of it, and its own slice's answer to both. */
    @Test
    void aWorkerWithShareZeroSendsEachUpdateOnce() {
        assertThat(valuesSentInARound("slice-shares=[3, 0, 1]"))
                .containsExactly(new double[] {100 + 2 * 300, 400, 300 + 2 * 100}, HEADERS);
        assertThat(valuesSentInARound("slices=3"))
                .containsExactly(new double[] {267 + 2 * 133, 267 + 2 * 133, 266 + 2 * 134}, HEADERS);
    }

    /** The difference of two runs leaves out their start and end. */
    private double[] valuesSentInARound(String slices) {
        long[] shorter = bitsSentToWorkers(trial(slices, "stop.rounds=20"));
        long[] longer = bitsSentToWorkers(trial(slices, "stop.rounds=40"));
        return IntStream.range(0, longer.length)
                .mapToDouble(i -> (longer[i] - shorter[i]) / (20.0 * Float.SIZE))
                .toArray();
    }

    private long[] bitsSentToWorkers(Trial trial) {
        long[] bits = new long[trial.n()];
        Simulation simulation = Simulation.of(trial);
        Trial nodes = simulation.withRetryTimeout(trial);
        NodeFactory metered = (number, process, returning, watch) -> {
            Node node = nodes.start(number, process, returning, watch);
            return number == trial.n() ? node : new MeteredNode(node, number, bits);
        };
        simulation.run(trial, metered, reports);
        return bits;
    }

    /** Adds the bits that a worker sends to other workers to its entry of {@code bits}. */
    private record MeteredNode(Node node, int worker, long[] bits) implements Node {

        @Override
        public void onStart(Outbox out) {
            node.onStart(metered(out));
        }

        @Override
        public void onMessage(int from, Message message, Outbox out) {
            node.onMessage(from, message, metered(out));
        }

        @Override
        public void onTimer(Timer timer, Outbox out) {
            node.onTimer(timer, metered(out));
        }

        private Outbox metered(Outbox out) {
            return new ForwardingOutbox() {
                @Override
                protected Outbox host() {
                    return out;
                }

                @Override
                public void send(int to, Message message) {
                    bits[worker] += to < bits.length ? message.payloadBits() : 0;
                    super.send(to, message);
                }
            };
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"3 | [3, 0, 1]", "3 | [0, 1, 0]", "1 | [1]"})
    void allHostsComputeTheModelOfOneServer(int workers, String shares) throws Exception {
        double[] whole = simulated(trial("workers=" + workers, "precision.wire=float64"));
        String[] how = {"workers=" + workers, "precision.wire=float64", "slice-shares=" + shares};

        assertThat(simulated(trial(how))).containsExactly(whole);
        end = null;
        EmbeddedRun.run(workers, trial(how), reports);
        assertThat(end.model()).containsExactly(whole);
        end = null;
        Trial plain = trial(how);
        new PlainLoop(
                        IntStream.rangeClosed(0, workers)
                                .mapToObj(i -> plain.start(i, 0, false))
                                .toList(),
                        reports)
                .run();
        assertThat(end.model()).containsExactly(whole);
    }

    /** Each round carries a quarter of every slice, and the narrowest slice has a single coordinate. */
    @ParameterizedTest
    @ValueSource(strings = {"[3, 0, 1]", "[0, 1, 0]", "[1000, 0, 1]"})
    void fragmentsReachEveryCoordinate(String shares) {
        double[] optimum = simulated(trial("method.step=1"));
        Trial trial = trial(
                "slice-shares=" + shares,
                "fragments=4",
                "method={ type = double-squeeze, step = 0.05, up.type = identity, down.type = identity }",
                "stop.rounds=400");

        assertThat(simulated(trial)).containsExactly(optimum, within(1e-4));
    }

    private static Trial crashing(String shares, String crashes) {
        return trial(
                "workers=4",
                "slice-shares=" + shares,
                "participation.quorum=0.25",
                "network.compute=100ms",
                "faults.crash=[" + crashes + "]");
    }

    @Test
    void aLostSliceGoesToAWorkerWithAShare() {
        simulated(crashing("[0, 1, 0, 1]", "{ node = worker-1, at = 1.25s }"));

        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("Slice 0 of the server was lost with worker 1. Worker 3 continues");
    }

    /** The downlinks of round 3 leave at 380 ms. Only the workers with share 0 get that of worker 1. */
    @Test
    void aWorkerWithAShareComesFirstAlsoWithoutTheLastRound() {
        simulated(trial(
                "workers=4",
                "slice-shares=[0, 1, 0, 1]",
                "network={ compute = 100ms, latency = 10ms }",
                "faults.crash=[{ node = worker-1, at = 420ms }]",
                "faults.partition=[{ nodes = [worker-3], way = in, at = 375ms, back = 385ms }]"));

        assertThat(warnings).singleElement().asString().contains("Worker 3 continues", "from its model of round 2.");
    }

    @Test
    void aWorkerWithShareZeroServesUntilAnotherCan() {
        simulated(crashing(
                "[0, 1, 0, 1]", "{ node = worker-1, at = 0.25s }, { node = worker-3, at = 0.25s, back = 2s }"));

        assertThat(warnings)
                .anyMatch(each -> each.contains("was lost with worker 1. Worker 0 continues"))
                .anyMatch(each -> each.startsWith("Slice 0 of the server moves to worker 3"))
                .anyMatch(each -> each.startsWith("Slice 1 of the server returns to worker 3"));
    }

    /** The smallest messages have 1024 entries of the widest slice. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"[3, 0, 1] | 2 | 30", "[0, 0, 5] | 1 | 40"})
    void automaticSettingsTakeTheShares(String shares, int slices, int fragments) throws IOException {
        Path script =
                Files.writeString(directory.resolve("train.py"), "import laconic\nlaconic.sync(model, optimizer)\n");

        Experiment experiment = ExperimentOptions.of(script.toString(), List.of("workers=3", "slice-shares=" + shares))
                .readForCluster();

        assertThat(experiment.isAutomatic()).isTrue();
        assertThat(experiment.slices()).isEqualTo(slices);
        assertThat(LocalConfig.rounds(experiment)
                        .automatic(List.of(new ModelLayer("w", 0, 1, 40 * 1024)), false)
                        .fragments(0))
                .isEqualTo(fragments);
        assertThat(Experiment.parse(experiment.text(), "stored", directory, List.of())
                        .text())
                .isEqualTo(experiment.text());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "slice-shares=[1, 1] | slice-shares has length 2, but workers = 3; it must have one number for each worker",
                "slice-shares=[0, 0, 0] | slice-shares has 0 positive numbers; it must have from 1 to 4000",
                "slice-shares=[1, -1, 1] | slice-shares[1] = -1 is not allowed",
                "slice-shares=[1, 0.5, 1] | slice-shares[1] = 0.5 is not allowed",
                "slices=3 | slices = 3 contradicts slice-shares, whose positive numbers give slices = 2",
                "method.type=marina | slice-shares = [3, 0, 1] contradicts method.type = marina",
                "mode.type=asynchronous | slice-shares = [3, 0, 1] contradicts mode.type = asynchronous",
                "problem.dimension=1 | slice-shares = [3, 0, 1] has more slices than the 1 coordinates"
            })
    void mistakesAreRefused(String override, String sentence) {
        assertThatThrownBy(() -> trial("slice-shares=[3, 0, 1]", override))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining(sentence);
    }
}
