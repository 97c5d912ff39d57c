package laconic.report.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import laconic.experiment.BadInputException;
import laconic.experiment.Catalogue;
import laconic.node.Column;
import laconic.report.directory.Run;
import laconic.report.directory.SampleRuns;
import laconic.research.figures.AxisScale;
import laconic.research.figures.FigureFile;
import laconic.research.figures.Legend;
import laconic.research.figures.PaperTable;
import laconic.research.figures.SeedSpread;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the exports for papers: the table marks runs that missed the target, and the figures share their styles. */
class PaperTest {

    @TempDir
    private Path directory;

    /** Its gap is 10^-round · factor, a second and 120 bits a round. */
    private static Run run(String method, long seed, double factor, String stop) {
        double[][] columns = new double[Column.ALL.size()][7];
        for (int i = 0; i < 7; i++) {
            columns[Column.ROUND.ordinal()][i] = i;
            columns[Column.GAP.ordinal()][i] = factor * Double.parseDouble("1e-" + i);
            columns[Column.UP_BITS.ordinal()][i] = 120 * i;
        }
        String experiment = "method.type = " + method + ", stop { " + stop + " }\nseed = " + seed + "\n";
        return new Run(method, method, seed, SampleRuns.rounds(columns), Map.of(), experiment);
    }

    @Test
    void theTableSaysWhoMissedTheTarget() {
        List<Run> runs = new ArrayList<>();
        for (int seed = 1; seed <= 3; seed++) {
            runs.add(run("gd", seed, 1, "gap = 1e-4"));
            runs.add(run("ef21", seed, seed < 3 ? 1 : 200, "gap = 1e-4"));
            runs.add(run("diana", seed, Math.pow(10, 4 + 0.1 * (seed - 2)), "gap = 1e-4"));
        }
        // Diana's logarithms are -2.1, -2 and -1.9: with Student's t of 4.303 the interval is -2 +- 4.303 * 0.1 /
        // sqrt(3).
        assertThat(PaperTable.of(runs, new Legend(List.of())).lines().filter(line -> line.contains("&")))
                .containsExactly(
                        " & \\multicolumn{2}{@{\\quad}c}{to $f(x) - f^\\star$ $\\le 10^{-4}$} & at the end \\\\",
                        " & rounds & bit & $f(x) - f^\\star$ \\\\",
                        "gd & $4$ & $480$ & $1.00 \\cdot 10^{-6}$ \\\\",
                        "ef21 & \\multicolumn{2}{@{\\quad}c}{2 of 3 seeds} & $5.85\\ [0.0029, 12000] \\cdot 10^{-6}$ \\\\",
                        "diana & -- & -- & $0.0100\\ [0.0056, 0.018]$ \\\\");
        assertThat(PaperTable.of(runs, new Legend(List.of())))
                .contains(
                        "% \\caption{Means over 3 seeds (geometric for $f(x) - f^\\star$) with confidence intervals of 95 \\%.}");
        assertThat(PaperTable.of(List.of(run("gd", 1, 1, "rounds = 6")), new Legend(List.of())))
                .contains("gd & $6$ & $720$ & $1.00 \\cdot 10^{-6}$");
    }

    @Test
    void aMethodLooksTheSameInEveryFigure() {
        List<SeedGroup> all = SeedGroup.of(Catalogue.entries(Catalogue.Section.METHODS).stream()
                .map(method -> run(method.name(), 1, 1, "rounds = 6"))
                .toList());
        assertThat(all)
                .extracting(group -> group.style().colour()
                        + Arrays.deepToString(group.style().marker()))
                .doesNotHaveDuplicates();
        SeedGroup alone = SeedGroup.of(List.of(run("mcm", 1, 1, "rounds = 6"))).get(0);
        assertThat(all)
                .filteredOn(group -> group.label().equals("mcm"))
                .extracting(SeedGroup::style)
                .containsExactly(alone.style());
    }

