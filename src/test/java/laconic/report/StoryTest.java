package laconic.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.Logged;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.node.event.WorkerNames;
import laconic.report.directory.RunDirectory;
import laconic.report.directory.WorkersCsv;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** North, lima and oslo take 10, 20 and 30 steps. Lima is removed, and the run is stopped. Then oslo has lima's number, for 40 steps. */
class StoryTest {

    private final Trial trial = Trial.of(Experiment.parse(
            "workers = 3, problem { type = quadratic, dimension = 3 }, method { type = gd }",
            "a",
            Path.of(""),
            List.of()));

    @TempDir
    private Path directory;

    private static Report event(int worker, RunEvent event) {
        return new Report.Script(worker, 0, event);
    }

    private static Report names(String... machines) {
        Map<Integer, WorkerNames.Name> names = new TreeMap<>();
        IntStream.range(0, machines.length).forEach(k -> names.put(k, new WorkerNames.Name(machines[k], null)));
        return event(3, new WorkerNames(names));
    }

    /** A window has 10 s. */
    private static Report progress(int seconds, int step, int... steps) {
        StringBuilder lines = new StringBuilder();
        for (int worker = 0; worker < steps.length; worker++) {
            lines.append(
                    "%d,%d,%d,,,,0.5,,,1,%s,0,0,0,10,,,0.5\n".formatted(seconds, worker, step, steps[worker] / 10.0));
        }
        return event(3, LoopProgress.parse(lines.toString()));
    }

    @BeforeEach
    void record() throws IOException {
        List<Report> before = List.of(
                new Report.Evaluated(new Row().set(Column.ROUND, 0)),
                names("north", "lima", "oslo"),
                event(1, new RunEvent.Remark("Worker 1 starts its script again.")),
                event(2, new RunEvent.Warning("Worker 2 has missed steps.")),
                new Report.Incident(Report.Incident.Kind.LATE, 0, 6, "its round has closed", 1),
                progress(10, 60, 10, 20, 30),
                new Report.Incident(Report.Incident.Kind.WORKER_LOST, 1, 7, "it cannot be reached", 1).asRemoval());
        Recorder first = new Recorder(directory, trial);
        before.forEach(first::accept);
        first.accept(event(1, new RunEvent.Output("of lima\n")));
        first.accept(event(3, new Logged.Lines(List.of(new Logged.Line(12, 1, 61, Map.of("accuracy", 0.5))))));
        first.interrupt(() -> null);

        Recorder second = Recorder.follow(directory, trial, 0);
        second.accept(event(0, new RunEvent.Replay(true)));
        before.forEach(second::accept);
        Stream.of(
                        event(0, new RunEvent.Replay(false)),
                        event(1, new RunEvent.Output("of oslo\n")),
                        names("north", "oslo"),
                        progress(20, 100, 0, 40),
                        new Report.Finished(
                                Report.Outcome.STOPPED, "rounds", new double[3], List.of(new Report.Absent(2, 7))))
                .forEach(second::accept);
        second.close("");
    }

    @Test
    void theLogTellsEachThingOnceWithItsTimeAndNames() throws IOException {
        List<String> log = Files.readAllLines(directory.resolve("log.txt"));

        assertThat(log).allMatch(line -> line.matches("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d \\S+  \\S.*"));
        String text = String.join("\n", log);
        String[] story = {
            "lima runs worker 1",
            "Worker 1 (lima) starts its script again.",
            "warning: Worker 2 (oslo) has missed steps.",
            "worker 1 (lima) is out of the run: its machine was removed",
            "the run was stopped; 10 s in all; 1 incident\n",
            "the run is resumed",
            "oslo runs worker 1, which lima had before",
            "missing at the end: lima since round 7.",
            "ended: stopped by rounds"
        };
        assertThat(text).containsSubsequence(story).contains("step 100, loss 0.5000");
        assertThat(text).doesNotContain("did not", "lost");
        Stream.of(story).forEach(line -> assertThat(text).containsOnlyOnce(line));
    }

    @Test
    void theSharesFollowTheMachines() throws IOException {
        Map<String, Object> summary = RunDirectory.read(directory).summary();

        assertThat(summary.get("machine_shares"))
                .isEqualTo(Map.of(
                        "north", new BigDecimal("0.1"), "lima", new BigDecimal("0.2"), "oslo", new BigDecimal("0.7")));
        assertThat(Files.readString(directory.resolve("report.html")))
                .contains(">oslo</th><td>70 %<", ">lima</th><td>20 %<");
    }

    @Test
    void aRowAndALineOfOutputCanBeTracedToTheirMachine() throws IOException {
        assertThat(Files.readAllLines(directory.resolve("workers.csv")))
                .containsExactly("after_s,worker,machine,site", "0,0,north,", "0,1,lima,", "0,2,oslo,", "12,1,oslo,");
        assertThat(Files.readAllLines(directory.resolve("script-1.txt")))
                .containsExactly(
                        "of lima", "laconic: the lines above are from lima, and those below from oslo", "of oslo");
        WorkersCsv.Numbering numbering = new WorkersCsv(directory).numbering(WorkerNames.NONE);
        assertThat(Stream.of(12.0, 12.5).map(seconds -> numbering.of(new Logged.Line(seconds, 1, 0, Map.of()))))
                .extracting(line -> numbering.names().label(line.worker()))
                .containsExactly("lima", "oslo");
    }
}
