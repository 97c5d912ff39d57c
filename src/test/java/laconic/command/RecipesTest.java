package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import laconic.report.directory.Run;
import laconic.report.directory.RunDirectory;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the scripts of docs/guide/recipes.md, and both trainer integrations under faults. {@link LoopExamplesTest} has LoRA and the loop without
 * a loader.
 */
@Tag("long")
class RecipesTest {

    private static final Path RECIPES = Path.of("docs/examples/recipes");
    private static final Path TRAINERS = Path.of("src/test/resources/trainers");

    @TempDir
    private Path directory;

    /** Two workers run a copy of a folder's script. */
    private Cli train(Path folder, String script, String options, Object... arguments) throws Exception {
        for (String library : List.of("transformers", "lightning", "pytest")) {
            PythonScripts.assumePython("torch", library); // as the scripts do; the trainer imports Accelerate
        }
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, directory.resolve(file.getFileName()));
            }
        }
        List<Object> words = new ArrayList<>(List.of("run", "--out", directory.resolve("run"), "--set", "workers=2"));
        words.addAll(options.isEmpty() ? List.of() : List.of(options.split(" ")));
        words.addAll(List.of(directory.resolve(script), "--"));
        words.addAll(List.of(arguments));
        return Cli.run(words.toArray());
    }

    private String printed(String script, String options, Object... arguments) throws Exception {
        Cli run = train(RECIPES, script, options, arguments);
        assertThat(run.code()).as(run.toString()).isZero();
        assertThat(run.out()).contains("finished after");
        return run.out();
    }

    private void python(String... words) throws Exception {
        List<String> command = new ArrayList<>(PythonScripts.PYTHON);
        command.addAll(List.of(words));
        Path outputFile = directory.resolve("said.txt");
        Process python = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(outputFile.toFile())
                .start();
        assertThat(python.waitFor(5, TimeUnit.MINUTES)).isTrue();
        assertThat(python.exitValue()).as(Files.readString(outputFile)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"transformers", "lightning"})
    void aTrainerSurvivesAKill(String library) throws Exception {
        aTrainerSharesRowsFollowsItsScheduleAndEndsWithTheRunsModel(library, "kill", "--set local.steps=3");
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "transformers, stop, --set local.steps=auto",
        "transformers, group, --set local.steps=3 --processes-per-worker 2",
        "lightning, stop, --set local.steps=auto",
        "lightning, group, --set local.steps=3 --processes-per-worker 2"
    })
    void aTrainerSharesRowsFollowsItsScheduleAndEndsWithTheRunsModel(String library, String mode, String options)
            throws Exception {
        Cli run = train(TRAINERS, "with_" + library + ".py", options, mode);

        assertThat(run.code()).as(run.toString()).isZero();
        python("check.py", mode);
    }

    @Test
    void anEvaluationAfterTheTrainingReachesTheSummary() throws Exception {
        String script = Files.readString(TRAINERS.resolve("with_transformers.py"))
                        .replace("eval_strategy=\"epoch\"", "eval_strategy=\"no\"")
                + """
                trainer.evaluate(rows[8:16])
                print(trainer.evaluate()["eval_loss"], file=open(f"loss-{common.WORKER}", "w"))
                """;
        Files.writeString(directory.resolve("afterwards.py"), script);

        Cli run = train(TRAINERS, "afterwards.py", "--set local.steps=3", "plain");

        assertThat(run.code()).as(run.toString()).isZero();
        Run ended = RunDirectory.read(directory.resolve("run"));
        assertThat(ended.number("validation_loss"))
                .isEqualTo(Double.parseDouble(Files.readString(directory.resolve("loss-0"))));
        assertThat(ended.number("validation_step")).isEqualTo(12);
    }

    @Test
    void theTrainerOfHuggingFace() throws Exception {
        PythonScripts.assumePython("transformers");
        python("-c", """
                from transformers import ByT5Tokenizer, GPT2Config, GPT2LMHeadModel
                ByT5Tokenizer().save_pretrained("tiny")
                GPT2LMHeadModel(GPT2Config(vocab_size=384, n_positions=64, n_embd=16, n_layer=1, n_head=1)).save_pretrained("tiny")
                """);

        assertThat(printed(
                        "language_model.py", "", Path.of("LICENSE").toAbsolutePath(), "--model", "tiny", "--rows", 80))
                .contains("after 40 steps, learning rate 0.0")
                .containsPattern("step 40, epoch 2.00, loss \\S+, eval \\S+, \\d+ tokens/s");
        assertThat(directory.resolve("fine-tuned/model.safetensors")).exists();
        assertThat(directory.resolve("run/report.html"))
                .content()
                .contains("Tokens per second", "· finished")
                .doesNotContain("Final gap");
    }

    @Test
    void theTrainerOfLightning() throws Exception {
        PythonScripts.assumePython("torch");
        python("-c", """
                import gzip
                for part in "train", "t10k":  # An image of class k has a white row at 2 k.
                    labels = bytes(row % 10 for row in range(1280))
                    images = b"".join(bytes(56 * k) + b"\\xff" * 28 + bytes(756 - 56 * k) for k in labels)
                    open(f"{part}-labels-idx1-ubyte.gz", "wb").write(gzip.compress(bytes(8) + labels))
                    open(f"{part}-images-idx3-ubyte.gz", "wb").write(gzip.compress(bytes(16) + images))
                """);

        assertThat(printed("classifier.py", "", ".")).contains("accuracy 1.0000 after 60 steps");
    }

    @Test
    @Tag("slow")
    void accelerate() throws Exception {
        assertThat(printed("accelerated.py", "")).containsPattern("accuracy 0\\.9\\d+ after 384 steps");
    }

    @Test
    @Tag("slow")
    void twoOptimizers() throws Exception {
        assertThat(printed("gan.py", "")).containsPattern("mean (2\\.[6-9]|3\\.[0-3])\\d after 2400 steps");
    }

    @Test
    @Tag("slow")
    void aGroupOfProcessesWithTheAutomaticSettings() throws Exception {
        assertThat(printed("ddp.py", "--processes-per-worker 2 --set local.steps=auto"))
                .contains(" has 2 processes")
                .containsPattern("accuracy 0\\.9\\d+ after 384 steps");
    }

    @Test
    @Tag("slow")
    void aShardedGroupWithTheAutomaticSettings() throws Exception {
        assertThat(printed("fsdp.py", "--processes-per-worker 2 --set local.steps=auto"))
                .contains(" has 2 processes; 64 batches of 24")
                .containsPattern("accuracy 0\\.9\\d+ after 192 steps");
    }
}