    /** Of one method with several steps, of methods whose own colours are one, and beside a colour that was asked for. */
    @Test
    void curvesDifferInColourAsLongAsThereAreColours() {
        List<Run> runs = new ArrayList<>();
        for (String method : List.of("diana", "ef21", "gd")) {
            for (String step : List.of("0.5", "1", "2")) {
                runs.add(new Run(
                        method + step, method, 1, run(method, 1, 1, "").rounds(), Map.of(), "method.step = " + step));
            }
        }
        assertThat(SeedGroup.of(runs))
                .extracting(group -> group.style().colour())
                .doesNotHaveDuplicates();
        Legend legend = new Legend(List.of(Legend.Entry.parse("diana1=DIANA #D55E00"), Legend.Entry.parse("gd1=GD")));
        assertThat(legend.of(runs))
                .extracting(group -> group.style().colour())
                .hasSize(9)
                .startsWith("#d55e00")
                .doesNotHaveDuplicates();
        assertThat(legend.of(runs.subList(7, 8)).get(0).style())
                .as("GD alone")
                .isEqualTo(legend.of(runs).get(1).style());
        List<CurveStyle> many = CurveStyle.apart(Collections.nCopies(90, new CurveStyle(0)));
        assertThat(many)
                .extracting(style -> style.colour() + Arrays.deepToString(style.marker()))
                .doesNotHaveDuplicates();
    }

    @Test
    void aLegendNamesOrdersAndColours() {
        Legend legend = new Legend(List.of(
                Legend.Entry.parse("mcm=MCM #a0b0c0"),
                Legend.Entry.parse("ef21"),
                Legend.Entry.parse("gd = Gradient descent")));
        List<SeedGroup> two = legend.of(List.of(run("diana", 1, 1, ""), run("gd", 1, 1, ""), run("mcm", 1, 1, "")));
        assertThat(two).extracting(SeedGroup::label).containsExactly("MCM", "Gradient descent", "diana");
        assertThat(two.get(0).style().colour()).isEqualTo("#a0b0c0");
        assertThat(two.get(1).style()).isEqualTo(new CurveStyle(2));
        assertThatThrownBy(() -> legend.of(List.of(run("agd", 1, 1, ""), run("diana", 1, 1, ""))))
                .isInstanceOf(BadInputException.class)
                .hasMessage("--legend names none of these runs, which are agd; diana");
        assertThatThrownBy(() -> Legend.Entry.parse("=EF21")).hasMessageContaining("not of the form LABEL=NAME");
    }

    @Test
    void aLegendNamesTheCurveOfEachSeed() throws IOException {
        Legend legend = new Legend(List.of(Legend.Entry.parse("gd=Gradient descent")));
        FigureFile figure = new FigureFile("gap", "round", SeedSpread.EACH, legend, 200, 150, 8);
        Path csv = directory.resolve("a.csv");

        figure.write(List.of(run("gd", 1, 1, ""), run("gd", 2, 2, ""), run("agd", 3, 1, "")), csv);

        assertThat(Files.readAllLines(csv))
                .contains("\"Gradient descent, seed 1\",0,1", "\"Gradient descent, seed 2\",0,2", "\"agd\",0,1");
    }

    /** Round 0 has sent nothing, which a logarithmic axis has no place for of its own. */
    @Test
    void curvesBeginAtRoundZeroAndEndWithTheRun() throws IOException {
        Run longer = run("gd", 1, 1, "");
        Run shorter = new Run("agd", "agd", 1, longer.rounds().subList(0, 2), Map.of(), "");
        FigureFile figure = new FigureFile("gap", "total-bits", SeedSpread.MEAN, new Legend(List.of()), 200, 150, 8);
        Path csv = directory.resolve("a.csv");
        figure.write(List.of(longer, shorter), csv);
        assertThat(Files.readAllLines(csv)).contains("\"gd\",0,1", "\"gd\",720,1e-6", "\"agd\",0,1", "\"agd\",120,0.1");

        AxisScale log =
                AxisScale.of(new Plot.Axis("bits", "bit", true), java.util.stream.DoubleStream.of(0, 120, 12_000), 0);
        assertThat(log.share(0)).isZero();
        assertThat(log.share(120)).isCloseTo(AxisScale.ZERO_SHARE, org.assertj.core.api.Assertions.within(1e-12));
        assertThat(log.share(12_000)).isCloseTo(1, org.assertj.core.api.Assertions.within(1e-12));
        assertThat(log.ticks(5)).extracting(tick -> tick.text() + tick.raised()).containsExactly("0", "103", "104");
    }
}
