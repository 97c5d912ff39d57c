package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests rounds that carry one fragment of the model, on built-in problems. The compressor {@code fragment} is the reference. */
class FragmentsTest {

    private static final String EXPERIMENT = """
            workers = 3, stop.rounds = 22, local { steps = 2, step = 0.02, delay = 2 }, fragments = 4
            problem { type = quadratic, dimension = 90, strong-convexity = 0.1 }
            method { type = double-squeeze, residual-in-model = true, step = 1.5
                     up { type = block-signs }, down { type = block-signs } }
            """;

    @TempDir
    private Path directory;

    private int runs;

    private Cli run(String command, String... keys) throws IOException {
        Path file = Files.writeString(directory.resolve("fragments.conf"), EXPERIMENT);
        List<Object> words = new ArrayList<>(List.of(command, file, "--out", directory.resolve("run-" + ++runs)));
        for (String key : keys) {
            words.addAll(List.of("--set", key));
        }
        return Cli.run(words.toArray());
    }

    private static String digest(Cli ran) {
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().replaceFirst("(?s).*digest (\\w{16}).*", "$1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{ type = scaled-sign, blocks = 8 }", "{ type = block-signs }", "{ type = top-k, ratio = 0.2 }"})
    void equalsTheCompressorFragment(String inner) throws IOException {
        String reference = "{ type = fragment, blocks = 23, then " + inner + " }";

        assertThat(digest(run("simulate", "method.up=" + inner, "method.down=" + inner)))
                .isEqualTo(digest(
                        run("simulate", "fragments=null", "method.up=" + reference, "method.down=" + reference)));
    }

    @ParameterizedTest
    @CsvSource({"slices=null, range=null", "slices=3, range=7"})
    void hasTheSameBitsOnActorsAndAfterResume(String slices, String range) throws IOException {
        String simulated = digest(run("simulate", slices, range));

        digest(run("run", slices, range, "stop.rounds=7"));

        assertThat(digest(Cli.run("resume", directory.resolve("run-" + runs), "--set", "stop.rounds=22")))
                .isEqualTo(simulated);
    }

    @Test
    void aModelInFloat32NeedsFragments() throws IOException {
        assertThat(run("simulate", "precision.model=float32", "fragments=null").err())
                .contains("precision.model = float32 needs fragments");
    }

    /** The swarm draws the workers and the quorum, so it must not keep the file's minimum of workers. */
    @ParameterizedTest
    @ValueSource(strings = {"range = 7", "workers = 6, workers-min = 3"})
    void survivesFaultsWithSlices(String keys) throws IOException {
        Path file = Files.writeString(directory.resolve("sliced.conf"), EXPERIMENT + "slices = 2, " + keys);

        Cli ran = Cli.run("simulate", file, "--seeds", "1..20", "--swarm");

        assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "fragments=0 | a whole number from 1",
                "fragments=auto | is for the automatic settings",
                "precision.model=float16 | float32",
                "method={ type = sgd } | take double-squeeze",
                "method.up={ type = top-k, k = 3 } | which fragments do not have",
                "method.up={ type = scaled-sign, blocks = layers } | cannot compress a fragment"
            })
    void mistakesAreReported(String override, String sentence) throws IOException {
        Cli ran = run("simulate", override);

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains(sentence);
    }
}
