package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import laconic.Laconic;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the initial model ({@code problem.start}) and the workers' weights ({@code problem.weights}) in whole runs. */
class StartAndWeightsTest {

    private static final String TEXT = """
            workers = 5
            problem { type = logistic, data { type = synthetic, rows = 300, features = 6 }, l2 = 0.01 }
            method { type = gd, step = 0.5 }
            stop { rounds = 30 }
            """;

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void write() throws IOException {
        file = Files.writeString(directory.resolve("mine.conf"), TEXT);
    }

    private Laconic.Result trained(String... changes) {
        return Laconic.simulate(Experiment.read(file, List.of(changes)));
    }

    private Cli run(String name, String... changes) {
        List<Object> arguments = new ArrayList<>(List.of("run", file, "--out", directory.resolve(name)));
        List.of(changes).forEach(change -> arguments.addAll(List.of("--set", change)));
        return Cli.run(arguments.toArray());
    }

    private JsonNode summary(String name) throws IOException {
        return new ObjectMapper()
                .readTree(directory.resolve(name).resolve("summary.json").toFile());
    }

    /** However the rows are split, f and its gradient are then those of all rows at a single worker. */
    @ParameterizedTest
    @ValueSource(strings = {"gd", "local steps", "d-psgd"})
    void weightsByRowsAreThoseOfOneWorkerWithAllRows(String how) {
        List<String> settings = new ArrayList<>(List.of(
                "data-seed=1", "problem.split=dirichlet", "problem.dirichlet-alpha=0.3", "problem.weights=rows"));
        if (how.equals("local steps")) {
            settings.addAll(List.of("local={ steps = 1, step = 0.5 }", "method={ type = gd, step = 1 }"));
        } else if (how.equals("d-psgd")) {
            settings.addAll(List.of("method={ type = all-reduce, step = 0.5 }", "topology.type=complete"));
        }

        Laconic.Result one = trained("workers=1", "data-seed=1");
        Laconic.Result split = trained(settings.toArray(String[]::new));
        Laconic.Result alike = trained(settings.subList(0, 3).toArray(String[]::new));

        assertThat(split.model()).usingComparatorWithPrecision(1e-6).containsExactly(one.model());
        assertThat(split.rows().get(30).loss()).isCloseTo(one.rows().get(30).loss(), within(1e-9));
        assertThat(split.optimum()).isCloseTo(one.optimum(), within(1e-12));
        assertThat(Trial.of(split.experiment()).problem().constants().smoothness())
                .isCloseTo(Trial.of(one.experiment()).problem().constants().smoothness(), within(1e-9));
        assertThat(alike.rows().get(30).loss()).isNotCloseTo(one.rows().get(30).loss(), within(1e-4));
    }

    /** Gradient descent has no memory, so that two halves are the whole. */
    @ParameterizedTest
    @ValueSource(strings = {"logistic", "mlp"})
    void beginsWithTheModelOfAnEarlierRun(String type) throws IOException {
        String problem = "problem={ type = " + type + ", data { type = synthetic, rows = 300, features = 6 } }";
        run("whole", problem, "precision.wire=float64");
        run("half", problem, "precision.wire=float64", "stop.rounds=15");
        String half = summary("half").get("digest").asText();

        Cli second = run(
                "second",
                problem,
                "precision.wire=float64",
                "stop.rounds=15",
                "problem.start=half/model.npz",
                "problem.start-digest=" + half);

        assertThat(second.code()).as(second.err()).isZero();
        assertThat(second.out())
                .contains("start = \"" + directory.resolve("half/model.npz") + "\" (the run begins with this model)");
        assertThat(summary("second").get("digest")).isEqualTo(summary("whole").get("digest"));
        assertThat(directory.resolve("second/experiment.conf"))
                .content()
                .contains("start-digest = \"" + half + "\"")
                .contains("start = \"" + directory.resolve("half/model.npz") + "\"");
    }

