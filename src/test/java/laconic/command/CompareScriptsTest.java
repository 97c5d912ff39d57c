package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import laconic.node.Column;
import laconic.node.Row;
import laconic.report.directory.RoundsCsv;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code laconic compare} on the directories of scripts' runs. */
class CompareScriptsTest {

    private static final String CHOSEN = "# Laconic has chosen the whole model after every 2 steps\nlocal.steps = 2\n";

    @TempDir
    private Path directory;

    /** A run of 10 rounds that sends 1 MB in each, and only logs its training loss. */
    private Path run(String method, String keys, int every) throws IOException {
        Path run = Files.createDirectory(directory.resolve(method));
        Files.writeString(run.resolve("experiment.conf"), "problem { type = process }\n" + keys);
        Files.writeString(run.resolve("summary.json"), """
                {"name": "train", "method": "%s", "seed": 1, "workers": 2, "outcome": "stopped"}""".formatted(method));
        try (RoundsCsv rows = RoundsCsv.create(run.resolve("rounds.csv"))) {
            for (int round = 0; round <= 10; round += every) {
                Row row = new Row().set(Column.ROUND, round).set(Column.UP_BITS, 8e6 * round);
                rows.append(row.set(Column.LOSS, 20 - round).set("batch_loss", 20 - round));
            }
        }
        return run;
    }

    @Test
    void theAxesAreBytesAndTheTrainingLoss() throws IOException {
        Path figure = directory.resolve("figure.svg");
        Path automatic = run("double-squeeze", "local.steps = auto\n" + CHOSEN, 1);
        Path preset = run("mcm", "preset = mcm, local.steps = auto", 10);

        Cli ran = Cli.run("compare", automatic, preset, "--figure", "loss:bytes", "--out", figure);

        assertThat(ran.out()).contains("automatic settings", "10 MB", "training loss");
        assertThat(ran.err()).contains("Too few points for a curve: mcm has 2.");
        assertThat(figure)
                .content()
                .contains("total bytes (MB)", "training loss", "automatic settings")
                .doesNotContain("f(x)", "double-squeeze");

        Cli.run(
                "compare",
                automatic,
                preset,
                "--figure",
                "loss:bytes",
                "--out",
                figure,
                "--legend=double-squeeze=Ours");
        assertThat(figure).content().contains("Ours");
    }

    @Test
    void aTrainersEvaluationsAreItsCurve() throws IOException {
        Path figure = directory.resolve("figure.csv");
        Path run = run("sgd", "", 2);
        Files.writeString(run.resolve("validation.csv"), "step,worker,loss\n30,0,3.0\n50,0,2.0\n100,0,1.5\n");

        Cli ran = Cli.run("compare", run, "--figure", "loss:bytes", "--out", figure);

        assertThat(Files.readAllLines(figure).stream().skip(1).map(line -> line.split(",")))
                .map(cells -> Double.parseDouble(cells[1]) / 1e6 + " MB: " + Double.parseDouble(cells[2]))
                .containsExactly("3.0 MB: 3.0", "5.0 MB: 2.0", "10.0 MB: 1.5");
        assertThat(ran.err()).contains("train has 3. Let the trainer evaluate more often");
    }
}
