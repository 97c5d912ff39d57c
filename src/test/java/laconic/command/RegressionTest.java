package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import laconic.Laconic;
import laconic.experiment.Experiment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests linear regression on a table: the coefficients' names in the run directory and the loss on held-out rows. */
class RegressionTest {

    @TempDir
    private Path directory;

    /** Trained on y = 2 a - b + 3; the two points that are held out lie 1 and 3 above that. */
    @Test
    void saysWhoseCoefficientsTheyAreAndTheLossOnTheTestSet() throws IOException {
        StringBuilder table = new StringBuilder("a,b,y\n");
        for (int i = 0; i < 10; i++) {
            double a = i % 5 / 2.0;
            double b = i / 5;
            table.append(a)
                    .append(',')
                    .append(b)
                    .append(',')
                    .append(2 * a - b + 3)
                    .append('\n');
        }
        table.append("1,0,6\n2,1,9\n");
        Files.writeString(directory.resolve("line.csv"), table);
        Path file = Files.writeString(directory.resolve("line.conf"), """
                workers = 2
                problem { type = least-squares, data = "line.csv", bias = true, test = 2 }
                method { type = gd }
                precision { wire = float64 }
                stop { gap = 1e-20, rounds = 3000 }
                """);

        Path run = directory.resolve("run");
        assertThat(Cli.run("run", file, "--out", run, "--quiet").code()).isZero();
        JsonNode summary =
                new ObjectMapper().readTree(run.resolve("summary.json").toFile());
        double[] model = Laconic.simulate(Experiment.read(file, List.of())).model();

        assertThat(summary.get("features").toString()).isEqualTo("[\"a\",\"b\",\"bias\"]");
        assertThat(model).usingComparatorWithPrecision(1e-6).containsExactly(2, -1, 3);
        assertThat(summary.get("test_loss").asDouble()).isCloseTo((1 * 1 + 3 * 3) / 2.0, within(1e-5));
    }
}
