package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import laconic.ChildProcess;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that docs/examples/gpt2.py trains a 12-million-parameter GPT-2 on two workers, and that {@code from_pretrained} loads it. */
@Tag("long")
@Tag("slow")
class Gpt2ExampleTest {

    private static final Path EXAMPLES = Path.of("docs", "examples").toAbsolutePath();

    /** Short, because PyTorch is slow with bfloat16 on a processor without instructions for it. */
    private static final int LENGTH = 8;

    private static final String BUILD = """
            import torch
            from transformers import AutoTokenizer, GPT2Config, GPT2LMHeadModel

            torch.manual_seed(1)
            model = GPT2LMHeadModel(GPT2Config(n_positions=32, n_embd=224, n_layer=2, n_head=4))
            assert 11e6 < model.num_parameters() < 15e6, model.num_parameters()
            model.save_pretrained("small")
            AutoTokenizer.from_pretrained("openai-community/gpt2").save_pretrained("small")
            """;

    /** Loads a run directory as docs/research/compression.md says, and prints the perplexity on the whole held-out text. */
    private static final String LOAD = """
            import sys
            import torch
            from transformers import AutoConfig, AutoModelForCausalLM, AutoTokenizer

            run, dtype, length = sys.argv[1], getattr(torch, sys.argv[2]), int(sys.argv[3])
            AutoConfig.from_pretrained("small", dtype=None).save_pretrained(run)  # without a dtype, as that of GPT-2
            model, problems = AutoModelForCausalLM.from_pretrained(run, output_loading_info=True)
            assert not any(problems.values()), problems
            assert model.dtype == dtype, model.dtype
            assert model.lm_head.weight is model.transformer.wte.weight

            tokens = AutoTokenizer.from_pretrained("small")(open("held-out.txt").read(), return_tensors="pt").input_ids[0]
            rows = tokens[: len(tokens) // length * length].view(-1, length)
            with torch.no_grad():
                print(model(rows, labels=rows).loss.exp().item())
            """;

    @TempDir
    private static Path directory;

    @BeforeAll
    static void buildModelAndTexts() throws IOException, InterruptedException {
        PythonScripts.assumePython("torch", "transformers");
        output(PythonScripts.PYTHON, List.of("-c", BUILD));
        Random random = new Random(1);
        Files.writeString(directory.resolve("train.txt"), sentences(random, 500));
        Files.writeString(directory.resolve("held-out.txt"), sentences(random, 10));
    }

    @Test
    void averaging() throws Exception {
        perplexityFallsAndTheResultLoads("gpt2-average.conf", "float32", 0.1);
    }

    /** In two rounds Top-k moves at most 4 % of the parameters, so it gains less. */
    @Test
    void topKInBfloat16() throws Exception {
        perplexityFallsAndTheResultLoads("gpt2-top-k.conf", "bfloat16", 0.9);
    }

    private void perplexityFallsAndTheResultLoads(String experiment, String dtype, double factor) throws Exception {
        Path run = directory.resolve(dtype);
        List<Object> words = new ArrayList<>(List.of("run", EXAMPLES.resolve(experiment), "--out", run));
        words.addAll(List.of("--set", "local.steps=2", "--"));
        words.addAll(List.of(directory.resolve("train.txt"), directory.resolve("held-out.txt")));
        words.addAll(List.of("--model", directory.resolve("small"), "--lr", "2e-3"));
        words.addAll(List.of("--steps", 4, "--batch", 1, "--length", LENGTH));
        if (dtype.equals("bfloat16")) {
            words.add("--bfloat16");
        }

        // A JVM of its own has the default heap, as for a user.
        output(List.of(ChildProcess.java(), "-cp", System.getProperty("java.class.path"), Main.class.getName()), words);

        List<Double> perplexities = perplexities(run);
        double last = perplexities.get(perplexities.size() - 1);
        assertThat(last).as(perplexities.toString()).isLessThan(factor * perplexities.get(0));
        double loaded = Double.parseDouble(output(PythonScripts.PYTHON, List.of("-c", LOAD, run, dtype, LENGTH)));
        assertThat(loaded).isCloseTo(last, withinPercentage(1));
    }

    private static String sentences(Random random, int count) {
        List<String> nouns = List.of("worker", "server", "model", "message");
        List<String> verbs = List.of("finds", "follows", "changes");
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < count; i++) {
            text.append(" the %s %s the %s.".formatted(pick(random, nouns), pick(random, verbs), pick(random, nouns)));
        }
        return text.toString();
    }

    private static String pick(Random random, List<String> words) {
        return words.get(random.nextInt(words.size()));
    }

    private static List<Double> perplexities(Path run) throws IOException {
        List<String> rows = Files.readAllLines(run.resolve("rounds.csv"));
        int column = List.of(rows.get(0).split(",")).indexOf("perplexity");
        return rows.stream()
                .skip(1)
                .map(row -> Double.parseDouble(row.split(",")[column]))
                .toList();
    }

    /** Runs a program in the temporary directory. It must succeed. */
    private static String output(List<String> program, List<?> arguments) throws IOException, InterruptedException {
        List<String> command = Stream.concat(
                        program.stream(), arguments.stream().map(Object::toString))
                .toList();
        Path errors = Files.createTempFile(directory, "errors", ".txt");
        ChildProcess child = ChildProcess.run(
                new ProcessBuilder(command).directory(directory.toFile()).redirectError(errors.toFile()));
        assertThat(child.code()).as(child.stdout() + Files.readString(errors)).isZero();
        return child.stdout();
    }
}
