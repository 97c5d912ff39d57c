package laconic.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.ChildProcess;
import laconic.Laconic;
import laconic.Sources;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that programs and files written for a release still compile and give its output (for be0df7d, the texts beside them). */
class ProgramsTest {

    private static final Path PROGRAMS = Path.of("src", "test", "resources", "released", "programs");
    private static final Path OF_467F363 = PROGRAMS.resolveSibling("467f363").resolve("programs");

    private static final String MAIN = "laconic.command.Main";

    @TempDir
    private static Path classes;

    @BeforeAll
    static void compile() throws IOException {
        Sources.compile(PROGRAMS, classes);
    }

    @Test
    void aUsersProgramSaysTheSame() throws IOException, InterruptedException {
        String out = classes.resolve("run").toString();
        assertThat(outputOf("OldUser", PROGRAMS.resolve("e.conf").toString(), out))
                .startsWith(expected("OldUser"));
    }

    /** A server's worker is never ahead of its last exchange, so any bound is met. */
    @Test
    void aBoundOnStalenessHasNoEffectWithAServer() {
        Experiment bounded = Experiment.read(PROGRAMS.resolve("stale.conf"), List.of());
        Experiment free = Experiment.read(PROGRAMS.resolve("stale.conf"), List.of("mode.staleness-max=null"));

        assertThat(Trial.of(bounded).notes())
                .filteredOn(note -> note.startsWith("mode.staleness-max has no effect"))
                .hasSize(1);
        assertThat(Trial.of(free).notes()).noneMatch(note -> note.contains("staleness-max"));
        assertThat(bounded.text()).doesNotContain("staleness-max =");
        assertThat(Laconic.simulate(bounded).digest())
                .isEqualTo(Laconic.simulate(free).digest());
    }

    @Test
    void aMethodInAnExtensionGivesItsDigest(@TempDir Path directory) throws IOException, InterruptedException {
        Path extension = directory.resolve("extension");
        Path services = Files.createDirectories(extension.resolve("META-INF/services"));
        Files.writeString(services.resolve("laconic.experiment.Extension"), "mine.Clag\n");
        Sources.compile(OF_467F363, extension);
        Path run = directory.resolve("run");

        outputOf(extension, MAIN, "simulate", OF_467F363.resolve("clag.conf").toString(), "--out", run.toString());

        assertThat(summary(run).get("digest").asText()).isEqualTo("02f10ebe8f41c710");
    }

    @Tag("long")
    @Test
    void aLoopWithoutEpochsRepeatsUntilStop(@TempDir Path directory) throws IOException, InterruptedException {
        PythonScripts.assumePython("torch");
        Path script = Files.copy(OF_467F363.resolve("repeats.py"), directory.resolve("repeats.py"));
        Path run = directory.resolve("run");

        outputOf(
                MAIN,
                "run",
                "--set",
                "workers=2",
                "--set",
                "stop.rounds=30",
                "--out",
                run.toString(),
                script.toString());

        assertThat(summary(run).get("round").asLong()).isEqualTo(30);
    }

    private static JsonNode summary(Path run) throws IOException {
        return new ObjectMapper().readTree(run.resolve("summary.json").toFile());
    }

    private static String expected(String program) throws IOException {
        return Files.readString(PROGRAMS.resolve(program + ".txt"));
    }

    private static String outputOf(String program, String... arguments) throws IOException, InterruptedException {
        return outputOf(classes, program, arguments);
    }

    private static String outputOf(Path classes, String program, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                ChildProcess.java(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes + File.pathSeparator + System.getProperty("java.class.path"),
                program));
        command.addAll(List.of(arguments));
        Path errors = classes.resolve(program + ".errors");
        ChildProcess child = ChildProcess.run(new ProcessBuilder(command).redirectError(errors.toFile()));
        assertThat(child.code()).as(Files.readString(errors)).isZero();
        return child.stdout();
    }
}
