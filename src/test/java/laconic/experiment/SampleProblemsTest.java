package laconic.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import laconic.experiment.trial.Trial;
import laconic.node.Column;
import laconic.node.Node;
import laconic.node.Report;
import laconic.node.Row;
import laconic.simulator.PlainLoop;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the problems on data sets, such as softmax regression, as an experiment file configures them. */
class SampleProblemsTest {

    private static final String DATA = "data { type = synthetic, rows = 400, features = 5, classes = 3 }, test = 100";
    private static final Path MNIST = Path.of("..", "shared", "data", "t10k-images-idx3-ubyte.gz");

    @TempDir
    private Path directory;

    private List<Row> run(String problem, String... overrides) {
        String text = "workers = 4, evaluate.every = 50, stop.rounds = 100, method { type = gd, step = 0.5 }\n"
                + "problem { " + problem + " }";
        Trial trial = Trial.of(Experiment.parse(text, "test", directory, List.of(overrides)));
        Trial again = Trial.of(Experiment.parse(trial.experiment().text(), "again", directory, List.of()));
        List<Row> rows = rows(trial);
        assertThat(rows(again)).isEqualTo(rows);
        return rows;
    }

    private static List<Row> rows(Trial trial) {
        List<Row> rows = new ArrayList<>();
        List<Node> nodes = IntStream.rangeClosed(0, trial.n())
                .mapToObj(i -> trial.start(i, 0, false))
                .toList();
        new PlainLoop(nodes, report -> {
                    if (report instanceof Report.Evaluated evaluated) {
                        rows.add(evaluated.row());
                    }
                })
                .run();
        return rows;
    }

    /** Three classes: guessing is right a third of the time, the planted model far more often. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "type = softmax, split = by-label",
                "type = softmax, split = dirichlet, dirichlet-alpha = 0.1, batch = 20",
                "type = mlp, hidden = [8, 6]",
                "type = mlp, hidden = [], l2 = 0.01"
            })
    void classesAreLearnt(String problem) {
        List<Row> rows = run(problem + ", " + DATA);

        assertThat(rows.get(2).loss()).isLessThan(0.8 * rows.get(0).loss());
        assertThat(rows.get(2).get(Column.ACCURACY)).isGreaterThan(0.6);
    }

    /** Without hidden layers a network is softmax regression: they differ in their starting point alone. */
    @Test
    void softmaxStartsWhereAllClassesAreEquallyLikely() {
        assertThat(run("type = softmax, " + DATA).get(0).loss()).isCloseTo(Math.log(3), within(1e-14));
    }

    @Test
    void theBoundedRegulariserIsNotConvex() {
        Trial trial = Trial.of(Experiment.parse(
                "workers = 2, method.type = gd, problem { type = logistic, l2 = 1, regulariser = bounded, " + DATA
                        + " }",
                "test",
                directory,
                List.of()));

        assertThat(trial.optimum()).isNaN();
        assertThat(trial.optimumNote()).isEqualTo("f is not known to be convex");
    }

    /** Of two labels the smaller is −1, in a test file too, which may have one class only. */
    @ParameterizedTest
    @CsvSource({"-1, +1", "0, 1", "1, 2", "-7, -2.5"})
    void twoLabelsAreTwoClasses(String smaller, String larger) throws IOException {
        // The label is the feature's sign but for one sample, so that x is above 0 at the end.
        String samples = "- 1:-2\n+ 1:1\n- 1:1\n+ 1:3\n- 1:-1\n+ 1:2\n- 1:-3\n+ 1:1\n";
        String text = samples.replace("- ", smaller + " ").replace("+ ", larger + " ");
        Files.writeString(directory.resolve("train.txt"), text);
        Files.writeString(directory.resolve("test.txt"), smaller + " 1:-1\n" + smaller + " 1:-2\n");

        Trial trial = Trial.of(Experiment.parse(
                "workers = 4, method.type = gd, stop.rounds = 20, problem { type = logistic, data = train.txt, test ="
                        + " test.txt }",
                "test",
                directory,
                List.of()));

        // By hand at x = 0: f = log 2, and ∇f = −(1/8) Σ y a / 2 = −(2 + 1 − 1 + 3 + 1 + 2 + 3 + 1)/16.
        List<Row> rows = rows(trial);
        assertThat(rows.get(0).loss()).isCloseTo(Math.log(2), within(1e-15));
        assertThat(rows.get(0).gradNormSq()).isCloseTo(0.75 * 0.75, within(1e-15));
        assertThat(rows.get(rows.size() - 1).get(Column.ACCURACY)).isEqualTo(1);
        assertThat(trial.sharedProblem().classes())
                .extracting(Double::parseDouble)
                .containsExactly(Double.parseDouble(smaller), Double.parseDouble(larger));
        assertThat(trial.notes().get(0))
                .endsWith("(labels: " + smaller + " counts as -1, " + larger.replace("+", "") + " as +1)");
    }

    @Test
    void imagesAreReadAndTheirOptimumIsNotSought() {
        assumeThat(Files.isReadable(MNIST)).as("%s is there", MNIST).isTrue();
        Trial trial = Trial.of(Experiment.parse(
                "workers = 10, method { type = sgd, step = 0.1 }, problem { type = softmax, test = 2000,"
                        + " split = by-label, batch = 50, data = \"" + MNIST + "\" }",
                "test",
                Path.of(""),
                List.of()));

        assertThat(trial.dimension()).isEqualTo(7850);
        assertThat(trial.optimumNote()).startsWith("not sought: ");
    }
}
