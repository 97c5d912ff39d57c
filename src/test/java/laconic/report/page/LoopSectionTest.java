package laconic.report.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.WorkerNames;
import org.junit.jupiter.api.Test;

class LoopSectionTest {

    private static LoopProgress.Line line(double seconds, int worker, double share) {
        return new LoopProgress.Line()
                .set(Field.TIME_S, seconds)
                .set(Field.WORKER, worker)
                .set(Field.STEP, 10 * seconds)
                .set(Field.TRAIN_LOSS, 1 / seconds)
                .set(Field.STEP_SHARE, share)
                .set(Field.WINDOW_S, 5);
    }

    private final LoopSection report = new LoopSection(
            new LoopProgress(List.of(line(5, 0, 0.75), line(5, 1, 0.25), line(6, 0, 1), line(6, 1, 0))),
            List.of(),
            new WorkerNames(Map.of(1, new WorkerNames.Name("b", "<Lima>"))));

    @Test
    void theLossIsTheFirstCurve() {
        assertThat(report.plots().get(0).title()).isEqualTo("Training loss against steps");
        assertThat(report.sections()).containsSubsequence("Training", Page.plot(0), "Workers", Page.plot(1));
    }

    @Test
    void aShareDoesNotFallToZeroAtTheEnd() {
        assertThat(report.plots().get(1).curves().get(1).y()).containsExactly(25);
    }

    @Test
    void norDoesItInTheReportsAfterABreak() {
        List<LoopProgress.Line> lines = List.of(
                line(5, 0, 0.75),
                line(5, 1, 0.25),
                line(6, 0, 1),
                line(6, 1, 0),
                line(7, 0, 1).set(Field.STEP, 60),
                line(7, 1, 0).set(Field.STEP, 58));

        Plot shares = new LoopSection(new LoopProgress(lines), List.of(), WorkerNames.NONE)
                .plots()
                .get(1);

        assertThat(shares.curves().get(1).y()).containsExactly(25);
    }

    @Test
    void aCurveIsNotDrawnAcrossAnAbsence() {
        LoopProgress progress = new LoopProgress(
                List.of(line(5, 0, 0.5), line(5, 1, 0.5), line(8, 0, 1), line(10, 0, 0.5), line(10, 1, 0.5)));

        List<Plot.Curve> losses = new LoopSection(progress, List.of(), WorkerNames.NONE)
                .plots()
                .get(0)
                .curves();

        assertThat(losses.get(0).y()).containsExactly(0.2, 0.125, 0.1);
        assertThat(losses.get(1).y()).containsExactly(0.2, Double.NaN, 0.1);
    }

    @Test
    void theTableHasTheWorkersNames() {
        assertThat(report.sections()).contains(">worker 0</th>", ">&lt;Lima&gt;</th>");
    }

    @Test
    void manyWorkersHaveThreeCurvesThatCoverAllAndAFoldedTable() {
        LoopProgress progress = new LoopProgress(IntStream.range(0, 64)
                .mapToObj(worker -> line(5, worker, 1.0 / 64).set(Field.TRAIN_LOSS, worker))
                .toList());
        LoopSection many = new LoopSection(progress, List.of(), WorkerNames.NONE);

        assertThat(many.plots().get(0).curves()).extracting(it -> it.y()[0]).containsExactly(31.0, 0.0, 63.0);
        assertThat(many.sections()).containsSubsequence("<details>", ">worker 63</th>", "</details>");
    }
}
