package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the scripts in docs/examples/loop behave as docs/guide/recipes.md describes, and that the page quotes them correctly. */
class LoopExamplesTest {

    private static final Path SCRIPTS = Path.of("docs", "examples", "loop");
    private static final Pattern CODE = Pattern.compile("(?s)```python\n(.*?)```");

    @TempDir
    private Path directory;

    /** Code that leaves something out, with an ellipsis, is nobody's script. */
    @Test
    void thePageShowsTheirLines() throws IOException {
        StringBuilder scripts = new StringBuilder(Files.readString(SCRIPTS.resolve("lora.py")));
        for (String recipe : List.of("language_model.py", "accelerated.py", "gan.py")) {
            scripts.append(Files.readString(SCRIPTS.resolveSibling("recipes").resolve(recipe)));
        }
        Matcher code = CODE.matcher(Files.readString(Path.of("docs", "guide", "recipes.md")));
        List<String> shown = code.results()
                .map(each -> each.group(1))
                .filter(each -> !each.contains("..."))
                .toList();

        assertThat(shown)
                .hasSizeGreaterThan(2)
                .allSatisfy(each -> assertThat(scripts).contains(each.lines().toList()));
    }

    @Tag("long")
    @Tag("slow")
    @Test
    void trainsTheGpt() throws Exception {
        PythonScripts.assumePython("torch");
        Files.delete(directory);

        Cli ran = Cli.run("run", SCRIPTS.resolve("train.conf"), "--out", directory);

        assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
        List<Double> losses = losses(directory);
        assertThat(losses.get(losses.size() - 1)).isLessThan(0.7 * losses.get(0));
        assertThat(Files.readString(directory.resolve("rounds.csv"))).contains("perplexity", "lr", "letters_per_s");
    }

    /** One site alone could not exceed 0.25. */
    @Tag("long")
    @Tag("slow")
    @Test
    void fourSitesLearnAllClasses() throws Exception {
        PythonScripts.assumePython("torch");

        Cli ran = Cli.run("run", "--out", directory.resolve("run"), SCRIPTS.resolveSibling("sites/train.py"));

        assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
        assertThat(ran.out() + ran.err())
                .containsPattern("all eight classes 0\\.[789]")
                .containsPattern("west +1600 +300 ");
    }

    @Tag("long")
    @Test
    void trainsTheAdapterAndSavesIt() throws Exception {
        PythonScripts.assumePython("torch", "transformers", "peft");
        Path scripts = Files.createDirectory(directory.resolve("scripts"));
        for (String name : List.of("lora.py", "lora.conf")) {
            Files.copy(SCRIPTS.resolve(name), scripts.resolve(name));
        }
        Path text = Path.of("LICENSE").toAbsolutePath();

        Cli ran = Cli.run(
                "run",
                scripts.resolve("lora.conf"),
                "--set",
                "problem.arguments=[\"" + text + "\"]",
                "--out",
                directory.resolve("run"));

        assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
        assertThat(losses(directory.resolve("run")))
                .satisfies(all -> assertThat(all.get(all.size() - 1)).isLessThan(all.get(0)));
        String loads = "from transformers import GPT2Config, GPT2LMHeadModel; from peft import PeftModel;"
                + " base = GPT2LMHeadModel(GPT2Config(vocab_size=384, n_positions=128, n_embd=64, n_layer=2, n_head=2,"
                + " bos_token_id=None, eos_token_id=1));"
                + " model = PeftModel.from_pretrained(base, 'adapter');"
                + " assert all(p.any() for name, p in model.named_parameters() if 'lora_B' in name)";
        List<String> command = new ArrayList<>(PythonScripts.PYTHON);
        command.addAll(List.of("-c", "import torch; " + loads));
        Process python = new ProcessBuilder(command)
                .directory(scripts.toFile())
                .inheritIO()
                .start();
        assertThat(python.waitFor()).isZero();
    }

    private static List<Double> losses(Path run) throws IOException {
        return Files.readAllLines(run.resolve("rounds.csv")).stream()
                .skip(1)
                .map(row -> Double.parseDouble(row.split(",")[2]))
                .toList();
    }
}
