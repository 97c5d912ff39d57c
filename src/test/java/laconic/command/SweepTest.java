package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import laconic.ChildProcess;
import laconic.experiment.Experiment;
import laconic.process.ExitCodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code laconic sweep} end to end, from the arguments to the output directory. */
class SweepTest {

    private static final String COUNTEREXAMPLE =
            "workers = 3, problem { type = counterexample }, method { type = gd }, stop.rounds = 3000";

    @TempDir
    private Path directory;

    private Path conf(String text) throws IOException {
        return Files.writeString(directory.resolve("s.conf"), text);
    }

    private Cli sweep(String name, Object... arguments) {
        List<Object> all = new ArrayList<>(List.of("sweep", directory.resolve("s.conf")));
        all.addAll(List.of(arguments));
        all.addAll(List.of("--out", directory.resolve(name)));
        return Cli.run(all.toArray());
    }

    @Test
    void findsTheBestAndShowsWhatDiverged() throws IOException {
        conf(COUNTEREXAMPLE);

        Cli ran = sweep("a", "--over", "method.step=2^-8,2^-5,1e3");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.out()).contains("best by gap: step 0.03125", "diverged");
        assertThat(ran.err().lines()).hasSize(4).anyMatch(line -> line.startsWith("3 of 3  step-"));
        assertThat(directory.resolve("a").resolve("sweep.html")).exists();
        assertThat(sweep("b", "--over", "method.step=2^-8,2^-5,1e3").out().replaceAll("page: .*", ""))
                .isEqualTo(ran.out().replaceAll("page: .*", ""));
        assertThat(sweep("c").err()).contains("sweep needs --over KEY=V,V,… or --tune KEY=V,V,…");
    }

    /** A run's evaluations do not change its model. */
    @ParameterizedTest
    @ValueSource(strings = {"--over", "--tune"})
    void namesWhatIsAsGoodAsTheBest(String option) throws IOException {
        conf("workers = 2, problem.type = quadratic, method.type = gd, stop.rounds = 6");

        assertThat(sweep("a", option, "evaluate.every=2,3").out())
                .containsPattern("as good as the best: [^;\n]*every 3\n");
        assertThat(sweep("b", option, "method.step=0.01,0.02").out())
                .contains("best ")
                .doesNotContain("as good as");
    }

    /** All would take 0 seconds. */
    @Test
    void secondsNeedANetwork() throws IOException {
        conf("workers = 2, problem.type = quadratic, method.type = gd, stop { gap = 1e-3, rounds = 900 }");
        Object[] bySeconds = {"--by", "seconds", "--over", "method.step=0.5,1"};

        assertThat(sweep("a", bySeconds).err())
                .isEqualTo(
                        "laconic: --by seconds needs a section network, such as --set 'network={ latency = 10ms, up = 10"
                                + " Mbit, down = 100 Mbit }': without one nothing takes time\n");
        assertThat(directory.resolve("a")).doesNotExist();
        conf("workers = 2, problem.type = quadratic, method.type = gd, stop { gap = 1e-3, rounds = 900 }"
                + "\nnetwork.latency = 10ms");
        assertThat(sweep("a", bySeconds).out()).contains("best by seconds to a gap of 0.001: step ");
    }

    @Test
    void seedsWithDataOfTheirOwnAreNamed() throws IOException {
        conf("workers = 2, problem { type = quadratic, dimension = 5 }, method.type = gd, stop.rounds = 3");
        String remark = "These runs do not minimise one function";

        assertThat(sweep("a", "--over", "seed=1,2").out()).containsOnlyOnce(remark);
        assertThat(sweep("b", "--over", "seed=1,2", "--set", "data-seed=1").out())
                .doesNotContain(remark);
    }

    @Test
    void aMistakeIsThatOfItsOption() throws IOException {
        conf(COUNTEREXAMPLE);
        assertThat(sweep("a", "--over", "method.stpe=1,2").err())
                .startsWith("laconic: --over method.stpe=1: method.stpe is not a key of gd");
        assertThat(sweep("a", "--over", "seed=1,2", "--tune", "method.step=-1").err())
                .startsWith("laconic: --tune method.step=-1: method.step = -1 is not allowed");
        assertThat(sweep("a", "--over", "seed=1,2", "--set", "method.stpe=1").err())
                .startsWith("laconic: --set method.stpe=1: ");
    }

    /** Directories have ASCII letters, of which these names have none that differ. */
    @Test
    void everyRunHasADirectoryOfItsOwn() throws IOException {
        List<String> files = List.of("甲.csv", "乙.csv", "甲 .csv");
        for (String file : files) {
            Files.writeString(directory.resolve(file), "1,2\n2,4\n3," + file.length());
        }
        conf("workers = 1, problem { type = least-squares, data = x }, method { type = gd }, stop.rounds = 3");

        Cli ran = sweep("a", "--over", "problem.data=" + String.join(",", files), "--json");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(lines(ran))
                .extracting(line -> directory
                        .resolve("a")
                        .relativize(Path.of(line.get("run_directories").get(0).asText()))
                        .toString())
                .containsExactly("data-.csv", "data-.csv-2", "data-.csv-3");
    }

    /**
     * On f(x) = x²/2 gradient descent takes log(gap) / (2 log |1 − γ|) rounds: fewest at γ = 1, which the range of γ has to grow
     * to from either side.
     */
    @Test
    void tunesEachConfigurationByWhatTheGapCosts() throws IOException {
        Files.writeString(directory.resolve("one.txt"), "1 1:1\n1 1:1\n");
        conf("workers = 1, problem { type = least-squares, data = one.txt, l2 = 0 }, stop { gap = 1e-4, rounds = 500 }"
                + "\nmethod { type = gd }");

        Cli ran = sweep(
                "a",
                "--over",
                "method={ type = gd },{ type = ef21, up { type = identity } }",
                "--over",
                "seed=1,2",
                "--tune",
                "method.step=0.0625,0.125",
                "--json");

        assertThat(ran.code()).as(ran.err()).isZero();
        List<JsonNode> lines = lines(ran);
        // The Hessian is 2, so that the best step is 1/2.
        assertThat(lines)
                .filteredOn(line -> line.get("best").asBoolean())
                .extracting(line -> line.get("name").asText() + " "
                        + line.get("method.step").asText())
                .containsExactly("gd 0.5", "ef21 0.5");
        assertThat(lines).allMatch(line -> line.get("runs").asInt() == 2);
        assertThat(lines)
                .filteredOn(line -> line.get("name").asText().equals("gd"))
                .hasSize(5);

        Path page = directory.resolve("page.html");
        Cli compared = Cli.run("compare", directory.resolve("a"), "--out", page);
        assertThat(compared.out()).contains("gd, seed 1", "ef21, seed 2").doesNotContain("0.125");
        assertThat(sweep("b", "--by", "accuracy", "--tune", "method.step=0.5").err())
                .contains("--by accuracy is not known of these runs; give problem.test");
    }

    /**
     * 2Direction is tuned by the same key as gradient descent, though its own is one over it; and other seeds than the one that
     * chooses are reported.
     */
    @Test
    void otherSeedsJudgeWhatOneHasChosen() throws IOException {
        conf("workers = 2, problem { type = quadratic, dimension = 5, strong-convexity = 0.1 }, method { type = gd }"
                + "\nstop { gap = 1e-4, rounds = 500 }");
        List<Object> tuned = List.of(
                "--over",
                "method={ type = gd }",
                "--over",
                "method={ type = 2direction, up { type = rand-k, k = 2 }, down { type = top-k, k = 3 } }",
                "--tune",
                "method.step=0.5,1",
                "--json",
                "--seeds");
        List<Object> arguments = new ArrayList<>(tuned);
        arguments.add("2..4");

        Cli ran = sweep("a", arguments.toArray());

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(lines(ran))
                .filteredOn(line -> line.get("reported").asBoolean())
                .extracting(line ->
                        line.get("name").asText() + " " + line.get("runs").asInt())
                .containsExactly("gd 3", "2direction 3");
        assertThat(directory.resolve("a").resolve("2direction-step-0.5").resolve("experiment.conf"))
                .content()
                .contains("# 1/step with step = 0.5\n  smoothness = 2\n")
                .doesNotContain("\n  step =");
        assertThat(Cli.run("compare", directory.resolve("a"), "--out", directory.resolve("c.html"))
                        .out())
                .contains("gd, seed 2", "2direction, seed 4")
                .doesNotContain("seed 1");
        arguments.set(arguments.size() - 1, "1..4");
        assertThat(sweep("b", arguments.toArray()).err())
                .contains(
                        "--seeds 1..4 has seed 1, with which --tune chooses; take others, so that none judges its own choice");
        assertThat(sweep("c", "--over", "method.step=1,2", "--seeds", "2..4").err())
                .contains(
                        "--seeds 2..4 is for what --tune has found; --over seed=2..4 runs everything with these seeds");
        conf("workers = 2, problem { type = quadratic }, stop.rounds = 1"
                + "\nmethod { type = 2direction, smoothness = 3, step = 0.1 }");
        assertThat(Cli.run("run", directory.resolve("s.conf")).err())
                .contains("method.step is 1/smoothness, which is given, too; give one of them");
    }

    /** Of 30 rows with 25 features only the first says anything, so a model with little l2 learns the noise. */
    private void ridge(String more) throws IOException {
        Random random = new Random(1);
        StringBuilder rows = new StringBuilder();
        for (int row = 0; row < 230; row++) {
            double[] x = random.doubles(25, -2, 2).toArray();
            Arrays.stream(x).forEach(cell -> rows.append(cell).append(','));
            rows.append(x[0] + random.nextGaussian()).append('\n');
        }
        Files.writeString(directory.resolve("few.csv"), rows);
        conf("workers = 2, method.type = gd, stop.rounds = 200, problem { type = least-squares, data = few.csv }\n"
                + more);
    }

    private static JsonNode best(List<JsonNode> lines) {
        return lines.stream()
                .filter(line -> line.get("best").asBoolean())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void differentFunctionsAreComparedOnTheTestSet() throws IOException {
        ridge("problem.test = 200");

        List<JsonNode> lines = lines(sweep("s", "--json", "--tune", "problem.l2=0.001,0.1,1,10"));

        assertThat(best(lines).get("problem.l2").asText()).isEqualTo("1");
        assertThat(lines)
                .allMatch(line -> line.get("test_loss").asDouble()
                        >= best(lines).get("test_loss").asDouble());
        assertThat(sweep("t", "--tune", "problem.l2=0.1,1", "--by", "gap").err())
                .contains("makes different functions");
        ridge("");
        assertThat(sweep("u", "--tune", "problem.l2=0.1,1").code()).isEqualTo(2);
        assertThat(sweep("v", "--over", "problem.l2=0.1,1").out())
                .contains("none is best: problem.l2 makes different functions");
    }

    @Test
    void theExperimentsOwnMetricRanksByTheRetainedModel() throws IOException {
        ridge("problem.test = 200, keep.best = test_loss");

        JsonNode best = best(lines(sweep("s", "--json", "--over", "method.step=0.01,0.1")));

        JsonNode summary = new ObjectMapper()
                .readTree(Path.of(best.at("/run_directories/0").asText(), "summary.json")
                        .toFile());
        assertThat(best.get("test_loss").asDouble())
                .isEqualTo(summary.at("/best_model/value").asDouble())
                .isLessThan(summary.get("test_loss").asDouble());
        assertThat(Cli.run("sweep", "--resume", directory.resolve("s")).out()).contains("best by test_loss");
    }

    /** With a step of 1/4 on (x − 1)² the gap is 4^-t: below 1e-6 from round 10 on. */
    @ParameterizedTest
    @ValueSource(ints = {5, 7})
    void aGapThatIsMetInTheLastRoundIsMet(int every) throws IOException {
        Files.writeString(directory.resolve("one.csv"), "x,y\n1,1.0\n-1,-1.0\n1,1.0\n");
        conf(
                "workers = 1, problem { type = least-squares, data = one.csv, l2 = 0 }, method.type = gd, stop { gap = 1e-6, rounds = 10 }, evaluate.every = "
                        + every);

        List<JsonNode> lines = lines(sweep("s", "--json", "--over", "method.step=0.125,0.25", "--by", "up_bits"));

        assertThat(lines).extracting(line -> line.get("met").asBoolean()).containsExactly(false, true);
        assertThat(best(lines).get("rounds").asInt()).isEqualTo(10);
    }

    @Test
    void compareLeavesOutRunsThatHaveNotEnded() throws IOException {
        Path file = conf(COUNTEREXAMPLE.replace("3000", "3"));
        Path[] runs = {directory.resolve("a"), directory.resolve("b")};
        Arrays.stream(runs).forEach(run -> Cli.run("simulate", file, "--out", run));
        Files.delete(runs[1].resolve("summary.json"));

        Cli ran = Cli.run("compare", "--json", "--out", directory.resolve("c.html"), runs[0], runs[1]);

        assertThat(ran.code()).isZero();
        assertThat(lines(ran)).hasSize(1);
        assertThat(ran.err()).contains("not ended, and left out: " + runs[1]);
    }

    private static List<JsonNode> lines(Cli ran) throws IOException {
        List<JsonNode> lines = new ArrayList<>();
        for (String line : ran.out().lines().toList()) {
            lines.add(new ObjectMapper().readTree(line));
        }
        return lines;
    }

    /**
     * A terminated sweep leaves its table and page, and resumes to the same result. Its second run blocks on a pipe, so it cannot have
     * ended.
     */
    @Test
    void leavesWhatItHasAndContinues() throws IOException, InterruptedException {
        conf("workers = 1, method.type = gd, stop.rounds = 20, problem { type = logistic, l2 = 0.1 }");
        String data = "1 1:1\n0 1:-2\n1 1:-1\n";
        Files.writeString(directory.resolve("a.txt"), data);
        Path pipe = directory.resolve("b.txt");
        assumeTrue(made(pipe), "there is no mkfifo");
        Path out = directory.resolve("a");
        Process process = new ProcessBuilder(
                        ChildProcess.java(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        "laconic.command.Main",
                        "sweep",
                        directory.resolve("s.conf").toString(),
                        "--over",
                        "problem.data=a.txt,b.txt",
                        "--out",
                        out.toString())
                .start();
        try (BufferedReader err = process.errorReader()) {
            assertThat(err.readLine()).isEqualTo("2 runs, the first of at most 20 rounds");
            assertThat(err.readLine()).startsWith("1 of 2  data-a.txt: gap ");
            process.toHandle().destroy();
            assertThat(err.lines().toList()).anyMatch(line -> line.endsWith("sweep --resume " + out + " goes on"));
            assertThat(process.inputReader().lines().toList())
                    .contains(
                            "best by gap: data a.txt",
                            "page: " + out.resolve("sweep.html") + ", with figure.pdf and table.tex beside it");
        } finally {
            process.destroyForcibly();
        }

        Files.delete(pipe);
        Files.writeString(pipe, data + "0 1:3\n");
        Cli resumed = Cli.run("sweep", "--resume", out);

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.out().replaceAll("page: .*", ""))
                .isEqualTo(
                        sweep("b", "--over", "problem.data=a.txt,b.txt").out().replaceAll("page: .*", ""));
        conf("workers = 1, method.type = sgd, stop.rounds = 20, problem { type = logistic, l2 = 0.1 }");
        assertThat(Cli.run("sweep", "--resume", out).err()).contains("s.conf has changed since");
    }

    private static boolean made(Path pipe) throws InterruptedException {
        try {
            return new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void tunesTheConsensusStep() throws IOException {
        conf("""
                workers = 9, problem { type = consensus }, stop.rounds = 300, evaluate.every = 300
                topology { type = ring, weights = uniform }
                method { type = choco-gossip, gossip { type = top-k, ratio = 0.1 } }
                """);

        Cli ran = sweep("a", "--by", "consensus", "--over", "method.consensus-step=0.001,0.01,0.1,0.9");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.out()).contains("best by consensus: consensus-step 0.1");
        conf(COUNTEREXAMPLE);
        Cli refused = sweep("b", "--by", "consensus", "--over", "method.step=0.01");
        assertThat(refused.code()).isEqualTo(ExitCodes.BAD_INPUT);
        assertThat(refused.err()).contains("--by consensus is not known of these runs");
        assertThat(sweep("c", "--by", "bits", "--over", "method.step=0.01").err())
                .contains("--by bits needs stop.gap: ");
    }

    @Test
    void runsMethodsWithoutWhatTheyLack() throws IOException {
        conf("""
                workers = 5, problem { type = consensus }, stop.rounds = 20, evaluate.every = 20
                """);
        String methods =
                "method={ type = choco-gossip, gossip { type = top-k, ratio = 0.5 } },{ type = d-psgd, step = 0.1 }";

        Cli ran = sweep("a", "--over", methods, "--tune", "method.consensus-step=0.3,0.2,0.1", "--json");
        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(lines(ran))
                .filteredOn(line -> line.get("name").asText().contains("d-psgd"))
                .singleElement()
                .satisfies(line -> assertThat(line.has("method.consensus-step")).isFalse());

        assertThat(sweep("b", "--over", methods, "--tune", "method.consensus-step=0.3,0.2,0.1")
                        .out())
                .contains("d-psgd has no method.consensus-step, and ran without");
        assertThat(sweep("c", "--over", methods, "--tune", "method.consensus-stp=0.3")
                        .err())
                .contains("method.consensus-stp is not a key of choco-gossip");
    }

    @Test
    void setsSectionsBeforeTheKeysWithinThem() throws IOException {
        conf(COUNTEREXAMPLE.replace("3000", "3"));

        Cli ran = sweep(
                "a", "--over", "method.step=0.01,0.02", "--over", "method={ type = gd },{ type = sgd }", "--json");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(lines(ran)).extracting(line -> line.get("loss").asDouble()).satisfies(losses -> {
            assertThat(losses).hasSize(4);
            assertThat(losses.get(0)).isEqualTo(losses.get(1)).isNotEqualTo(losses.get(2));
        });
    }

    @ParameterizedTest
    @CsvSource({"stop.rounds, 100000000, 200000000", "method.step, 0.00390625, 0.25"})
    void compareLabelsRunsByNumbersOfManyDigits(String key, String first, String second) throws IOException {
        Path file = conf("workers = 2, problem.type = quadratic, method.type = gd, stop { gap = 1e9, rounds = 5 }");
        Cli.run("run", file, "--set", key + "=" + first, "--out", directory.resolve("a"));
        Cli.run("run", file, "--set", key + "=" + second, "--out", directory.resolve("b"));

        Cli ran = Cli.run(
                "compare", directory.resolve("a"), directory.resolve("b"), "--out", directory.resolve("both.html"));

        String label = key.replace("method.", "") + " ";
        assertThat(ran.out()).contains(label + first, label + second).doesNotContain("unset");
    }

    @Test
    void theFirstLineNamesOnlyALimitThatIsKnown(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("train.py"), "");
        Experiment script = Experiment.parse(
                "workers = 2, problem { type = process, script = train.py }", "script", folder, List.of());
        Experiment builtIn = Experiment.parse(
                "workers = 2, problem { type = mean-estimation, dimension = 3 }, method { type = gd, step = 0.1 }",
                "built-in",
                folder,
                List.of());

        assertThat(SweepCommand.extent(3, script)).isEqualTo("3 runs");
        assertThat(SweepCommand.extent(1, builtIn)).isEqualTo("1 run of at most 500 rounds");
    }
}
