package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import laconic.ChildProcess;
import laconic.process.ExitCodes;
import laconic.script.process.PythonScripts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests writing the assignment of data rows to workers into the run directory, and reading it back. */
class SplitFileTest {

    @TempDir
    private Path directory;

    @BeforeEach
    void writeData() throws IOException {
        Random random = new Random(3);
        List<String> lines = new ArrayList<>();
        for (int row = 0; row < 200; row++) {
            lines.add((row % 3 == 0 ? "+1" : "-1") + " 1:" + random.nextGaussian() + " 3:"
                    + (row % 3 + random.nextGaussian()));
        }
        Files.write(directory.resolve("data.txt"), lines);
    }

    private Cli run(String name, String split) throws IOException {
        Path conf = directory.resolve("s.conf");
        Files.writeString(
                conf,
                "workers = 5, method { type = ef21, up { type = top-k, k = 1 } }, stop.rounds = 50\n"
                        + "problem { type = logistic, data = data.txt, l2 = 0.1, bias = true, batch = 4, " + split
                        + " }");
        return Cli.run("run", conf, "--out", directory.resolve(name));
    }

    private String digest(String name) throws IOException {
        return Files.readString(directory.resolve(name).resolve("summary.json"))
                .replaceAll("(?s).*\"digest\" : \"(\\w+)\".*", "$1");
    }

    /** NumPy computes the losses from the run directory alone. */
    @Test
    void aSplitCanBeBuiltAgain() throws Exception {
        PythonScripts.assumePython("numpy");
        assertThat(run("a", "split = dirichlet, dirichlet-alpha = 0.3").code()).isZero();

        List<String> command = new ArrayList<>(PythonScripts.PYTHON);
        command.addAll(
                List.of("docs/examples/split/losses.py", directory.resolve("a").toString()));
        ChildProcess script = ChildProcess.run(new ProcessBuilder(command).redirectErrorStream(true));

        assertThat(script.code()).as(script.stdout()).isZero();
        assertThat(script.stdout()).startsWith("5 workers with ");
    }

    @Test
    void aSplitThatWasWrittenGivesTheSameRun() throws IOException {
        run("a", "split = shuffled");
        Files.copy(directory.resolve("a").resolve("split.txt"), directory.resolve("mine.txt"));

        Cli ran = run("b", "split = file, split-file = mine.txt");

        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(digest("b")).isEqualTo(digest("a"));
        Path again = directory.resolve("b").resolve("experiment.conf");
        Files.writeString(directory.resolve("mine.txt"), "0\n1\n2\n3\n" + rows(4, 200));
        assertThat(Cli.run("run", again).err()).contains("split-digest", "these are other rows");
    }

    private static String rows(int from, int to) {
        StringBuilder rows = new StringBuilder();
        for (int row = from; row < to; row++) {
            rows.append(row).append(' ');
        }
        return rows.toString();
    }

    @Test
    void whatIsNoSplitIsReported() throws IOException {
        String split = "split = file, split-file = mine.txt";
        assertThat(run("a", split).err())
                .contains("mine.txt cannot be read; it must be a text file with a line for each worker");
        assertThat(run("a", "split = file").err()).contains("split = file needs split-file");
        assertThat(run("a", "split-file = mine.txt").err()).contains("split-file is for split = file only");
        for (String[] each : new String[][] {
            {"0 1\n2 3\n", "has 2 lines for 5 workers"},
            {"0\n1\n2\n3\n" + rows(4, 201), "line 5: '200' is not a row; they go from 0 to 199"},
            {"0\n1\n2\n3\n" + rows(3, 200), "line 5: row 3 is in line 4 already"},
            {"0\n1\n2\n3\n" + rows(5, 200), "gives row 4 to nobody"},
            {"0\n1\n\n3\n" + rows(4, 200), "line 3: a worker has no row"}
        }) {
            Files.writeString(directory.resolve("mine.txt"), each[0]);
            Cli ran = run("a", split);
            assertThat(ran.code()).isEqualTo(ExitCodes.BAD_INPUT);
            assertThat(ran.err()).contains("s.conf", "problem.split-file", each[1]);
        }
    }
}
