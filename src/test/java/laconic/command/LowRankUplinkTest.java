package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests whole runs whose uplinks have the compressor {@code low-rank-signs}. */
class LowRankUplinkTest {

    private static final String EXPERIMENT = """
            workers = 4, stop.rounds = 30, local { steps = 1, step = 0.02, delay = 1 }, fragments = 3
            problem { type = mlp, hidden = [60], batch = 2, data { type = synthetic, rows = 200, features = 60, classes = 3 } }
            method { type = double-squeeze, residual-in-model = true, aggregation = split, up.type = low-rank-signs, down.type = block-signs }
            """;

    @TempDir
    private Path directory;

    private Path file(String keys) throws IOException {
        return Files.writeString(directory.resolve("low.conf"), EXPERIMENT + keys);
    }

    private static String digest(Object... words) {
        Cli ran = Cli.run(words);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().replaceFirst("(?s).*digest (\\w{16}).*", "$1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"fragments = null", "slices = 2, slice-parts = 2", "range = 1000, fragments = changing"})
    void differsFromSignsAndHasTheSameBitsOnActorsAndAfterResume(String keys) throws IOException {
        Path file = file(keys);
        Path run = directory.resolve("run");

        digest("run", file, "--out", run, "--set", "stop.rounds=11");

        assertThat(digest("resume", run, "--set", "stop.rounds=30"))
                .isEqualTo(digest("simulate", file, "--out", directory.resolve("simulated")))
                .isNotEqualTo(digest(
                        "simulate", file, "--out", directory.resolve("signs"), "--set", "method.up.type=block-signs"));
    }

    @Test
    void survivesFaults() throws IOException {
        Cli ran = Cli.run("simulate", file("slices = 2, fragments = changing"), "--seeds", "1..5", "--swarm");

        assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
    }

    @Test
    void isRefusedWithinAnotherCompressor() throws IOException {
        Cli ran = Cli.run("simulate", file("method.up { type = top-k, ratio = 0.5, then.type = low-rank-signs }"));

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains("needs the model's matrices");
    }
}
