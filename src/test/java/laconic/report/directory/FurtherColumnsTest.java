package laconic.report.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import laconic.compress.coding.DecodeException;
import laconic.math.Ranges;
import laconic.network.frame.FrameCodec;
import laconic.node.Column;
import laconic.node.Evaluator;
import laconic.node.Recorder;
import laconic.node.Report.Evaluated;
import laconic.node.Row;
import laconic.node.Schedules;
import laconic.node.Stop;
import laconic.node.evaluation.Hub;
import laconic.node.event.LoopProgress;
import laconic.report.page.RunReport;
import laconic.report.page.RunReportTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a problem's extra metrics reach the hub, frames, CSV file, summary and report like the built-in columns. */
class FurtherColumnsTest {

    @TempDir
    private Path directory;

    private static Row evaluated(long round, Map<String, Double> further) {
        Evaluator evaluator = x -> new Evaluator.Evaluation(0.5, 0.25, Double.NaN, new TreeMap<>(further));
        Recorder out = new Recorder();
        new Hub(null, Schedules.of(evaluator, 1, 0, Stop.after(100)), () -> Ranges.of(new double[1]), List::of)
                .continues(round, new Row(), new java.util.BitSet(), out);
        return out.of(Evaluated.class).get(0).row();
    }

    @Test
    void namedNumbersAreColumnsLikeAnyOther() throws IOException, DecodeException {
        List<Row> rows = List.of(
                evaluated(0, Map.of()),
                evaluated(1, Map.of("perplexity", 12.5, "bleu", Double.NaN)),
                evaluated(2, Map.of("perplexity", 11.25, "bleu", 30.0)));
        FrameCodec codec = new FrameCodec(7, 3);
        Path file = directory.resolve("rounds.csv");
        try (RoundsCsv csv = RoundsCsv.create(file)) {
            for (Row row : rows) {
                Evaluated report = new Evaluated(row);
                assertThat(codec.decode(codec.encode(3, report)).report()).isEqualTo(report);
                csv.append(row);
            }
        }
        try (RoundsCsv csv = RoundsCsv.continueAfter(file, 1)) {
            csv.append(rows.get(2));
        }
        List<String> lines = Files.readAllLines(file);
        assertThat(lines.get(0)).endsWith(",epoch,abandoned_flows,bleu,perplexity");
        assertThat(lines.subList(1, 4))
                .extracting(line -> List.of(line.split(",", -1)).subList(Column.ALL.size(), Column.ALL.size() + 2))
                .containsExactly(List.of("", ""), List.of("", "12.5"), List.of("30", "11.25"));

        SampleRuns.summarise(directory, rows.get(2), "a", "gd", 1, List.of());
        Run run = RunDirectory.read(directory);
        assertThat(run.rounds()).isEqualTo(rows.stream().map(row -> filled(row)).toList());
        assertThat(run.number("perplexity")).isEqualTo(11.25);

        Path page = directory.resolve("report.html");
        RunReport.write(run, LoopProgress.NONE, List.of(), page);
        JsonNode data = RunReportTest.data(Files.readString(page));
        assertThat(data.get("y").toString()).isEqualTo("[\"gap\",\"loss\",\"grad_norm_sq\",\"bleu\",\"perplexity\"]");
        assertThat(data.get("columns").get("bleu").get("label").textValue()).isEqualTo("bleu");
        assertThat(data.get("runs").get(0).get("columns").get("perplexity").toString())
                .isEqualTo("[null,12.5,11.25]");
    }

    /** A file knows its columns in every row. */
    private static Row filled(Row row) {
        for (String name : List.of("bleu", "perplexity")) {
            row.set(name, row.get(name));
        }
        return row;
    }

    @Test
    void aNameThatMeansSomethingElseIsRefused() throws IOException {
        for (String name : List.of("loss", "seed", "total_bits", "a,b", "", "1st")) {
            assertThatThrownBy(() -> new Row().set(name, 1)).hasMessageContaining("cannot be named \"" + name + "\"");
        }
        Path run = SampleRuns.write(directory.resolve("run"), SampleRuns.MCM);
        assertThat(SummaryJson.read(run.resolve("summary.json")).keySet()).noneMatch(Column::isFree);
    }
}
