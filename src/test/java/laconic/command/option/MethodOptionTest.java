package laconic.command.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.command.Cli;
import laconic.experiment.Experiment;
import laconic.experiment.Preset;
import laconic.job.training.ExperimentOptions;
import laconic.process.ExitCodes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests the experiments that {@code --method} stands for. */
class MethodOptionTest {

    private static final String BUILT_IN = """
            workers = 4
            problem { type = logistic, data { type = synthetic, rows = 200, features = 400 }, l2 = 0.1 }
            stop.rounds = 150
            """;

    @TempDir
    Path directory;

    private String script;
    private Path file;

    @BeforeEach
    void writeFiles() throws IOException {
        script = Files.createFile(directory.resolve("train.py")).toString();
        file = Files.writeString(directory.resolve("built-in.conf"), BUILT_IN);
    }

    private Experiment read(String name, String... overrides) {
        return CommandLine.populateCommand(new MethodOption(), "--method", name)
                .applyTo(ExperimentOptions.of(script, List.of(overrides)))
                .readForCluster();
    }

    private Cli simulate(Path experiment, String out, String... options) {
        List<Object> words = new ArrayList<>(List.of("simulate", experiment, "--out", directory.resolve(out)));
        words.addAll(List.of(options));
        return Cli.run(words.toArray());
    }

    private JsonNode summary(String out) throws IOException {
        return new ObjectMapper()
                .readTree(directory.resolve(out + "/summary.json").toFile());
    }

    @ParameterizedTest
    @CsvSource({
        "mcm, true, true",
        "rand-mcm, true, true",
        "ef, true, false",
        "marina-p, false, true",
        "m3, true, true",
        "2direction, true, true"
    })
    void aPresetCompressesTheDirectionsThatItsPaperDoes(String name, boolean up, boolean down) throws IOException {
        Cli ran = simulate(file, name, "--method", name, "--set", "method.step=0.1");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.out() + ran.err())
                .contains(Preset.named(name).orElseThrow().source() + "), as published");
        double dense = 150.0 * 4 * 400 * Float.SIZE;
        assertThat(summary(name).get("up_bits").asDouble() < 0.9 * dense).isEqualTo(up);
        assertThat(summary(name).get("down_bits").asDouble() < 0.9 * dense).isEqualTo(down);
        assertThat(summary(name).get("loss").asDouble()).isLessThan(Math.log(2) - 0.05);
    }

    @Test
    void thePrintedKeysGiveTheSameRunAsTheOption() throws IOException {
        Preset preset = Preset.named("m3").orElseThrow();
        Path copied = Files.writeString(directory.resolve("copied.conf"), BUILT_IN + preset.keys());

        simulate(file, "option", "--method", "m3", "--set", "method.step=0.1");
        simulate(copied, "copied", "--set", "method.step=0.1");

        assertThat(Cli.run("list", "presets").out()).containsIgnoringWhitespaces(preset.keys());
        assertThat(summary("copied").get("loss")).isEqualTo(summary("option").get("loss"));
    }

    @Test
    void aKeyRefinesACompressorAndATypeReplacesIt() {
        String text = read("MCM", "method.up.levels=4", "method.down={type=rand-k,ratio=0.5}")
                .text();

        assertThat(text)
                .containsIgnoringWhitespaces(
                        "up { type = qsgd levels = 4 norm", "down { type = rand-k ratio = 0.5 unbiased = true }");
    }

    @Test
    void autoIsTheAutomaticSettingsAndAPresetIsNot() {
        assertThat(read("auto", "stop.rounds=9").isAutomatic()).isTrue();
        assertThat(read("mcm").isAutomatic()).isFalse();
        assertThat(read("mcm", "local.steps=auto").isAutomatic()).isFalse();
        assertThat(read("mcm", "local.steps=auto").choosesSteps()).isTrue();
    }

    @Test
    void anotherMethodContradictsThePreset() {
        assertThatThrownBy(() -> read("mcm", "method.type=artemis"))
                .hasMessageContaining("contradicts the preset mcm; leave one of them out");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --method nix                     | --method nix is not allowed; it must be one of mcm, rand-mcm, ef,
            --method auto                    | --method auto needs a Python script with a training loop
            --method diloco                  | --method diloco takes local steps, which need a training loop
            --method m3 --participation 0.5  | --participation contradicts --method m3, whose paper has all workers
            --method mcm --gossip ring       | --gossip contradicts --method mcm, which has a server
            """)
    void badInputGetsOneSentence(String options, String sentence) {
        List<Object> words = new ArrayList<>(List.of("run", file, "--out", directory.resolve("run")));
        words.addAll(List.of(options.split(" ")));

        Cli ran = Cli.run(words.toArray());

        assertThat(ran.code()).isEqualTo(ExitCodes.BAD_INPUT);
        assertThat(ran.err()).contains(sentence).hasLineCount(1);
    }
}
