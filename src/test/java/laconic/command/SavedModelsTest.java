package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import laconic.actor.member.Members;
import laconic.job.setup.ClusterProgram;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the model files that the key {@code keep} selects: each equals the final model of a run that stops at its round. */
class SavedModelsTest {

    private static final String TEXT = """
            workers = 4
            problem { type = softmax, data { type = synthetic, rows = 200, features = 8, classes = 3 }, test = 40, batch = 5 }
            method { type = sgd, step = 0.05 }
            evaluate { every = 5 }
            keep { every = 20, best = accuracy }
            stop { rounds = 50 }
            """;

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void write() throws IOException {
        file = Files.writeString(directory.resolve("mine.conf"), TEXT);
    }

    private Path train(String name, Object... more) {
        Path run = directory.resolve(name);
        List<Object> arguments = new ArrayList<>(List.of("run", file, "--out", run, "--quiet"));
        arguments.addAll(List.of(more));
        Cli ended = Cli.run(arguments.toArray());
        assertThat(ended.code()).as(ended.err()).isZero();
        return run;
    }

    private static JsonNode best(Path run) throws IOException {
        return new ObjectMapper().readTree(run.resolve("summary.json").toFile()).get("best_model");
    }

    private static List<String> models(Path run) throws IOException {
        try (Stream<Path> files = Files.list(run)) {
            return files.map(each -> each.getFileName().toString())
                    .filter(name -> name.startsWith("model"))
                    .sorted()
                    .toList();
        }
    }

    private void check(Path run) throws IOException {
        assertThat(models(run))
                .containsExactly("model-20.npz", "model-40.npz", "model-best.npz", "model.npz", "model.safetensors");
        long round = best(run).get("round").asLong();
        assertThat(round).isPositive();
        Path until20 = train("until-20", "--set", "stop.rounds=20", "--set", "keep=null");
        Path untilBest = train("until-best", "--set", "stop.rounds=" + round, "--set", "keep=null");
        assertThat(models(until20)).containsExactly("model.npz", "model.safetensors");
        assertThat(run.resolve("model-20.npz")).hasSameBinaryContentAs(until20.resolve("model.npz"));
        assertThat(run.resolve("model-best.npz")).hasSameBinaryContentAs(untilBest.resolve("model.npz"));
        assertThat(best(run).get("value"))
                .isEqualTo(new ObjectMapper()
                        .readTree(untilBest.resolve("summary.json").toFile())
                        .get("accuracy"));
    }

    @Test
    void areThoseThatAreAskedFor() throws IOException {
        check(train("run"));
    }

    @Test
    void comeFromACluster() throws Exception {
        Members members = new Members(new ClusterProgram(false, false, null));
        try {
            members.server();
            members.worker(new ClusterProgram(true, false, null));
            Path run = directory.resolve("run");

            Cli submitted = Cli.run("submit", file, "--cluster", members.seed(), "--members", 1, "--out", run);

            assertThat(submitted.code()).as(submitted.err()).isZero();
            check(run);
        } finally {
            members.stop();
        }
    }

    /** A script writes its own files. */
    @Test
    void areAScriptsOwn() throws Exception {
        PythonScripts.assumePython("numpy");
        Files.writeString(directory.resolve("train.py"), """
                import numpy as np
                import laconic

                def gradient(x, inputs, targets):
                    errors = inputs @ x - targets
                    return errors @ errors / 2 / len(errors), inputs.T @ errors / len(errors)

                laconic.serve(gradient=gradient, start=np.ones(3), train=(np.eye(12, 3), np.zeros(12)))
                """);
        Files.writeString(file, """
                workers = 2
                problem { type = process, script = train.py }
                method { type = gd, step = 0.5 }
                evaluate { every = 2 }
                keep { every = 4, best = loss }
                stop { rounds = 6 }
                """);

        Path run = train("run");

        assertThat(models(run)).containsExactly("model-4.safetensors", "model-best.safetensors", "model.safetensors");
        assertThat(best(run).get("round").asLong()).isEqualTo(6);
        assertThat(run.resolve("model-best.safetensors")).hasSameBinaryContentAs(run.resolve("model.safetensors"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "keep.every=7 | keep.every = 7 is no multiple of evaluate.every = 5",
                "keep.best=f1 | keep.best = f1 is not allowed",
                "keep.best=highest f1 | keep.best = f1: evaluations of this experiment have loss, grad_norm_sq, gap, accuracy"
            })
    void areRefusedWhereThereWillBeNone(String change, String sentence) {
        Cli refused = Cli.run("run", file, "--out", directory.resolve("run"), "--set", change);

        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains(sentence);
    }
}
