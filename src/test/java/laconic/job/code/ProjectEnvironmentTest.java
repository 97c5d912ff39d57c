package laconic.job.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import laconic.experiment.BadInputException;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests with a stand-in for uv. {@code test_environment.py} has the real installers. */
class ProjectEnvironmentTest {

    private static final String UV = """
            #!/bin/sh
            if [ "$1" = venv ]; then
                for folder; do :; done
                numpy=$folder/lib/python/site-packages/numpy-1.dist-info
                mkdir -p "$folder/bin" "$numpy" && touch "$folder/bin/python"
                (echo 'Name: numpy'; echo 'Version: 1') > "$numpy/METADATA"
                exit
            fi
            """;

    @TempDir
    private Path folder;

    private Path project;
    private final List<String> notices = new CopyOnWriteArrayList<>();

    @BeforeEach
    void writeProject() throws Exception {
        PythonScripts.assumePython("venv");
        project = Files.createDirectory(folder.resolve("project"));
        Files.writeString(project.resolve("requirements.txt"), "tiny\n");
    }

    @Test
    void theInstallerPrintsToTheUserAndGetsNoSecret() throws Exception {
        Path python = prepare("echo \"got [$LACONIC_TOKEN$LACONIC_SECRET]\"", notices::add, Duration.ofMinutes(1));
        assertThat(python).startsWith(folder.resolve("environments")).endsWith(Path.of("bin/python"));
        assertThat(notices).contains("got []");
    }

    @Test
    void aFailureHasTheInstallersLastError() {
        String installer = "echo 'error: no tiny'; echo 'hint: none'; exit 1";
        assertThatThrownBy(() -> prepare(installer, notices::add, Duration.ofMinutes(1)))
                .isInstanceOf(BadInputException.class)
                .hasMessageEndingWith("requirements.txt cannot be installed: error: no tiny");
    }

    @Test
    void aProjectWithoutRequirementsIsRefused() {
        assertThatThrownBy(
                        () -> ProjectEnvironment.prepare(folder, folder, PythonScripts.PYTHON, List.of(), notices::add))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("has no requirements.txt, pyproject.toml or setup.py");
    }

    @Test
    void anExtraThatTheProjectLacksIsRefused() throws Exception {
        Files.writeString(project.resolve("pyproject.toml"), "[project]\noptional-dependencies = { cpu = [] }");
        assertThatThrownBy(() ->
                        ProjectEnvironment.prepare(project, folder, PythonScripts.PYTHON, List.of("gpu"), notices::add))
                .isInstanceOf(BadInputException.class)
                .hasMessageEndingWith("has no extra gpu; it has cpu");
    }

    @Test
    void aMissingPythonIsRefused() {
        assertThatThrownBy(() ->
                        ProjectEnvironment.prepare(project, folder, List.of("no-python"), List.of(), notices::add))
                .isInstanceOf(BadInputException.class)
                .hasMessageStartingWith("no-python cannot be started");
    }

    @Test
    void anInstallationHasALimit() {
        assertThatThrownBy(() -> prepare("exec sleep 600", notices::add, Duration.ZERO))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("the installer has not ended in");
    }

    @Test
    void anInterruptionEndsTheInstallerAndTheNextCallInstallsAgain() throws Exception {
        Thread caller = Thread.currentThread();
        List<ProcessHandle> installers = new CopyOnWriteArrayList<>();
        Consumer<String> interrupter = line -> {
            if (line.matches("[0-9]+")) {
                ProcessHandle.of(Long.parseLong(line)).ifPresent(installers::add);
                caller.interrupt();
            }
        };
        assertThatThrownBy(() -> prepare("echo $$; exec sleep 600", interrupter, Duration.ofMinutes(1)))
                .isInstanceOf(InterruptedException.class);
        assertThat(installers).hasSize(1);
        assertThat(installers.get(0).onExit()).succeedsWithin(30, TimeUnit.SECONDS);
        prepare("echo again", notices::add, Duration.ofMinutes(1));
        assertThat(notices).contains("again");
    }

    private Path prepare(String installer, Consumer<String> lines, Duration limit)
            throws IOException, InterruptedException {
        Path uv = Files.writeString(folder.resolve("uv"), UV + installer);
        assertThat(uv.toFile().setExecutable(true)).isTrue();
        Map<String, String> variables =
                Map.of("PATH", folder + ":" + System.getenv("PATH"), "LACONIC_TOKEN", "t", "LACONIC_SECRET", "s");
        return ProjectEnvironment.prepare(
                project, folder.resolve("environments"), PythonScripts.PYTHON, List.of(), lines, variables, limit);
    }
}
