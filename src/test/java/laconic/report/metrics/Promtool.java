package laconic.report.metrics;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import laconic.ChildProcess;

/** Runs Prometheus' checker, from the system property {@code promtool} or the PATH. Tests skip where there is none. */
final class Promtool {

    private Promtool() {}

    /** Runs the checker on the input and returns both output streams. */
    static ChildProcess check(String input, String... arguments) throws IOException, InterruptedException {
        Optional<Path> promtool = Stream.concat(
                        Stream.ofNullable(System.getProperty("promtool")).map(Path::of),
                        Arrays.stream(System.getenv().getOrDefault("PATH", "").split(":"))
                                .map(directory -> Path.of(directory, "promtool")))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(promtool.isPresent(), "promtool is neither on the PATH nor named by -Dpromtool=FILE");
        List<String> command = Stream.concat(Stream.of(promtool.get().toString()), Arrays.stream(arguments))
                .toList();
        Path file = Files.createTempFile("promtool", ".in");
        try {
            Files.writeString(file, input);
            return ChildProcess.run(
                    new ProcessBuilder(command).redirectInput(file.toFile()).redirectErrorStream(true));
        } finally {
            Files.delete(file);
        }
    }
}
