package laconic.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.Column;
import laconic.node.PastRows;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.Logged;
import laconic.node.event.LoopProgress;
import laconic.report.directory.RunDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the tables of a long run never come into memory as a whole. */
class LongTablesTest {

    private static final Row FIRST = new Row().set(Column.ROUND, 0);

    @TempDir
    private Path directory;

    private static Trial trial() {
        String experiment = "workers = 3, problem { type = quadratic, dimension = 3 }, method { type = gd }";
        return Trial.of(Experiment.parse(experiment, "a", Path.of(""), List.of()));
    }

    /** Continues the run in a directory, logs a new name, and writes the report. */
    public static void main(String[] arguments) throws IOException {
        Recorder recorder = Recorder.resume(Path.of(arguments[0]), trial(), 0);
        Logged.Line line = new Logged.Line(1, 0, 7, Map.of("late", 2.0));
        recorder.accept(new Report.Script(3, 1, new Logged.Lines(List.of(line))));
        recorder.close("interrupted");
    }

    @Test
    void aRunContinuesWithATableThatIsLargerThanItsHeap() throws Exception {
        Recorder recorder = new Recorder(directory, trial());
        recorder.accept(new Report.Evaluated(FIRST));
        recorder.close("interrupted");
        Path table = directory.resolve("logged.csv");
        try (Writer out = Files.newBufferedWriter(table, StandardOpenOption.CREATE_NEW)) {
            out.write(IntStream.range(0, 100)
                    .mapToObj(k -> ",norm_" + k)
                    .collect(Collectors.joining("", "time_s,worker,step", "\n")));
            for (int step = 1; step <= 20_000; step++) {
                out.write(step + "," + step % 3 + "," + step + ("," + (100_000 + step) + ".500000000000").repeat(100));
                out.write('\n');
            }
        }
        assertThat(Files.size(table)).isGreaterThan(32 << 20);

        String java = ProcessHandle.current().info().command().orElseThrow();
        String classes = System.getProperty("java.class.path");
        Process small = new ProcessBuilder(
                        java,
                        "-Xmx32m",
                        "-XX:+UseSerialGC",
                        "-cp",
                        classes,
                        getClass().getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .start();
        String printed = small.inputReader().readAllAsString();

        assertThat(small.waitFor()).as(printed).isZero();
        Map<?, ?> last = (Map<?, ?>) RunDirectory.read(directory).summary().get("logged_numbers");
        assertThat(last).hasSize(101);
        assertThat(last.get("norm_99")).hasToString("120000.5");
        assertThat(directory.resolve("report.html")).content().contains("norm_0 against steps");
    }

    /** Two workers take 240 and 80 steps a minute, for two weeks. */
    @Test
    void aLongProgressIsMergedAndKeepsItsSums() throws IOException {
        try (Writer out = Files.newBufferedWriter(directory.resolve(RunDirectory.PROGRESS))) {
            out.write(LoopProgress.HEADER);
            for (int minute = 1; minute <= 20_160; minute++) {
                String rest = ",0,0,0,60,0.123456789,0.123456789,0.5\n";
                out.write(60 * minute + ",0," + 320 * minute + ",,,,0.5,,,0.25,1" + rest);
                out.write(60 * minute + ",1," + 320 * minute + ",,,,0.5,,,0.375,0.5" + rest);
            }
        }

        LoopProgress read = RunDirectory.progress(directory);

        assertThat(read.lines()).hasSizeBetween(5000, 21_000);
        assertThat(read.max(LoopProgress.Field.STEP)).isEqualTo(320 * 20_160);
        assertThat(read.lines().stream().mapToDouble(LoopProgress.Line::steps).sum())
                .isCloseTo(320 * 20_160, within(1e-3));
        assertThat(read.shares().get(0)).isCloseTo(0.75, within(1e-9));
    }

    @Test
    void aHubRecallsTheBestOfManyRowsAndTheNewest() {
        PastRows past = new PastRows();
        IntStream.range(0, 50_000)
                .forEach(round -> past.add(new Row().set(Column.ROUND, round).set(Column.LOSS, Math.abs(round - 123))));

        assertThat(past.all()).hasSizeLessThan(21_000);
        assertThat(past.all().stream().map(Row::round).toList())
                .isSorted()
                .contains(123L)
                .endsWith(49_999L);
    }
}
