package laconic.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.node.Column;
import laconic.node.Report;
import laconic.simulator.Simulation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the key {@code slice-parts}, with which a slice's uplinks and downlinks overlap. */
class SlicePartsTest {

    private static final String TEXT = """
            workers = 2
            slice-shares = [1, 0]
            problem { type = mean-estimation, dimension = 50000 }
            method { type = gd, step = 0.1 }
            network { latency = 1ms, up = 20 Mbit, down = 20 Mbit }
            evaluate { every = 1000 }
            stop { rounds = 20 }
            optimum = none
            """;

    private static Trial trial(String... overrides) {
        return Trial.of(Experiment.parse(TEXT, "parts", Path.of(""), List.of(overrides)));
    }

    private static List<Report> simulated(String... overrides) {
        List<Report> reports = new ArrayList<>();
        Trial trial = trial(overrides);
        Simulation.of(trial).run(trial, reports::add);
        return reports;
    }

    private static <T> List<T> only(Class<T> type, List<Report> reports) {
        return reports.stream().filter(type::isInstance).map(type::cast).toList();
    }

    private static double[] model(String... overrides) {
        return only(Report.Finished.class, simulated(overrides)).get(0).model();
    }

    /** The difference of two runs leaves out their start and end. */
    private static double secondsOfRound(String parts) {
        return (seconds(parts, "stop.rounds=40") - seconds(parts, "stop.rounds=20")) / 20;
    }

    private static double seconds(String... overrides) {
        List<Report.Evaluated> rows = only(Report.Evaluated.class, simulated(overrides));
        return rows.get(rows.size() - 1).row().get(Column.TIME_S);
    }

    /** A message has 1.6 Mbit, which take 80 ms each way. In eight parts, the answers end 10 ms after the uplinks. */
    @Test
    void theAnswerTravelsWhileTheUplinkStillDoes() {
        assertThat(secondsOfRound("slice-parts=1")).isBetween(0.160, 0.166);
        assertThat(secondsOfRound("slice-parts=8")).isBetween(0.080, 0.096);
    }

    @ParameterizedTest
    @CsvSource({"'[1, 0]', 8", "'[3, 1]', 3"})
    void partsLeaveAnUncompressedModelAsItIs(String shares, int parts) {
        assertThat(model("slice-shares=" + shares, "slice-parts=" + parts)).containsExactly(model());
    }

    @Test
    void aLostSliceStaysTogetherAndIsReportedOnce() {
        List<Report> reports = simulated(
                "workers=4",
                "slice-shares=[1, 1, 1, 1]",
                "slice-parts=3",
                "participation.lost=leave",
                "faults.crash=[{ node = worker-1, at = 500ms }]");

        assertThat(only(Report.Script.class, reports))
                .singleElement()
                .extracting(each -> each.event().text())
                .asString()
                .startsWith("Slice 1 of the server was lost with worker 1.");
    }

    @ParameterizedTest
    @CsvSource({"'[1, 0]', 499999, 1", "'[1, 0]', 750000, 3", "'[1, 0]', 5000000, 16", "'[1, 1]', 3000000, 4"})
    void autoGivesALargeModelMoreParts(String shares, int dimension, int parts) {
        Trial trial = trial("slice-parts=auto", "slice-shares=" + shares, "problem.dimension=" + dimension);

        assertThat(trial.slices().layout().parts()).isEqualTo(parts);
        assertThat(trial.experiment().text().contains("slice-parts"))
                .as("earlier releases do not know the key")
                .isEqualTo(parts > 1);
    }

    @ParameterizedTest
    @CsvSource({"slice-shares=null, needs slices or slice-shares", "problem.dimension=7, more than the 7 coordinates"})
    void partsWithoutRoomAreRefused(String override, String reason) {
        assertThatThrownBy(() -> trial("slice-parts=8", override))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining(reason);
    }
}
