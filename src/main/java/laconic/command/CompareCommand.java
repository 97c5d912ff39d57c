package laconic.command;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import laconic.experiment.BadInputException;
import laconic.process.ExitCodes;
import laconic.report.JsonLine;
import laconic.report.directory.Run;
import laconic.report.directory.RunDirectory;
import laconic.report.directory.ValidationCurve;
import laconic.report.page.Comparison;
import laconic.report.terminal.ProgressLine;
import laconic.research.figures.PaperTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code laconic compare}: compares finished runs in a table, an HTML page or a figure. */
@Command(name = "compare", description = "Compares several runs on one page and in one table.")
final class CompareCommand extends JsonCommand {

    @Parameters(
            arity = "1..*",
            paramLabel = "RUN",
            description = "Run directories, or sweep directories, of which the best runs are taken.")
    private List<Path> directories;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            defaultValue = "comparison.html",
            description =
                    "The page; ${DEFAULT-VALUE} by default. A name ending in .tex gives a LaTeX table instead; with "
                            + "--figure, .pdf, .svg, .tex (pgfplots) or .csv gives a figure.")
    private Path page;

    @Mixin
    private FigureOptions figure;

    @Override
    public Integer call() throws IOException {
        Map<Path, Run> runs = new LinkedHashMap<>();
        List<Path> unfinished =
                directories.stream().filter(RunDirectory::isUnfinished).toList();
        boolean others = unfinished.size() < directories.size();
        if (others && !unfinished.isEmpty()) {
            warn("not ended, and left out: "
                    + unfinished.stream().map(Path::toString).collect(Collectors.joining(", ")));
        }
        for (Path directory : directories.stream()
                .filter(each -> !others || !unfinished.contains(each))
                .toList()) {
            runs.putAll(
                    SweepFile.isIn(directory)
                            ? SweepFile.read(directory).runs(directory)
                            : Map.of(directory, ValidationCurve.addTo(RunDirectory.read(directory), directory)));
        }
        List<Run> all = List.copyOf(runs.values());
        String caption;
        try {
            caption = write(all);
        } catch (IOException e) {
            throw new BadInputException("--out " + page + " cannot be written (" + e + ")", e);
        }
        PrintWriter out = out();
        if (json) {
            for (Map.Entry<Path, Run> each : runs.entrySet()) {
                out.println(JsonLine.of(each.getValue(), each.getKey()));
            }
        } else {
            out.print(Comparison.table(all));
            out.println();
            out.println((figure.asked() ? "figure: " : page.toString().endsWith(".tex") ? "table: " : "page: ") + page);
            if (!caption.isEmpty()) {
                out.println("caption: " + caption);
            }
        }
        return ExitCodes.DONE;
    }

    private void warn(String sentence) {
        ProgressLine.notices(false, err()).accept("warning: " + sentence);
    }

    /** Returns the figure's caption. */
    private String write(List<Run> runs) throws IOException {
        if (figure.asked()) {
            if (!spec.commandLine().getParseResult().hasMatchedOption("--out")) {
                throw new BadInputException(
                        "--figure needs --out FILE, whose name ends in .pdf, .svg, .tex or .csv, such as --out figure.pdf");
            }
            return figure.write(runs, page, this::warn);
        }
        if (page.toString().endsWith(".tex")) {
            Files.writeString(page, PaperTable.of(runs, figure.legend()));
        } else {
            Comparison.write(runs, page);
            Comparison.remarksOnCurves(runs).forEach(this::warn);
        }
        return "";
    }
}
