package laconic.command;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import laconic.experiment.BadInputException;
import laconic.node.Column;
import laconic.report.directory.Run;
import laconic.research.figures.FigureFile;
import laconic.research.figures.Legend;
import laconic.research.figures.SeedSpread;
import picocli.CommandLine.Option;

/** The command-line options for exporting a figure for a paper. */
final class FigureOptions {

    /** Each unit's length in points of 1/72 inch. */
    private static final Map<String, Double> UNITS =
            Map.of("in", 72.0, "cm", 72 / 2.54, "mm", 72 / 25.4, "pt", 72 / 72.27);

    private static final Pattern LENGTH = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)\\s*(in|cm|mm|pt)");
    private static final double FLATTER = 0.72;

    @Option(
            names = "--figure",
            paramLabel = "Y:X",
            description =
                    "Draws one quantity against another, such as loss:bytes, gap:total-bits, loss:rounds or gap:bits-per-worker.")
    private String axes;

    @Option(
            names = "--width",
            paramLabel = "LENGTH",
            defaultValue = "3.3in",
            description = "Width of the figure, in in, cm, mm or pt; ${DEFAULT-VALUE} by default.")
    private String width;

    @Option(
            names = "--height",
            paramLabel = "LENGTH",
            description = "Height of the figure; by default 0.72 of its width.")
    private String height;

    @Option(
            names = "--font-size",
            paramLabel = "LENGTH",
            defaultValue = "8pt",
            description = "Font size; ${DEFAULT-VALUE} by default.")
    private String letters;

    @Option(
            names = "--band",
            paramLabel = "BAND",
            defaultValue = "mean",
            description = "For runs that differ in their seed: mean (with a 95 %% confidence interval), median (with "
                    + "quartiles), or each.")
    private SeedSpread band;

    @Option(
            names = "--legend",
            paramLabel = "LABEL=NAME",
            description =
                    "Label, and optionally colour, of a curve and table row, such as 'ef21=EF21 #d55e00'; repeatable, in legend order. Equal labels give equal colours and markers.")
    private List<String> legend = new ArrayList<>();

    boolean asked() {
        return axes != null;
    }

    Legend legend() {
        return new Legend(legend.stream().map(Legend.Entry::parse).toList());
    }

    /**
     * Writes the figure in the format of the file's extension, by default gap or loss against bits. Returns the caption, or empty.
     *
     * @param remarks gets a sentence on each curve that may mislead
     */
    String write(List<Run> runs, Path file, Consumer<String> remarks) throws IOException {
        if (!FigureFile.supports(file)) {
            throw new BadInputException(
                    "--out " + file + " is no name of a figure: it must end in .pdf, .svg, .tex or .csv");
        }
        boolean gap = runs.stream().anyMatch(run -> run.hasValues(Column.GAP));
        String[] both = (asked() ? axes : (gap ? "gap" : "loss") + ":total-bits").split(":", -1);
        if (both.length != 2) {
            throw new BadInputException("--figure " + axes + " is not of the form Y:X, such as gap:total-bits");
        }
        double wide = length("--width", width);
        Legend labels = legend();
        double high = height == null ? FLATTER * wide : length("--height", height);
        FigureFile figure = new FigureFile(both[0], both[1], band, labels, wide, high, length("--font-size", letters));
        try {
            figure.write(runs, file);
            figure.remarks(runs).forEach(remarks);
            return figure.caption(runs);
        } catch (IllegalArgumentException e) {
            throw new BadInputException("--figure " + axes + ": " + e.getMessage(), e);
        }
    }

    private static double length(String option, String text) {
        Matcher length = LENGTH.matcher(text.strip());
        if (!length.matches() || Double.parseDouble(length.group(1)) == 0) {
            throw new BadInputException(
                    option + " " + text + " is not allowed; it must be a length with its unit, such as 3.3in or 84mm");
        }
        return Double.parseDouble(length.group(1)) * UNITS.get(length.group(2));
    }
}
