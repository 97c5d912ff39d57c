package laconic.app.training;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import laconic.node.Report;
import laconic.node.RunEvent;
import org.junit.jupiter.api.Test;

/** Tests which of a run's warnings reach the terminal. */
class RunTextTest {

    private static List<String> printedCounts(boolean areMissed, int... counts) {
        StringWriter printed = new StringWriter();
        PrintWriter lines = new PrintWriter(printed);
        RunText text = new RunText(null, null, ShowOptions.of(false), lines, lines);
        int before = 0;
        for (int count : counts) {
            text.show(new Report.Script(1, 0, new RunEvent.Batches(areMissed, count - before, count)), 0);
            before = count;
        }
        return printed.toString()
                .lines()
                .map(line -> line.replaceAll(".* (\\d+) so far\\.", "$1"))
                .toList();
    }

    @Test
    void oneCrashWarnsOfRepeatedBatchesOnlyAFewTimes() {
        assertThat(printedCounts(false, 3, 4, 5, 6, 7, 10, 11, 12, 13, 14)).containsExactly("3", "4", "10");
    }

    @Test
    void eachMissedBatchIsPrinted() {
        assertThat(printedCounts(true, 4, 5, 6)).containsExactly("4", "5", "6");
    }
}
