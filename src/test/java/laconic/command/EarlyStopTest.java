package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests early stopping, {@code stop { metric, patience }}, in whole runs. */
class EarlyStopTest {

    private static final String TEXT = """
            workers = 4
            problem { type = softmax, data { type = synthetic, rows = 200, features = 8, classes = 3 }, test = 40, batch = 5 }
            method { type = sgd, step = 0.05 }
            evaluate { every = 5 }
            durability { mode = relaxed, every = 10 }
            stop { metric = accuracy, patience = 6 }
            """;

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void write() throws IOException {
        file = directory.resolve("mine.conf");
        Files.writeString(file, TEXT);
    }

    private Cli train(String command, String name, List<String> changes) {
        List<Object> arguments = new ArrayList<>(List.of(command, file, "--out", directory.resolve(name)));
        changes.forEach(change -> arguments.addAll(List.of("--set", change)));
        return Cli.run(arguments.toArray());
    }

    private List<double[]> accuracies(String name) throws IOException {
        List<String> lines = Files.readAllLines(directory.resolve(name).resolve("rounds.csv"));
        int column = List.of(lines.get(0).split(",")).indexOf("accuracy");
        return lines.subList(1, lines.size()).stream()
                .map(line -> line.split(","))
                .map(cells -> new double[] {Double.parseDouble(cells[0]), Double.parseDouble(cells[column])})
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"run", "simulate"})
    void endsSixEvaluationsAfterTheBest(String command) throws IOException {
        Cli ended = train(command, "run", List.of());

        List<double[]> rows = accuracies("run");
        double[] best = rows.get(0);
        for (double[] row : rows) {
            best = row[1] > best[1] ? row : best;
        }
        assertThat(rows.get(rows.size() - 1)[0]).isEqualTo(best[0] + 30);
        assertThat(ended.code()).isZero();
        assertThat(ended.out())
                .contains(
                        "stopped by patience (accuracy was best after round " + (long) best[0] + ": " + best[1] + ")");
        assertThat(directory.resolve("run/report.html")).content().contains("patience (accuracy was best after round");
    }

    /** The server restarts from its disk and must recover the count of evaluations without improvement. */
    @ParameterizedTest
    @ValueSource(strings = {"relaxed", "strict"})
    void countsOnAfterTheServersCrash(String durability) throws IOException {
        List<String> network = List.of("network.latency=10ms", "durability.mode=" + durability);
        train("simulate", "whole", network);
        List<String> crash = new ArrayList<>(network);
        crash.add("faults.crash=[{ node = server, at = 610ms, back = 700ms }]");

        Cli crashed = train("simulate", "crashed", crash);

        assertThat(crashed.code()).as(crashed.err()).isZero();
        assertThat(accuracies("crashed")).containsExactlyElementsOf(accuracies("whole"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "stop { metric = accuracy } | needs metric and patience together",
                "stop { metric = acuracy, patience = 3 } | stop.metric = acuracy is not allowed",
                "stop { metric = gap, patience = 3 }, optimum = none | evaluations of this experiment have loss, grad_norm_sq, accuracy",
                "stop { metric = up_bits, patience = 3 } | stop.metric = up_bits is not allowed"
            })
    void refusesWhatNoEvaluationHas(String stop, String sentence) throws IOException {
        Files.writeString(file, TEXT.replaceFirst("stop .*", stop));

        Cli refused = train("run", "run", List.of());

        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains(sentence);
        assertThat(directory.resolve("run")).doesNotExist();
    }
}
