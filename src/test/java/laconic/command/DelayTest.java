package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests delayed merging ({@code local.delay}) and keeping the compression residual in the model, on built-in problems. */
class DelayTest {

    private static final String PROBLEM = """
            workers = 3, stop.rounds = 12, local { steps = 4, step = 0.02, delay = 2 }
            problem { type = quadratic, dimension = 12, strong-convexity = 0.1 }
            """;

    private static final String IN_MODEL =
            "{ type = double-squeeze, residual-in-model = true, up { type = top-k, ratio = 0.3 }, down { type = top-k, ratio = 0.3 } }";

    @TempDir
    private Path directory;

    private Path file(String method) throws IOException {
        return Files.writeString(directory.resolve("delay.conf"), PROBLEM + "method " + method);
    }

    private String digest(Object... words) {
        Cli ran = Cli.run(words);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().replaceFirst("(?s).*digest (\\w{16}).*", "$1");
    }

    static List<String> methods() {
        return List.of(
                IN_MODEL,
                "{ type = scaffold }",
                "{ type = choco-sgd, gossip { type = top-k, ratio = 0.5 }, consensus-step = 0.2 }");
    }

    @ParameterizedTest
    @MethodSource("methods")
    void hasTheSameBitsOnActorsAndAfterResume(String method) throws IOException {
        Path file = file(method);
        Path run = directory.resolve("run");
        String simulated = digest("simulate", file, "--out", directory.resolve("simulated"));

        digest("run", file, "--out", run, "--set", "stop.rounds=5");

        assertThat(digest("resume", run, "--set", "stop.rounds=12")).isEqualTo(simulated);
        assertThat(digest("simulate", file, "--out", directory.resolve("waits"), "--set", "local.delay=0"))
                .isNotEqualTo(simulated);
    }

    @ParameterizedTest
    @MethodSource("methods")
    void survivesFaults(String method) throws IOException {
        Cli ran = Cli.run("simulate", file(method), "--seeds", "1..30", "--swarm");

        assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "local.delay=5 | is more than local.steps = 4",
                "local.delay=auto | is for a script's training loop",
                "local.steps=auto | is for a script's training loop",
                "local=null | needs local steps"
            })
    void mistakesAreReported(String override, String sentence) throws IOException {
        Cli ran = Cli.run("simulate", file(IN_MODEL), "--out", directory.resolve("run"), "--set", override);

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains(sentence);
    }
}
