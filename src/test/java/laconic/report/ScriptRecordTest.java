package laconic.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import laconic.compat.StoredText;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.Limit;
import laconic.node.event.RunEvent;
import laconic.node.event.SiteTable;
import laconic.node.event.Validation;
import laconic.node.event.WorkerNames;
import laconic.report.directory.Run;
import laconic.report.directory.RunDirectory;
import laconic.report.directory.SummaryJson;
import laconic.report.page.Comparison;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the run directory keeps of the choices and the progress of training loops. */
class ScriptRecordTest {

    private static final int CHOICE = 4;
    private static final int PROGRESS = 5;

    private static final String EARLIER_HEADER =
            "time_s,worker,step,epoch,done,validation_loss,train_loss,samples_per_s,tokens_per_s,"
                    + "step_s,train_share,link_wait_share,peer_wait_share,link_busy_share,window_s";

    private final Trial trial = Trial.of(Experiment.parse(
            "workers = 2, problem { type = quadratic, dimension = 3 }, method { type = gd }",
            "a",
            Path.of(""),
            List.of()));

    @TempDir
    private Path directory;

    /** Records events in the form in which the log of release f44fc60b has them. */
    private void record(int kind, String... texts) throws IOException {
        Recorder recorder = new Recorder(directory, trial);
        recorder.accept(new Report.Evaluated(new Row().set(Column.ROUND, 0)));
        for (String text : texts) {
            recorder.accept(new Report.Script(0, 7, StoredText.event(kind, 0, text)));
        }
        recorder.close("interrupted");
    }

    private String file(String name) throws IOException {
        return Files.readString(directory.resolve(name));
    }

    @Test
    void theNewestChoiceReplacesTheEarlierAndTheLogHasBoth() throws IOException {
        String newest = "# Laconic has chosen <1/10> for $1\nlocal { steps = 1 }\n";
        record(CHOICE, "# Laconic has chosen all\nlocal { steps = 4 }\nmethod { type = gd }\n", newest);

        assertThat(file("experiment.conf")).isEqualTo(trial.experiment().text() + newest);
        assertThat(file("log.txt")).contains("  Laconic has chosen all", "  Laconic has chosen <1/10> for $1");
        assertThat(file("report.html"))
                .contains(">Laconic has chosen &lt;1/10&gt; for $1</p>")
                .doesNotContain("chosen all");
    }

    @Test
    void aWarningHasTheNameThatItsWorkerHadAtThatTime() throws IOException {
        Recorder recorder = new Recorder(directory, trial);
        recorder.accept(new Report.Evaluated(new Row().set(Column.ROUND, 0)));
        Stream.of(
                        new WorkerNames(Map.of(1, new WorkerNames.Name("b", "Lima"))),
                        new RunEvent.Warning("Worker 1 is set aside."),
                        new RunEvent.SliceLost(0, 1, 0, 9, 8),
                        new WorkerNames(Map.of(1, new WorkerNames.Name("c", "Pune"))))
                .forEach(event -> recorder.accept(new Report.Script(2, 7, event)));
        recorder.accept(new Report.Finished(Report.Outcome.FAILED, "worker 1: no batch", new double[0]));
        recorder.close("failed");

        for (String name : List.of("summary.json", "report.html", "log.txt")) {
            assertThat(file(name)).contains("Lima is set aside.", "was lost with Lima.", "Pune: no batch");
        }
        assertThat(RunDirectory.read(directory).summary()).containsEntry("worker_names", Arrays.asList(null, "Pune"));
    }

    private static Report validated(int worker, long step, double loss) {
        return new Report.Script(worker, 0, new Validation(step, loss, Double.NaN));
    }

    @Test
    void summaryAndComparisonHaveTheLastAndTheLowestValidationLossOfAResumedRun() throws IOException {
        Recorder first = new Recorder(directory, trial);
        first.accept(new Report.Evaluated(new Row().set(Column.ROUND, 0)));
        List.of(validated(0, 10, Double.NaN), validated(1, 20, 0.125), validated(0, 20, 0.25), validated(0, 50, 0.01))
                .forEach(first);
        first.close("interrupted");
        Recorder resumed = Recorder.resume(directory, trial, 0);
        List.of(validated(0, 30, 0.25), validated(1, 30, 0.125), validated(1, 40, 0.75))
                .forEach(resumed);
        resumed.close("interrupted");

        assertThat(file("validation.csv").lines())
                .containsExactly("step,worker,loss", "10,0,NaN", "20,0,0.25", "30,0,0.25", "40,1,0.75");
        Run run = RunDirectory.read(directory);
        assertThat(Stream.of("validation_loss", "validation_step", "best_validation_loss", "best_validation_step")
                        .map(run::number))
                .containsExactly(0.75, 40.0, 0.25, 20.0);
        assertThat(Comparison.table(List.of(run)))
                .contains("validation loss  best validation loss")
                .containsPattern(" 0.75 +0.25 ");
        assertThat(directory.resolve("progress.csv")).doesNotExist();
    }

