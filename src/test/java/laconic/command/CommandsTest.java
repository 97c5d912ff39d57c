package laconic.command;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import laconic.job.training.RunFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the commands end to end in one process, from the arguments to the files in the run directory. */
class CommandsTest {

    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path directory;

    private JsonNode summary(Path run) throws IOException {
        return JSON.readTree(Files.readString(run.resolve("summary.json")));
    }

    @Test
    void quickStartClosesTheGapAndSaysWhereTheReportIs() throws IOException {
        Path run = directory.resolve("run");

        Cli ran = Cli.run("run", "--out", run);

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.out()).contains("report: " + run.resolve("report.html"));
        assertThat(run.toFile().list())
                .containsExactlyInAnyOrder(
                        "experiment.conf",
                        "rounds.csv",
                        "participation.csv",
                        "summary.json",
                        "model.npz",
                        "model.safetensors",
                        "report.html",
                        "split.txt",
                        "log.txt",
                        "end");
        List<String> rows = Files.readAllLines(run.resolve("rounds.csv"));
        double first = Double.parseDouble(rows.get(1).split(",")[3]);
        JsonNode summary = summary(run);
        assertThat(summary.get("gap").asDouble()).isLessThan(first * 1e-6);
        assertThat(summary.get("stop_reason").asText()).isEqualTo("gap");
        assertThat(summary.get("digest").asText()).matches("[0-9a-f]{16}");
        assertThat(summary.get("resyncs").asInt()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"quickstart", "choco-ring", "counterexample", "diloco", "sparseloco"})
    void runSimulateAndTheResolvedFileAgree(String name) throws IOException {
        Path run = directory.resolve("run");
        Path simulated = directory.resolve("simulated");
        Path again = directory.resolve("again");
        String rounds = "stop={ rounds = 40 }";

        assertThat(Cli.run("run", name, "--set", rounds, "--out", run).code()).isZero();
        assertThat(Cli.run("simulate", name, "--set", rounds, "--out", simulated)
                        .code())
                .isZero();
        Cli quiet = Cli.run("simulate", run.resolve("experiment.conf"), "--quiet", "--out", again);
        assertThat(quiet.code()).isZero();
        assertThat(quiet.out()).isEqualTo("report: " + again.resolve("report.html") + System.lineSeparator());

        String digest = summary(run).get("digest").asText();
        assertThat(summary(simulated).get("digest").asText()).isEqualTo(digest);
        assertThat(summary(again).get("digest").asText()).isEqualTo(digest);
        assertThat(again.resolve("rounds.csv")).hasSameTextualContentAs(simulated.resolve("rounds.csv"));
        assertThat(again.resolve("model.npz")).hasSameBinaryContentAs(run.resolve("model.npz"));
    }

    @Test
    void divergenceIsExitCodeOneAndKeepsTheRows() throws IOException {
        Path run = directory.resolve("run");

        Cli ran = Cli.run(
                "simulate",
                "counterexample",
                "--set",
                "method={ type = dcgd, step = 0.1, up { type = top-k, k = 1 } }",
                "--set",
                "stop.rounds=1000000",
                "--out",
                run);

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.out()).contains("diverged: ");
        List<String> rows = Files.readAllLines(run.resolve("rounds.csv"));
        // f(x_t) = f(x_0) (1 + 11·0.1/6)^(2t), arXiv:2002.12410, example 1.
        double start = Double.parseDouble(rows.get(1).split(",")[2]);
        double later = Double.parseDouble(rows.get(11).split(",")[2]);
        assertThat(later / start / Math.pow(1 + 1.1 / 6, 200)).isBetween(1 - 1e-9, 1 + 1e-9);
        assertThat(run.resolve("report.html")).isNotEmptyFile();
        assertThat(summary(run).get("stop_reason").asText()).startsWith("the loss is ");
    }

    /** With another seed or step it would only look as if the run could not be repeated. */
    @Test
    void aReplayTakesNoOtherExperiment(@TempDir Path directory) {
        Path run = directory.resolve("run");
        assertThat(Cli.run("simulate", "--set=stop.rounds=20", "--out", run).code())
                .isZero();

        assertThat(Cli.run("simulate", "--replay", run).out()).contains(", as recorded");
        Cli other = Cli.run("simulate", "--replay", run, "--set=seed=3");

        assertThat(other.code()).isEqualTo(2);
        assertThat(other.err()).contains("--set seed=3 would be another run than the recorded one");
    }

    /** Half of the workers have nothing that fits a message by then, and the others are enough for a round. */
    @Test
    void aMethodDivergesWhereWorkersHaveNothingToSend(@TempDir Path directory) {
        Cli ran = Cli.run(
                "simulate",
                "--set=workers=10",
                "--set=problem={ type = quadratic, dimension = 100, strong-convexity = 0.05 }",
                "--set=method={ type = ef21, step = 2, up { type = top-k, k = 10 } }",
                "--set=seed=1",
                "--set=data-seed=7",
                "--set=stop={ rounds = 600 }",
                "--set=evaluate={ every = 5 }",
                "--out",
                directory.resolve("run"));

        assertThat(ran.code()).as(ran.out()).isEqualTo(1);
        assertThat(ran.out()).contains("diverged: ");
    }

    @Test
    void runDirectoriesHaveTheNameAndNeverMeet() {
        RunFolder folder = RunFolder.at(directory.resolve("a").resolve("b"));
        assertThat(folder.path()).isEmptyDirectory();
        folder.abandon();
        assertThat(folder.path()).doesNotExist();
    }

    @Test
    void seedsAreCheckedWithFaults() {
        Cli ran = Cli.run(
                "simulate",
                "quickstart",
                "--seeds",
                "1..2",
                "--all-methods",
                "--set",
                "stop={ rounds = 15 }",
                "--set",
                "problem={ type = quadratic, dimension = 12 }",
                "--set",
                "faults={ loss = 0.1, duplicate = 0.1, reorder = 0.2, crash = [ { node = worker-2, at = 100ms, back ="
                        + " 300ms } ] }");

        assertThat(ran.code()).as(ran.out()).isZero();
        assertThat(ran.out())
                .contains("mcm: 0 violations")
                .containsPattern("\\d+ runs, 0 violations, \\d+ runs a minute");
    }

    @Test
    void recordedParticipationGivesTheRunAgain() throws IOException {
        Path run = directory.resolve("run");
        Cli.run(
                "simulate",
                "--set",
                "faults={ loss = 0.1, crash = [ { node = worker-1, at = 100ms, back = 300ms } ] }",
                "--set",
                "network.latency=10ms",
                "--set",
                "participation.deadline=auto",
                "--set",
                "method={ type = ef-sgd, up { type = top-k, ratio = 0.1 } }",
                "--set",
                "optimum=none",
                "--set",
                "stop={ rounds = 40 }",
                "--out",
                run);
        Path file = run.resolve("participation.csv");

        Cli again = Cli.run("simulate", "--replay", run);

        assertThat(again.code()).as(again.err()).isZero();
        assertThat(again.out()).contains(summary(run).get("digest").asText() + ", as recorded");
        List<String> rows = new java.util.ArrayList<>(Files.readAllLines(file));
        assertThat(rows).anyMatch(row -> row.endsWith(",1,"));
        rows.set(2, rows.get(2).replaceFirst(",\\d+ ", ","));
        Files.write(file, rows);
        assertThat(Cli.run("simulate", "--replay", run).code()).isEqualTo(1);
    }

    /** Gossip is computed again where nobody was lost, whatever became of messages; otherwise the refusal says why not. */
    @Test
    void recordedGossipIsGivenAgainWhereNobodyWasLost() throws IOException {
        Path calm = gossip("loss = 0.1, duplicate = 0.2");
        Path conf = calm.resolve("experiment.conf");

        assertThat(Cli.run("simulate", "--replay", calm).out())
                .contains(summary(calm).get("digest").asText() + ", as recorded");
        Files.writeString(conf, Files.readString(conf).replaceFirst("consensus-step = 0.2", "consensus-step = 0.3"));
        assertThat(Cli.run("simulate", "--replay", calm).code()).isEqualTo(1);
        Cli refused = Cli.run("simulate", "--replay", gossip("crash = [ { node = worker-1, at = 100ms, back = 3s } ]"));
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("lost peers: which flows their neighbours still took is not recorded");
    }

    private Path gossip(String faults) {
        Path run = directory.resolve("gossip-" + faults.hashCode());
        Cli.run(
                "simulate",
                "--set",
                "method={ type = choco-sgd, step = 0.05, consensus-step = 0.2, gossip { type = top-k, k = 1 } }",
                "--set",
                "problem={ type = quadratic, dimension = 5 }",
                "--set",
                "faults={ " + faults + " }",
                "--set",
                "network.latency=10ms",
                "--set",
                "optimum=none",
                "--set",
                "stop={ rounds = 40 }",
                "--out",
                run);
        return run;
    }

    @Test
    void compareReadsWhatRunsWrote() {
        Path one = directory.resolve("one");
        Path two = directory.resolve("two");
        Cli.run("simulate", "--set", "stop={ rounds = 5 }", "--out", one);
        Cli.run("simulate", "--set", "stop={ rounds = 5 }", "--set", "name=other", "--out", two);
        Path page = directory.resolve("page.html");

        Cli ran = Cli.run("compare", one, two, "--out", page);

        assertThat(ran.code()).isZero();
        assertThat(ran.out()).contains("quickstart").contains("other").contains("page: " + page);
        assertThat(page).isNotEmptyFile();
    }

    /** L = λ_max(AᵀA)/(2m) with a constant column, as NumPy's eigvalsh has it. */
    @Test
    void dataShowsWhatIsUnderstood() {
        Path iris = Path.of("src", "test", "resources", "data", "iris.csv");

        Cli result = Cli.run("data", iris);

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(result.out()).isEqualToNormalizingNewlines("""
                %s: CSV with a header
                  rows        150
                  features    4; 100 %% of the values are not zero
                  labels      in column virginica: 3 classes, 0 (50), 1 (50), 2 (50)
                  header      line 1
                  label       virginica, the last column
                  encoding    UTF-8
                  smoothness  L = 31.18 as softmax without l2
                  problem     { type = softmax, data = "%s" }
                """.formatted(iris, iris));
        assertThat(Cli.run("data", directory.resolve("none")).err()).contains("none does not exist: a file of samples");
    }

    /** What an experiment can say of a file is a flag here; a sentence that proposes a key says the flag. */
    @Test
    void dataTakesWhatIsSaidOfAFile() throws IOException {
        Path cars = Files.writeString(
                directory.resolve("cars.csv"),
                "id,name,colour,km,price\n1,a,red,1,3000\n2,b,blue,?,2500\n3,c,red,4,1999\n");

        assertThat(Cli.run("data", cars, "--leave-out=name").err())
                .isEqualToIgnoringNewLines("laconic: " + cars
                        + ", line 3, column km: '?' is no value, as 1 of 3 cells in this column; --missing=leave-out leaves"
                        + " such samples out, --leave-out='km' leaves the column out");

        Cli result = Cli.run("data", cars, "--leave-out=km,name", "--label=colour");
        assertThat(result.out())
                .contains("labels      in column colour: 2 classes, blue (1), red (2)")
                .contains("left out    km (as said), name (as said), id (names the rows)")
                .contains("data = { file = \"" + cars + "\", label = \"colour\", leave-out = [\"km\", \"name\"] }");
        assertThat(Cli.run("data", cars, "--encoding=latin").err())
                .isEqualToIgnoringNewLines(
                        "laconic: --encoding=latin: encoding = latin is not allowed; it must be the name"
                                + " of an encoding, such as windows-1252 or GB18030");
    }

    /** Stars from 1 to 5 are classes 0 to 4; a regression without a bias would go through the origin. */
    @Test
    void dataProposesWhatFits() throws IOException {
        Path stars = Files.writeString(
                directory.resolve("stars.csv"),
                "length,stars\n"
                        + IntStream.range(0, 30)
                                .mapToObj(i -> i % 7 + "," + (1 + i % 5) + "\n")
                                .collect(joining()));
        Path prices = Files.writeString(
                directory.resolve("prices.csv"),
                "rooms,price\n"
                        + IntStream.range(0, 30)
                                .mapToObj(i -> i % 4 + "," + (300 + 7 * i) + "\n")
                                .collect(joining()));

        assertThat(Cli.run("data", stars, "--encoding=latin-1").out())
                .contains("5 classes, 1 (6), 2 (6)")
                .contains("{ type = softmax, data = ");
        assertThat(Cli.run("data", prices).out())
                .contains("{ type = least-squares, data = ")
                .contains(", bias = true");
    }

    @Test
    void listSpeaksJson() throws IOException {
        Cli ran = Cli.run("list", "methods", "--json");

        assertThat(ran.code()).isZero();
        JsonNode gd = JSON.readTree(ran.out().lines().findFirst().orElseThrow());
        assertThat(gd.get("name").asText()).isEqualTo("gd");
        assertThat(gd.get("kind").asText()).isEqualTo("server");
        assertThat(gd.get("paper").asText()).isNotEmpty();
        assertThat(gd.get("parameters").get(0).get("name").asText()).isEqualTo("step");
        assertThat(Cli.run("list").out()).contains("METHODS", "COMPRESSORS", "PROBLEMS");
    }

    @Test
    void helpAndVersion() {
        assertThat(Cli.run("--version").out()).startsWith("laconic ");
        assertThat(Cli.run("run", "--help").code()).isZero();
        assertThat(Cli.run("--help").out()).contains("Exit codes: ");
    }
}
