package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.experiment.Experiment;
import laconic.experiment.LocalConfig;
import laconic.job.training.ExperimentOptions;
import laconic.script.choice.ServerRule;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the key {@code method.aggregation}: which runs get the split rule, and that they repeat. */
class AggregationTest {

    private static final String EXPERIMENT = """
            workers = 4, stop.rounds = 60, local { steps = 1, step = 0.02, delay = 1 }, fragments = 3
            problem { type = mlp, hidden = [40], batch = 2, data { type = synthetic, rows = 400, features = 90, classes = 3 } }
            method { type = double-squeeze, residual-in-model = true, aggregation = split, up.type = block-signs, down.type = block-signs }
            """;

    @TempDir
    private Path directory;

    private int runs;

    private Path lastRun() {
        return directory.resolve("run-" + runs);
    }

    private Cli run(String command, String... keys) throws IOException {
        return run(command, Files.writeString(directory.resolve("split.conf"), EXPERIMENT), keys);
    }

    private Cli run(String command, Path file, String... keys) {
        runs++;
        List<Object> words = new ArrayList<>(List.of(command, file, "--out", lastRun()));
        for (String key : keys) {
            words.addAll(List.of("--set", key));
        }
        return Cli.run(words.toArray());
    }

    private static String last(String word, Cli ran) {
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().replaceFirst("(?s).*\\b" + word + " ([\\w.]+).*", "$1");
    }

    @Test
    void aNetworkLearnsSoonerThanWithTheMeanAndItsOuterRate() throws IOException {
        double mean = Double.parseDouble(last("loss", run("simulate", "method.aggregation=mean", "method.step=1.5")));

        assertThat(Double.parseDouble(last("loss", run("simulate")))).isLessThan(mean);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "slices=null",
                "slices=2;slice-parts=2",
                "range=1000;fragments=changing",
                "fragments=null;method={type=sgd,aggregation=split}"
            })
    void hasTheSameBitsOnActorsAndAfterResume(String keys) throws IOException {
        String simulated = last("digest", run("simulate", keys.split(";")));

        last("digest", run("run", (keys + ";stop.rounds=17").split(";")));

        assertThat(last("digest", Cli.run("resume", lastRun(), "--set", "stop.rounds=60")))
                .isEqualTo(simulated);
    }

    @Test
    void survivesFaults() {
        Cli ran = Cli.run(
                "simulate", Path.of("cluster-config/faults/changing-fragments.conf"), "--seeds", "1..10", "--swarm");

        assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
    }

    @Test
    void gradientsAreRefused() throws IOException {
        Cli ran = run("simulate", "local=null", "method.residual-in-model=null", "method.step=0.1");

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains("method.aggregation = split needs local steps");
    }

    /** A stored run is one with layers. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            seed=1                                                                 | true
            method.aggregation=mean                                                | false
            local.steps=auto;fragments=auto;problem.layers=["w 9x9"]                | false
            local.steps=auto;problem.layers=["w 9x9"];method.aggregation=split      | true
            """)
    void theAutomaticSettingsSplitUnlessToldOrStoredOtherwise(String keys, boolean splits) throws IOException {
        Path script = Files.writeString(directory.resolve("train.py"), "");
        Experiment typed = ExperimentOptions.of(script.toString(), List.of(keys.split(";")))
                .readForCluster();

        for (Experiment each : List.of(typed, Experiment.parse(typed.text(), "the text", directory, List.of()))) {
            assertThat(each.isAutomatic()).isTrue();
            assertThat(LocalConfig.rounds(each).rule()).isEqualTo(new ServerRule(splits, splits ? 1 : 1.5));
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"own, seed=1, true", "own, method.step=1, false", "common, seed=1, false"})
    void runSplitsAScriptWithItsOwnPace(String pace, String key, boolean splits) throws Exception {
        PythonScripts.assumePython("torch");
        Path script = Files.writeString(directory.resolve("train.py"), """
                import laconic, torch
                model = torch.nn.ParameterDict({"experts": torch.zeros(3, 20, 40), "kernel": torch.zeros(20, 20, 3)})
                optimizer = torch.optim.SGD(model.parameters(), 1)
                with laconic.sync(model, optimizer, pace="%s", scale_lr=True) as run:
                    for step in run.steps(4):
                        model["experts"].grad = torch.randn(3, 20, 40)
                        optimizer.step()
                """.formatted(pace));

        Cli ran = run("run", script, "workers=2", key);

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.out()).contains("scale_lr multiplies the learning rate by 1.41 at step 0");
        String stored = Files.readString(lastRun().resolve("experiment.conf"));
        assertThat(stored).contains("\"experts 60x40\", \"kernel 20x60\"");
        assertThat(stored.contains("aggregation = split")).isEqualTo(splits);
        assertThat(ran.out().contains("aggregation = mean")).isEqualTo(pace.equals("own") && !splits);
        assertThat(lastRun().resolve("summary.json")).content().contains("\"loss\" : \"NaN\"");
    }
}
