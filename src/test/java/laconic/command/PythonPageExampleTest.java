package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import laconic.ChildProcess;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the example in docs/research/python.md runs unchanged. */
class PythonPageExampleTest {

    @TempDir
    private Path directory;

    @Tag("long")
    @Test
    @Tag("slow")
    void theExampleRuns() throws IOException, InterruptedException {
        PythonScripts.assumePython("numpy");
        List<String> blocks = Pattern.compile("```python\\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("docs", "research", "python.md")))
                .results()
                .map(found -> found.group(1))
                .toList();
        Path script = directory.resolve("example.py");
        Files.writeString(script, blocks.get(0));

        List<String> command = new ArrayList<>(PythonScripts.PYTHON);
        command.add(script.toString());
        ProcessBuilder python = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        python.environment()
                .put(
                        "PYTHONPATH",
                        Path.of("src", "main", "python").toAbsolutePath().toString());
        python.environment().put("PYTHONDONTWRITEBYTECODE", "1");
        python.environment().put("LACONIC", ChildProcess.laconicInShell());
        ChildProcess ran = ChildProcess.run(python);

        assertThat(ran.code()).as(ran.stdout()).isZero();
        assertThat(ran.stdout().lines())
                .hasSize(4)
                .anyMatch(line -> line.matches("mcm +\\d+ rounds +\\d\\.\\d\\d Mbit"))
                .anyMatch(line -> line.startsWith("right: 0.9") || line.startsWith("right: 0.8"));
    }
}
