package laconic.report.terminal;

import static laconic.process.Work.Kind.ASIDE;
import static laconic.process.Work.Kind.BYTES;
import static laconic.process.Work.Kind.PARTS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import laconic.process.Work;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The progress lines of other tests would give way to this test's terminal. */
@Isolated
class WorkLineTest {
    private static final long GB = 1_000_000_000;

    private static Work.Reading work(String name, Work.Kind kind, long done, long total, int seconds) {
        return new Work.Reading(name, kind, done, total, Duration.ofSeconds(seconds));
    }

    private static String line(Work.Reading... awaited) {
        StringWriter text = new StringWriter();
        new WorkLine(new PrintWriter(text), false).show(List.of(awaited), 0);
        return text.toString().strip();
    }

    @Test
    void aLineHasTheBytesAndTheTimeThatIsLeft() {
        assertThat(line(work("writing", BYTES, 12_400_000_000L, 28 * GB, 40)))
                .isEqualTo("writing: 12.4 of 28.0 GB, about 50 s left");
        assertThat(line(work("writing", BYTES, GB / 100, GB / 2, 5)))
                .isEqualTo("writing: 10.0 of 500.0 MB, about 4 min 5 s left");
        assertThat(line(work("writing", BYTES, 28 * GB, 28 * GB, 150)))
                .isEqualTo("writing: 28.0 of 28.0 GB, 2 min 30 s so far");
        assertThat(line(work("saving", BYTES, 3 * GB, 0, 15))).isEqualTo("saving: 3.0 GB, 15 s so far");
        assertThat(line(work("sending", PARTS, 3, 4, 9))).isEqualTo("sending: 75%, about 3 s left");
        assertThat(line(work("starting", BYTES, 0, 0, 7))).isEqualTo("starting: 7 s so far");
    }

    @Test
    void aLongPhaseShowsItsMostTellingPart() {
        Work.Reading stop = work("stopping", BYTES, 0, 0, 20);
        Work.Reading aside = work("checkpoint", ASIDE, GB, 2 * GB, 30);
        assertThat(line(stop, work("saving", BYTES, 0, 0, 2))).isEqualTo("saving: 2 s so far");
        assertThat(line(aside, stop)).startsWith("checkpoint: 1.0 of 2.0 GB");
        assertThat(line(stop, work("loading", BYTES, 1, GB, 40), aside)).startsWith("loading");
        assertThat(line(aside, work("quick", BYTES, 1, GB, 4))).isEmpty();
    }

    @Test
    void aLogGetsALineEveryFiveSecondsAndLaterFewer() {
        StringWriter text = new StringWriter();
        WorkLine line = new WorkLine(new PrintWriter(text), false);
        for (int second = 0; second <= 75; second++) {
            line.show(List.of(work("x", BYTES, 0, 0, second)), second * GB);
        }
        assertThat(text.toString().lines().map(each -> each.replaceAll("x: | s so far", "")))
                .containsExactly(
                        "5", "10", "15", "20", "25", "30", "35", "40", "45", "50", "56", "1 min 3", "1 min 10");
    }

    @Test
    void onATerminalItTakesThePlaceOfTheProgressLineUntilItEnds() {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        WorkLine line = new WorkLine(out, true);
        RemoteProgress progress = new RemoteProgress(out, true, () -> 0);
        line.show(List.of(), 0);
        line.show(List.of(work("x", BYTES, 0, 0, 5)), 0);
        progress.show("step 1");
        line.show(List.of(), 0);
        progress.show("step 2");
        assertThat(text.toString().replace(ProgressLine.CLEAR, "|")).isEqualTo("|x: 5 s so far||step 2");
    }
}
