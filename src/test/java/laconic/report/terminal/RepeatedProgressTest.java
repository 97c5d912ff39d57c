package laconic.report.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import laconic.node.Report;
import laconic.node.Stop;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import org.junit.jupiter.api.Test;

/** Tests which progress lines of training loops go to a file. */
class RepeatedProgressTest {

    private final StringWriter printed = new StringWriter();
    private long seconds;
    private final ProgressLine progress = new ProgressLine(
            new PrintWriter(printed), false, Stop.after(1000), "", false, () -> seconds * 1_000_000_000);

    private void tenSecondsLater(Report report) {
        seconds += 10;
        progress.accept(report);
    }

    private Report ofStep(int step) {
        LoopProgress.Line line = new LoopProgress.Line()
                .set(Field.TIME_S, seconds)
                .set(Field.WORKER, 0)
                .set(Field.STEP, step)
                .set(Field.STEP_S, 0.1)
                .set(Field.WINDOW_S, 10);
        return new Report.Script(1, 0, LoopProgress.parse(line.text()));
    }

    @Test
    void aRoundWithoutNewProgressPrintsNoLineAgain() {
        progress.expect(true, false);
        tenSecondsLater(ofStep(100));
        tenSecondsLater(ofStep(200));
        tenSecondsLater(new Report.RoundClosed(7, 1, new int[] {0}, 0, 0, 0));
        tenSecondsLater(ofStep(300));

        assertThat(printed.toString().lines()).hasSize(2).doesNotHaveDuplicates();
    }
}
