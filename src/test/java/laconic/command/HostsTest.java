package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.actor.host.EmbeddedRun;
import laconic.experiment.Catalogue;
import laconic.experiment.Entry;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.math.Vectors;
import laconic.node.LateGradients;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.Report;
import laconic.simulator.PlainLoop;
import laconic.simulator.Simulation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that every method gives a bit-identical model in the simulator, on actors and in a plain loop. */
class HostsTest {

    private static final String TEXT = """
            workers = 4
            problem { type = least-squares, data { type = synthetic, rows = 80, features = 8 }, batch = 5 }
            method { type = gd }
            network { latency = 3ms, up = 1 Mbit, down = 2 Mbit, compute = 1ms
              straggler { fraction = 0.3, slowdown = 9 } }
            evaluate { every = 10 }
            stop { rounds = 20 }
            optimum = none
            """;

    static Stream<String> methods() {
        return Catalogue.entries(Catalogue.Section.METHODS).stream().map(Entry::name);
    }

    @ParameterizedTest
    @MethodSource("methods")
    void endWithTheSameBits(String method) throws InterruptedException {
        Trial trial = trial(method);
        List<Report> simulator = new ArrayList<>();
        Simulation.of(trial).run(trial, simulator::add);

        String digest = end(simulator);
        assertThat(inLoop(trial.n(), trial)).isEqualTo(digest);
        assertThat(onActors(trial.n(), trial)).isEqualTo(digest);
    }

    /** The same bits when every gradient needs one or more unsuccessful polls. */
    @ParameterizedTest
    @MethodSource("methods")
    void endWithTheSameBitsWhereGradientsComeLater(String method) throws InterruptedException {
        Trial trial = trial(method);
        NodeFactory late = LateGradients.in(trial);
        List<Report> simulator = new ArrayList<>();
        Simulation.of(trial).run(trial, late, simulator::add);

        String digest = inLoop(trial.n(), trial);
        assertThat(end(simulator)).isEqualTo(digest);
        assertThat(inLoop(trial.n(), late)).isEqualTo(digest);
        assertThat(onActors(trial.n(), late)).isEqualTo(digest);
    }

    /** Each node answers with three steps of its own, on three mini-batches a round. */
    @ParameterizedTest
    @ValueSource(strings = {"gd", "ef21", "mcm", "choco-sgd", "d-psgd"})
    void endWithTheSameBitsWithLocalSteps(String method) throws InterruptedException {
        Trial trial = trial(method, "local={ steps = 3, step = 0.02 }", "method.step=0.5");
        List<Report> simulator = new ArrayList<>();
        Simulation.of(trial).run(trial, simulator::add);

        String digest = end(simulator);
        assertThat(digest).startsWith("STOPPED").isNotEqualTo(inLoop(trial.n(), trial(method, "method.step=0.5")));
        assertThat(inLoop(trial.n(), trial)).isEqualTo(digest);
        assertThat(onActors(trial.n(), trial)).isEqualTo(digest);
    }

    /** Every peer draws the same graph, whenever it comes to a tick. */
    @ParameterizedTest
    @ValueSource(strings = {"d-psgd", "choco-sgd", "beer", "dcd-psgd", "ecd-psgd", "deep-squeeze"})
    void endWithTheSameBitsWhereTheGraphChanges(String method) throws InterruptedException {
        for (String topology : List.of("type = random-matching", "type = ring, activation = 0.5")) {
            List<String> further = new ArrayList<>(List.of("workers=5", "topology={ " + topology + " }"));
            if (method.equals("choco-sgd") || method.equals("beer")) {
                further.add("method.consensus-step=0.1");
            }
            Trial trial = trial(method, further.toArray(String[]::new));
            List<Report> simulator = new ArrayList<>();
            Simulation.of(trial).run(trial, simulator::add);

            String digest = end(simulator);
            assertThat(digest).startsWith("STOPPED");
            assertThat(inLoop(trial.n(), trial)).isEqualTo(digest);
            assertThat(onActors(trial.n(), trial)).isEqualTo(digest);
        }
    }

    private static Trial trial(String method, String... further) {
        List<String> overrides = new ArrayList<>(Catalogue.exampleOverrides(method));
        overrides.addAll(List.of(further));
        return Trial.of(Experiment.parse(TEXT, "hosts", Path.of(""), overrides));
    }

    private static String inLoop(int n, NodeFactory processes) {
        List<Report> reports = new ArrayList<>();
        List<Node> nodes = IntStream.rangeClosed(0, n)
                .mapToObj(i -> processes.start(i, 0, false))
                .toList();
        new PlainLoop(nodes, reports::add).run();
        return end(reports);
    }

    private static String onActors(int n, NodeFactory processes) throws InterruptedException {
        List<Report> reports = new ArrayList<>();
        EmbeddedRun.run(n, processes, reports::add);
        return end(reports);
    }

    /** Outcome and digest, which a run that ended has. */
    private static String end(List<Report> reports) {
        Report.Finished finished = reports.stream()
                .filter(Report.Finished.class::isInstance)
                .map(Report.Finished.class::cast)
                .findFirst()
                .orElseThrow();
        return finished.outcome() + " " + Long.toHexString(Vectors.digest(finished.model()));
    }
}