    @Test
    void refusesWhatIsNoModelOfTheProblem() throws IOException {
        run("half", "stop.rounds=15");
        Files.writeString(directory.resolve("text.npz"), "no archive");

        assertThat(run("a", "problem.start=none.npz").err()).contains("none.npz does not exist: a model as run");
        assertThat(run("b", "problem.start=text.npz").err()).contains("text.npz is no .npz file");
        assertThat(run("c", "problem.start=half/model.npz", "problem.bias=true").err())
                .contains("model.npz holds x (6 × 1); the model has x (7 × 1)");
        assertThat(run("d", "problem.start=half/model.npz", "problem.start-digest=0123456789abcdef")
                        .err())
                .contains("start-digest = 0123456789abcdef, but the weights have ")
                .contains("these are other weights");
    }

    /** Heat less rain says the label. */
    private String table(String name, String columns, String... labels) throws IOException {
        Random random = new Random(1);
        StringBuilder text = new StringBuilder(columns + ",label\n");
        for (int row = 0; row < 100; row++) {
            Map<String, Double> cells =
                    Map.of("heat", random.nextGaussian(), "wind", random.nextGaussian(), "rain", random.nextGaussian());
            Arrays.stream(columns.split(","))
                    .forEach(column -> text.append(cells.getOrDefault(column, cells.get("wind")))
                            .append(','));
            text.append(labels[cells.get("heat") > cells.get("rain") ? 0 : 1]).append('\n');
        }
        return "problem.data="
                + Files.writeString(directory.resolve(name), text).getFileName();
    }

    @ParameterizedTest
    @ValueSource(strings = {"type = logistic, bias = true", "type = softmax", "type = mlp, hidden = [4]"})
    void aStartIsMatchedByTheNamesOfItsColumns(String keys) throws IOException {
        String problem = "problem={ l2 = 0.01, " + keys + " }";
        run("first", problem, table("first.csv", "heat,wind,rain", "dry", "wet"));

        Laconic.Result later = trained(
                problem,
                table("later.csv", "wind,rain,heat", "dry", "wet"),
                "problem.start=first/model.npz",
                "stop.rounds=1");

        assertThat(later.rows().get(0).loss())
                .isCloseTo(summary("first").get("loss").asDouble(), within(1e-12));
    }

    @Test
    void aStartForOtherDataIsRefusedWithTheDifference() throws IOException {
        String start = "problem.start=first/model.npz";
        String first = table("first.csv", "heat,wind,rain", "dry", "wet");
        run("first", first);

        assertThat(run("a", start, table("a.csv", "heat,snow,rain", "dry", "wet"))
                        .err())
                .contains("only the model has wind, and only these data have snow");
        assertThat(run("b", start, table("b.csv", "heat,wind,rain", "hot", "wet"))
                        .err())
                .contains("it has the classes dry, wet, and these data have the classes hot, wet");
        assertThat(run("c", start, first, "problem.standardise=true").err())
                .contains("it was trained on raw features: give problem.standardise = false");
        Files.copy(directory.resolve("first/model.npz"), directory.resolve("alone.npz"));
        assertThat(run("d", "problem.start=alone.npz", first).err()).contains("are taken in the order of the columns");
    }

    @Test
    void aStartThatWasStandardisedByOtherSamplesGetsAWarning() throws IOException {
        String standardise = "problem.standardise=true";
        String start = "problem.start=first/model.npz";
        String warning = "problem.start may have been trained on features with other means and variances";
        run("first", standardise, "problem.test=50");
        String digest = "problem.start-digest=" + summary("first").get("digest").asText();

        Cli same = run("same", standardise, start, "problem.test=50");

        assertThat(same.code()).isZero();
        assertThat(same.err()).doesNotContain(warning);
        assertThat(run("fewer", standardise, start, "problem.test=100").err()).contains(warning);
        assertThat(run("other", standardise, start, "problem.test=50", "data-seed=7", digest)
                        .err())
                .contains(warning);
    }
}
