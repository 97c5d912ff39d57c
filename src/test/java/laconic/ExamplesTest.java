package laconic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;
import org.w3c.dom.Element;

/** Tests that the example project docs/examples/own-parts compiles without warnings and runs as documented. */
class ExamplesTest {

    private static final Path PROJECT = Path.of("docs", "examples", "own-parts");

    @TempDir
    private static Path classes;

    @BeforeAll
    static void compile() throws IOException {
        Sources.compile(
                PROJECT.resolve("src/main/java"), classes, "-Xlint:all,-classfile,-path,-processing", "-Werror");
        Path service = Path.of("META-INF", "services", "laconic.experiment.Extension");
        Files.createDirectories(classes.resolve(service).getParent());
        Files.copy(PROJECT.resolve("src/main/resources").resolve(service), classes.resolve(service));
    }

    @Test
    void runsFromJava() throws IOException, InterruptedException {
        String output = java("example.Main", PROJECT.resolve("own.conf").toString());

        assertThat(output).containsPattern("threshold +2000 rounds, loss .* stopped by rounds");
        assertThat(output).containsPattern("top-k +2000 rounds, loss .* stopped by rounds");
        // Both compress the same contraction, so both end at the optimum.
        List<String> losses = output.lines()
                .map(line -> line.replaceAll(".*loss (\\d+\\.\\d{6}).*", "$1"))
                .toList();
        assertThat(losses.get(0)).isEqualTo(losses.get(1));
    }

    @Test
    void runsFromTheCommandLineByItsNames() throws IOException, InterruptedException {
        String output = java(
                "laconic.command.Main",
                "simulate",
                PROJECT.resolve("own.conf").toString(),
                "--set",
                "stop.rounds=100",
                "--set",
                "problem.batch=10",
                "--json",
                "--out",
                classes.resolve("run").toString());

        JsonNode summary = new ObjectMapper().readTree(output);
        assertThat(summary.get("round").asInt()).isEqualTo(100);
        // Its objective has gradients only.
        assertThat(summary.get("gap").asDouble())
                .isPositive()
                .isLessThan(summary.get("loss").asDouble());
        assertThat(classes.resolve("run/experiment.conf"))
                .content()
                .contains("type = huber", "type = threshold", "fraction = 0.3");
    }

    /** The same bits in virtual time and on actors, and those of its formulas whatever is lost. */
    @Test
    void runsAMethodOfOnesOwn() throws IOException, InterruptedException {
        String file = PROJECT.resolve("method.conf").toString();
        Path out = classes.resolve("method");

        JsonNode simulated = new ObjectMapper()
                .readTree(java("laconic.command.Main", "simulate", file, "--json", "--out", out.toString()));
        JsonNode run = new ObjectMapper()
                .readTree(java("laconic.command.Main", "run", file, "--json", "--out", out + "-on-actors"));
        JsonNode swarm = new ObjectMapper()
                .readTree(java("laconic.command.Main", "simulate", file, "--json", "--swarm", "--seeds", "1..9"));

        assertThat(simulated.get("gap").asDouble()).isLessThan(1e-12);
        assertThat(run.get("digest")).isEqualTo(simulated.get("digest"));
        assertThat(swarm.get("runs").asInt()).isEqualTo(9);
        assertThat(swarm.get("violations").asInt()).isZero();
        // This process has not got the method.
        assertThatThrownBy(() -> Experiment.read(out.resolve("experiment.conf"), List.of()))
                .isInstanceOf(BadInputException.class)
                .hasMessageEndingWith(
                        "method.type = mcm-ef21 is of the extension example.McmEf21, which is not on the class"
                                + " path here; LACONIC_CLASSPATH must name its jar");
    }

    @Test
    void aMethodOfOnesOwnSaysWhetherItCanBeSliced() throws IOException, InterruptedException {
        String file = PROJECT.resolve("method.conf").toString();
        String out = classes.resolve("sliced").toString();

        JsonNode sliced = new ObjectMapper()
                .readTree(java("laconic.command.Main", "simulate", file, "--json", "--out", out, "--set", "slices=2"));

        assertThat(sliced.get("gap").asDouble()).isLessThan(1e-10);
        assertThat(Path.of(out, "experiment.conf")).content().contains("slices = 2");
    }

    /** With a trigger of 0 it sends in every round, as EF21 does. With a huge one only the first gradients travel. */
    @Test
    @Tag("long")
    @Tag("slow")
    void aLazyWorkerSendsNothing() throws IOException, InterruptedException {
        JsonNode lazy = lazy("simulate");
        JsonNode eager = lazy("simulate", "--set", "method.trigger=0");
        JsonNode ef21 =
                lazy("simulate", "--set", "method={ type = ef21, step = 0.5, up { type = top-k, ratio = 0.25 } }");
        JsonNode silent = lazy("simulate", "--set", "method.trigger=1e30", "--set", "stop.rounds=20");

        assertThat(eager.get("digest")).isEqualTo(ef21.get("digest"));
        assertThat(lazy.get("gap").asDouble()).isLessThan(1e-6);
        assertThat(lazy.get("up_bits").asLong()).isLessThan(eager.get("up_bits").asLong() * 2 / 3);
        assertThat(silent.get("theory_bits").asDouble())
                .as("5 first gradients, and 20 models for each, of 20 float32")
                .isEqualTo(5 * 21 * 20 * 32);
        assertThat(lazy("run").get("digest")).isEqualTo(lazy.get("digest"));
        JsonNode swarm = new ObjectMapper()
                .readTree(java(
                        "laconic.command.Main",
                        "simulate",
                        PROJECT.resolve("lazy.conf").toString(),
                        "--json",
                        "--swarm",
                        "--seeds",
                        "1..20"));
        assertThat(swarm.get("violations").asInt()).isZero();
    }

    private static JsonNode lazy(String command, String... options) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(
                "laconic.command.Main", command, PROJECT.resolve("lazy.conf").toString(), "--json"));
        words.addAll(List.of("--out", Files.createTempDirectory(classes, "lazy").toString()));
        words.addAll(List.of(options));
        return new ObjectMapper().readTree(java(words.toArray(String[]::new)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"own-parts", "djl"})
    void dependsOnThisVersion(String project) throws Exception {
        assertThat(text(PROJECT.resolveSibling(project).resolve("pom.xml"), "dependency", "version"))
                .isEqualTo(version(Path.of("pom.xml")));
    }

    private static String version(Path pom) throws Exception {
        return DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(pom.toFile())
                .getDocumentElement()
                .getElementsByTagName("version")
                .item(0)
                .getTextContent();
    }

    private static String text(Path pom, String parent, String child) throws Exception {
        Document document =
                DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile());
        Element element = (Element) document.getElementsByTagName(parent).item(0);
        return element.getElementsByTagName(child).item(0).getTextContent();
    }

    private static String java(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                ChildProcess.java(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes + File.pathSeparator + System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        Path errors = classes.resolve("errors.txt");
        ChildProcess child = ChildProcess.run(new ProcessBuilder(command).redirectError(errors.toFile()));
        assertThat(child.code()).as(child.stdout() + Files.readString(errors)).isZero();
        return child.stdout();
    }
}
