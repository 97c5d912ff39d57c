package laconic.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import laconic.experiment.trial.Trial;
import laconic.node.Report;
import laconic.simulator.PlainLoop;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Loads data files of common formats and compares the loss after 50 rounds of gradient descent with NumPy's.
 * src/test/resources/data/reference.py made the files and printed the losses.
 */
class DataFilesTest {

    private static final Path DATA = Path.of("src", "test", "resources", "data");
    private static final Path A9A = Path.of("..", "shared", "data", "a9a.txt.gz");

    @TempDir
    private Path directory;

    private static Trial trial(String problem, int workers, double step) {
        return Trial.of(Experiment.parse(
                "workers = " + workers
                        + ", optimum = none, precision.wire = float64, stop.rounds = 50, method { type = gd,"
                        + " step = " + step + " }, problem { " + problem + " }",
                "test",
                DATA.toAbsolutePath(),
                List.of()));
    }

    private static double loss(Trial trial) {
        double[] loss = new double[1];
        List<laconic.node.Node> nodes = java.util.stream.IntStream.rangeClosed(0, trial.n())
                .mapToObj(i -> trial.start(i, 0, false))
                .toList();
        new PlainLoop(nodes, report -> {
                    if (report instanceof Report.Evaluated evaluated) {
                        loss[0] = evaluated.row().loss();
                    }
                })
                .run();
        return loss[0];
    }

    /** Labels 1 and 2, indices from 0, a byte order mark and Windows' line ends. */
    @Test
    void libsvmFromWindows() {
        Trial trial = trial("type = logistic, data = windows.txt, l2 = 0.01", 3, 0.5);

        assertThat(trial.dimension()).isEqualTo(6);
        assertThat(trial.notes().get(0)).endsWith("(labels: 1 counts as -1, 2 as +1)");
        assertThat(loss(trial)).isCloseTo(0.38161571562781776, within(1e-12));
    }

    @Test
    void arraysOfNumPyWithTargetsOfARegression() {
        Trial trial = trial("type = least-squares, data = arrays.npz", 4, 0.01);

        assertThat(trial.notes().get(0)).endsWith("(labels in array y: any number)");
        assertThat(loss(trial)).isCloseTo(8.365761660310742, within(1e-12));
    }

    /** Fisher's irises as scikit-learn ships them. */
    @Test
    void csvWithAHeader() {
        Trial trial = trial("type = softmax, data = iris.csv", 4, 0.1);

        assertThat(trial.sharedProblem().classes()).containsExactly("0", "1", "2");
        assertThat(loss(trial)).isCloseTo(0.5825257282686435, within(1e-12));
    }

    /** One file may have both sets, and more arrays than are wanted. */
    @Test
    void theArraysOfAFileCanBeNamed() {
        Trial trial = trial(
                "type = softmax, data { file = kinds.npz, features = fortran, label = words }, test = kinds.npz",
                2,
                0.1);

        assertThat(trial.sharedProblem().classes()).containsExactly("lily", "rosé", "数");
        assertThat(trial.problem().dimension()).isEqualTo((6 + 1) * 3);
        assertThat(trial.experiment().text()).contains("label = \"words\", features = \"fortran\"");
    }

    /** The training data may lack features that others have, as a9a's test set does. */
    @Test
    void libsvmMayHaveMoreFeaturesThanTheFile() {
        assertThat(trial("type = logistic, data { file = windows.txt, features = 9 }", 3, 0.5)
                        .dimension())
                .isEqualTo(9);
        assertThatThrownBy(() -> trial("type = logistic, data { file = windows.txt, features = 5 }", 3, 0.5))
                .hasMessageEndingWith("windows.txt has 6 features, not 5");
        assertThatThrownBy(() -> trial("type = logistic, data { file = windows.txt, features = X }", 3, 0.5))
                .hasMessageEndingWith("windows.txt is in LIBSVM's format, whose features are a number, not X");
        assertThatThrownBy(() -> trial("type = logistic, data { file = iris.csv, features = X }", 3, 0.5))
                .hasMessageEndingWith(
                        "iris.csv is a table: features says something of .npz files and of LIBSVM's format;"
                                + " leave-out names the columns that are none");
    }

    @Test
    void a9a() {
        assumeThat(Files.isReadable(A9A)).as("%s is there", A9A).isTrue();
        String data = "data = \"" + A9A.toAbsolutePath() + "\"";

        assertThat(loss(trial("type = logistic, l2 = 0.001, " + data, 20, 0.5)))
                .isCloseTo(0.36217011605509447, within(1e-12));
    }

