package laconic.command.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.OptionalDouble;
import laconic.experiment.LinkRate;
import org.junit.jupiter.api.Test;

/** Tests what {@code laconic try} prints and draws. */
class PrintedLinesTest {

    private static final LinkRate LINK = new LinkRate(2e6);

    private static final Comparison COMPARISON = comparison(0.11);

    private static Comparison comparison(double measuredStep) {
        return new Comparison(
                outcome(70, 0.5, 20e6),
                outcome(70, 1.25, 0),
                outcome(74.7, 4.5, 56e6),
                outcome(3200, 0.45, 2.4e9),
                new RingAllReduce(3, 250_000, LINK),
                0.1,
                measuredStep);
    }

    private static Outcome outcome(double seconds, double loss, double bytes) {
        return new Outcome(new double[] {0, seconds}, new double[] {4.6, loss}, bytes);
    }

    @Test
    void theTableMarksTheComputedFigures() {
        assertThat(COMPARISON.table().stream().map(line -> line.strip().replaceAll("  +", " | ")))
                .containsSubsequence(
                        "Laconic, 3 machines | 0.500 | 1 min 10 s | 20 MB",
                        "one machine, same time | 1.250 | 1 min 10 s* | 0 B*",
                        "all-reduce, same batches | 0.450 | 53 min 20 s* | 2.4 GB*")
                .anyMatch(line -> line.startsWith("Steps were padded to 0.1 s"))
                .anyMatch(line -> line.contains("takes 5.3 s a step with links of 2 Mbit/s"));
    }

    @Test
    void thePictureMarksOnlyWhatHasHappened() {
        OptionalDouble killed = OptionalDouble.of(15);

        assertThat(new Picture(COMPARISON, killed, OptionalDouble.of(40)).svg())
                .contains("one is killed", "and returns", "0.50, 20 MB sent")
                .doesNotContain("NaN");
        assertThat(new Picture(COMPARISON, killed, OptionalDouble.empty()).svg())
                .doesNotContain("and returns");
    }

    @Test
    void aScriptsRehearsalIsComparedWithAllReduce() {
        RunFigures run = new RunFigures(2, 1_000_000, 25, 100, 0.2, 0.8, 4, 8e6);

        assertThat(LinkReport.lines(run, LINK))
                .contains(
                        "  sync interval  4 steps, or 1 s",
                        "  training       80% of the time, at 0.2 s a step",
                        "  sent           8 MB in 25 s",
                        "  sent           800 MB, which is 100 times as much",
                        "  time           at least 26 min 40 s, at 16 s a step");
        assertThat(LinkReport.lines(run, LinkRate.UNLIMITED)).noneMatch(line -> line.contains("at least"));
    }

    @Test
    void theScreenHidesTheTokenAndShowsAnotherMachinesErrors() {
        StringWriter printed = new StringWriter();
        PrintWriter writer = new PrintWriter(printed);
        Screen screen = new Screen(writer, writer, false);

        screen.onLineOfFirst(writer, "On each other machine, run:");
        screen.onLineOfFirst(writer, "  LACONIC_TOKEN=lac1_secret laconic join train.py");
        screen.onLineOfFirst(writer, "  the experiment injects faults");
        screen.onLineOfFirst(writer, "step 1");
        screen.onLineOfOther("B", "step 1");
        screen.onLineOfOther("B", "laconic: no memory");

        assertThat(screen.token()).contains("lac1_secret");
        assertThat(printed.toString().lines()).containsExactly("step 1", "machine B: laconic: no memory");
    }

    @Test
    void onlyTheTableOfSlowedStepsNamesTheLoad() {
        assertThat(COMPARISON.table()).noneMatch(line -> line.contains("load"));
        assertThat(comparison(0.4).table()).anyMatch(line -> line.matches(".*took 0.4 s, not 0.1 s.*load.*"));
    }

    @Test
    void aLongSilenceGetsASignOfLife() {
        StringWriter printed = new StringWriter();
        Screen screen = new Screen(new PrintWriter(printed), new PrintWriter(printed), false);

        screen.breakSilence(System.nanoTime() - Duration.ofMinutes(1).toNanos());
        assertThat(printed.toString()).isEmpty();
        screen.breakSilence(System.nanoTime() + Duration.ofMinutes(1).toNanos());
        assertThat(printed.toString()).startsWith("still working; this computer has a load of ");
    }
}
