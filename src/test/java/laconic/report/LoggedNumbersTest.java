package laconic.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.compress.coding.Records;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.Logged;
import laconic.node.event.RunEvent;
import laconic.report.directory.LoggedCsv;
import laconic.report.directory.RunDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the numbers that scripts log reach the table, the summary, the report and TensorBoard's file. */
class LoggedNumbersTest {

    private final Trial trial = Trial.of(Experiment.parse(
            "workers = 2, problem { type = quadratic, dimension = 3 }, method { type = gd }",
            "a",
            Path.of(""),
            List.of()));

    @TempDir
    private Path directory;

    private static Logged value(String name, long step, double value) {
        return new Logged(Map.of(name, List.of(new Logged.Value(step, value, 1))));
    }

    private static Logged.Line line(int worker, long step, Map<String, Double> numbers) {
        return new Logged.Line(5, worker, step, numbers);
    }

    private void record(boolean hasEvents, Logged.Line... lines) throws Exception {
        Recorder recorder = Files.exists(directory.resolve("rounds.csv"))
                ? Recorder.resume(directory, trial, 0)
                : new Recorder(directory, trial);
        if (hasEvents) {
            recorder.recordEvents();
        }
        recorder.accept(new Report.Evaluated(new Row().set(Column.ROUND, 0)));
        for (Logged.Line line : lines) {
            byte[] sent = Records.encode(RunEvent.class, new Logged.Lines(List.of(line)));
            recorder.accept(new Report.Script(2, 7, Records.decode(RunEvent.class, sent)));
        }
        recorder.close("interrupted");
    }

    private String file(String name) throws IOException {
        return Files.readString(directory.resolve(name));
    }

    private Map<?, ?> lastValues() throws IOException {
        return (Map<?, ?>) RunDirectory.read(directory).summary().get("logged_numbers");
    }

    @Test
    void aRareNumberKeepsEachValueAndAFrequentOneItsMean() {
        Logged all = value("rare", 10, 0.25).plus(value("rare", 20, 0.5)).plus(value("rare", 20, 1));
        for (int step = 1; step <= 21; step++) {
            all = all.plus(value("often", step, step));
        }

        assertThat(all.lines(5, 1))
                .containsExactly(
                        line(1, 10, Map.of("rare", 0.25)),
                        line(1, 20, Map.of("rare", 0.75)),
                        line(1, 21, Map.of("often", 11.0)));
    }

    @Test
    void aLateNameGetsAColumnAndTheSummaryHasEachLastValue() throws Exception {
        record(
                false,
                line(0, 10, Map.of("accuracy", 0.5)),
                line(1, 10, Map.of("accuracy", 0.25)),
                line(1, 20, Map.of("step", 3.0)),
                line(0, 30, Map.of("accuracy", 1.0)),
                line(1, 30, Map.of("accuracy", 0.5)));

        assertThat(file("logged.csv").lines())
                .containsExactly(
                        "time_s,worker,step,accuracy,logged_step",
                        "5,0,10,0.5,",
                        "5,1,10,0.25,",
                        "5,1,20,,3",
                        "5,0,30,1,",
                        "5,1,30,0.5,");
        assertThat(lastValues()).hasToString("{accuracy=0.75, step=3}");
        assertThat(RunDirectory.read(directory).summary()).containsEntry("accuracy", null);
        assertThat(file("report.html")).contains("<h2>Logged numbers</h2>", "accuracy against steps");
    }

    @Test
    void everyNameSurvivesAKillInTheMiddleOfALine() throws Exception {
        Map<String, Double> numbers = Stream.concat(
                        Stream.of(
                                "",
                                "step",
                                "logged_step",
                                "time_s",
                                "val/top 1",
                                "a,b",
                                "\"",
                                "x\ny",
                                "Güte 損失",
                                "</script>"),
                        IntStream.range(0, 500).mapToObj(k -> "layer " + k))
                .collect(Collectors.toMap(name -> name, name -> name.isEmpty() ? Double.NaN : name.hashCode() / 7.0));
        record(false, line(0, 1, numbers), line(0, 2, numbers));
        Files.writeString(directory.resolve("logged.csv"), "5,0,3,0.", StandardOpenOption.APPEND);
        record(false, line(0, 4, Map.of("late", 1e-300)));

        assertThat(LoggedCsv.parse(file("logged.csv")))
                .containsExactly(line(0, 1, numbers), line(0, 2, numbers), line(0, 4, Map.of("late", 1e-300)));
        assertThat(lastValues()).hasSize(numbers.size() + 1);
        assertThat(file("report.html")).contains("&lt;/script&gt;", "Güte 損失", "layer 499");
    }

    @Test
    void linesThatARestartedServerSendsAgainAreWrittenOnce() throws Exception {
        Map<String, Double> score = Map.of("score", 1.0);
        record(false, line(0, 1, score), line(0, 2, score), line(0, 3, score));
        record(false, line(0, 2, score), line(0, 3, score), line(0, 4, score));

        assertThat(file("logged.csv").lines())
                .containsExactly("time_s,worker,step,score", "5,0,1,1", "5,0,2,1", "5,0,3,1", "5,0,4,1");
    }

    @Test
    void theSummaryForgetsTheStepsThatARunHasUndone() throws Exception {
        record(false, line(0, 50, Map.of("score", 9.0)), line(0, 40, Map.of("score", 1.0)));

        assertThat(lastValues()).hasToString("{score=1}");
    }

    @Test
    void aFirstEventFileHasTheEarlierNumbersToo() throws Exception {
        record(false, line(0, 1, Map.of("before", 1.0)));
        Path earlier = Files.createFile(directory.resolve("events.out.tfevents.1.laconic"));
        record(true, line(1, 2, Map.of("after", 1.0)));

        try (Stream<Path> files = Files.list(directory)) {
            Path events = files.filter(each -> each.toString().contains("tfevents") && !each.equals(earlier))
                    .findFirst()
                    .orElseThrow();
            assertThat(Files.readString(events, StandardCharsets.ISO_8859_1))
                    .contains("before/worker 0", "after/worker 1");
        }
        assertThat(earlier).doesNotExist();
    }
}