    @Test
    void whatMakesTrainingSlowOrItsResultMeanLittleIsReported() throws IOException {
        StringBuilder sorted = new StringBuilder("income,age,happy\n");
        for (int j = 0; j < 40; j++) {
            sorted.append(30_000 + 700 * j % 900).append(',').append(20 + j).append(j < 25 ? ",no\n" : ",yes\n");
        }
        Path file = Files.writeString(directory.resolve("sorted.csv"), sorted);
        String problem = "type = logistic, data = \"" + file + "\", test = ";

        assertThat(trial(problem + 12, 1, 0.1).warnings())
                .containsExactly(
                        "The features differ much in size or spread, which makes training slow: problem.standardise = true"
                                + " helps.",
                        "All 12 test samples are of one class, yes, so that their accuracy says little: a file that is"
                                + " sorted by its labels must be shuffled.");
        assertThat(trial(problem + "5, standardise = true", 1, 0.1).warnings()).isEmpty();
    }

    @Test
    void aSparsifierThatPicksEverythingIsReported() {
        String run =
                "problem { type = quadratic, dimension = 20 }, workers = 2, method { type = ef21, up { type = top-k, k = ";
        assertThat(Trial.of(Experiment.parse(run + "20 } }", "k", directory, List.of()))
                        .warnings())
                .singleElement()
                .asString()
                .startsWith("A compressor picks all 20 coordinates");
        assertThat(Trial.of(Experiment.parse(run + "19 } }", "k", directory, List.of()))
                        .warnings())
                .isEmpty();
    }

    /** What is said of a file stays with it in the resolved experiment; a file alone is written as before. */
    @Test
    void aFileMayBeASectionWithWhatIsSaidOfIt() throws IOException {
        Path file = Files.writeString(directory.resolve("pets.csv"), "pet,weight\n1,4\n2,9\n1,5\n");

        Trial specified = trial("type = least-squares, data { file = \"" + file + "\", label = pet }", 1, 0.1);
        Trial plain = trial("type = least-squares, data { file = \"" + file + "\" }", 1, 0.1);

        assertThat(specified.notes().get(0)).endsWith("(labels in column pet: any number)");
        assertThat(specified.experiment().text()).contains("data { file = \"" + file + "\", label = \"pet\" }");
        assertThat(plain.experiment().text()).contains("data = \"" + file + "\"\n");
        assertThatThrownBy(() -> trial("type = softmax, label = pet, data { file = a, label = pet }", 1, 0.1))
                .hasMessageEndingWith("problem.label is said twice, here and in data");
        assertThatThrownBy(() -> trial("type = softmax, data { file = a, lable = pet }", 1, 0.1))
                .hasMessageContaining("problem.data.lable is not a key of a data file; its keys are file, label");
    }

    /** A cluster member may have the file elsewhere. A name that the user typed means that file alone. */
    @Test
    void aFileOfTheSameNameIsTakenOnlyForOneThatIsKnown() throws IOException {
        Path here = Files.createDirectory(directory.resolve("here"));
        Path there = Files.createDirectory(directory.resolve("there"));
        Path file = Files.writeString(there.resolve("pets.csv"), "weight,pet\n4,cat\n9,dog\n5,cat\n8,dog\n");
        String text =
                "workers = 1, optimum = none, method { type = gd, step = 1 }, problem { type = logistic, data = \""
                        + file + "\" }";
        String resolved = Trial.of(Experiment.parse(text, "there", there, List.of()))
                .experiment()
                .text();
        Files.move(file, here.resolve("pets.csv"));

        Experiment member = Experiment.parse(resolved, "here", here, List.of());
        assertThat(Trial.of(member).sharedProblem().classes()).containsExactly("cat", "dog");
        for (String typed : List.of(text, text.replace(file.toString(), "valid/pets.csv"))) {
            assertThatThrownBy(() -> Trial.of(Experiment.parse(typed, "here", here, List.of())))
                    .hasMessageContaining("pets.csv does not exist");
        }
    }

    @Test
    void wordsAreClassesAndNoTargets() throws IOException {
        Path file = Files.writeString(directory.resolve("pets.csv"), "weight,pet\n4,cat\n9,dog\n5,cat\n8,dog\n");
        String data = "data = \"" + file + "\"";

        Trial trial = trial("type = logistic, test = 1, " + data, 1, 0.1);

        assertThat(trial.notes().get(0)).endsWith("(labels in column pet: cat counts as -1, dog as +1)");
        assertThat(trial.sharedProblem().classes()).containsExactly("cat", "dog");
        assertThat(trial("type = softmax, " + data, 1, 0.1).notes().get(0))
                .endsWith("(labels in column pet: cat, dog)");
        assertThatThrownBy(() -> trial("type = least-squares, " + data, 1, 0.1))
                .hasMessageEndingWith(
                        "the labels are words, such as cat; least-squares needs numbers, softmax takes classes");
        assertThatThrownBy(() -> trial("type = softmax, label = colour, " + data, 1, 0.1))
                .hasMessageEndingWith(file + " has no column colour; its columns are weight, pet, or 1 to 2");
    }
}