    @Test
    void thePageBeginsWithTheValidationLossAndHasTheAccuracy() throws IOException {
        record(PROGRESS, "validation 10 0.5", "validation 20 0.25 0.875");

        assertThat(file("validation.csv").lines())
                .containsExactly("step,worker,loss,accuracy", "10,0,0.5,NaN", "20,0,0.25,0.875");
        assertThat(file("report.html"))
                .containsSubsequence(
                        "Validation accuracy", "87.5 %", "<section id=\"validation\">", "<section id=\"explorer\"")
                .containsSubsequence("Validation loss against steps", "Validation accuracy against steps");
    }

    @Test
    void theFileAndTheLinesOfAnEarlierReleaseGetAllColumns() throws IOException {
        Files.writeString(directory.resolve("progress.csv"), EARLIER_HEADER + "\n5,0,20,,,,,,,0.25,1,0,0,0,5\n10,0,4");
        record(PROGRESS, "10,0,40,,,,,,,0.25,1,0,0,0,5\n", "15,1,60,,,,,,,0.25,1,0,0,0,5,0.085,0.0421\n");

        assertThat(file("progress.csv").lines())
                .containsExactly(
                        EARLIER_HEADER
                                + ",sent_mbit_per_s,round_trip_s,step_share,turn_steps,uplink_mbit_per_s,received_mbit_per_s,round,entry_bits,memory_bytes,peer_distance_share",
                        "5,0,20,,,,,,,0.25,1,0,0,0,5,,,,,,,,,,",
                        "10,0,40,,,,,,,0.25,1,0,0,0,5,,,,,,,,,,",
                        "15,1,60,,,,,,,0.25,1,0,0,0,5,0.085,0.0421,,,,,,,,");
        assertThat(file("report.html"))
                .contains("<td>–</td><td>–</td></tr>", "<td>0.085 Mbit/s</td><td>–</td><td>42.1 ms</td></tr>")
                .doesNotContain("id=\"settings\"");
    }

    /** Worker 0 takes 20 steps in each of two windows, and worker 1 takes 10 in one. */
    @Test
    void workersAtTheirOwnPaceShowTheirSharesAndNoneIsCalledSlow() throws IOException {
        record(
                PROGRESS,
                "5,0,20,,,,,,,0.25,1,0,0,0,5,,,1\n",
                "30,0,50,,,,,,,1.25,1,0,0,0,25,,,0.667\n30,1,48,,,,,,,2.5,1,0,0,0,25,,,0.333\n");

        assertThat(file("summary.json").replaceAll("\\s", "")).contains("\"step_shares\":[0.8,0.2");
        assertThat(file("report.html"))
                .contains("share of the steps", "<td>80 %</td>")
                .doesNotContain("is slow");
    }

    @Test
    void theSummaryAndTheReportHaveTheLastLimit() throws IOException {
        Recorder recorder = new Recorder(directory, trial);
        recorder.accept(new Report.Evaluated(new Row().set(Column.ROUND, 0)));
        Stream.of(
                        new WorkerNames(Map.of(1, new WorkerNames.Name("b", "<Lima>"))),
                        new Limit("processor", "At first."),
                        new Limit("slow_link", "The link to worker 1."))
                .forEach(event -> recorder.accept(new Report.Script(2, 7, event)));
        recorder.close("interrupted");

        assertThat(SummaryJson.read(directory.resolve("summary.json")))
                .containsEntry("limit", "The link to <Lima>.")
                .containsEntry("limit_cause", "slow_link");
        assertThat(file("report.html"))
                .contains("<p>The link to &lt;Lima&gt;.</p>")
                .doesNotContain("At first.");
    }

    @Test
    void theSummarysLossIsThatOfAllSites() throws IOException {
        Recorder recorder = new Recorder(directory, trial);
        recorder.accept(new Report.Evaluated(new Row().set(Column.ROUND, 0).set(Column.LOSS, 1)));
        SiteTable table = new SiteTable(List.of(
                new SiteTable.Site("Oslo", 300L, 75L, 0L, 0.0, Map.of("loss", 1.0, "accuracy", 0.5)),
                new SiteTable.Site("Lima", 100L, 25L, 0L, 0.0, Map.of("loss", 2.0, "accuracy", 1.0))));
        recorder.accept(new Report.Script(2, 7, table));
        recorder.close("interrupted");

        Map<String, Object> summary = SummaryJson.read(directory.resolve("summary.json"));
        assertThat(summary.get("loss")).hasToString("1.25");
        assertThat(summary.get("accuracy")).hasToString("0.625");
    }
}
