package laconic.script.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the Python package's tests with pytest. Those that need PyTorch are skipped without it, and take minutes with it. {@code .ci/run}
 * calls pytest itself, for two Pythons, and leaves out the tag {@code pytest}.
 */
@Tag("long")
@Tag("pytest")
class PythonTest {

    @Test
    void theTestsOfThePackagePass() throws IOException, InterruptedException {
        PythonScripts.assumePython("numpy", "pytest");
        List<String> command = new ArrayList<>(PythonScripts.PYTHON);
        command.addAll(List.of("-m", "pytest", "-q", "src/test/python"));
        ProcessBuilder pytest = new ProcessBuilder(command);
        pytest.environment().put("PYTHONDONTWRITEBYTECODE", "1");
        Process process = pytest.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
