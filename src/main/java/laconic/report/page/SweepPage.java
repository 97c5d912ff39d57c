package laconic.report.page;

import static laconic.report.page.Page.escape;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import laconic.report.directory.Run;

/** Writes a sweep's HTML page: a table of all combinations, the result against each tuned key, and the best runs compared. */
public final class SweepPage {

    /** A table row. The first cell is the name; the best rows are highlighted. */
    public record Line(List<String> cells, boolean best) {}

    private SweepPage() {}

    /**
     * Writes the page atomically.
     *
     * @param remarks sentences on the result
     * @param heads of the table's columns
     * @param runs the best, under the names of their configurations; at least one
     */
    public static void write(
            String title,
            List<String> remarks,
            List<String> heads,
            List<Line> lines,
            List<Plot> plots,
            List<Run> runs,
            Path file)
            throws IOException {
        StringBuilder head = new StringBuilder("<header>\n<p class=\"eyebrow\">Laconic sweep</p>\n<h1>")
                .append(escape(title))
                .append("</h1>\n");
        remarks.forEach(
                each -> head.append("<p class=\"meta\">").append(escape(each)).append("</p>\n"));
        head.append("</header>\n<main>\n");
        for (int k = 0; k < plots.size(); k++) {
            head.append("<section>").append(Page.plot(k)).append("</section>\n");
        }
        head.append("<section><h2>All combinations</h2>\n")
                .append(Tables.table(rows(heads, lines), r -> lines.get(r).best))
                .append("</section>\n<h2>The best side by side</h2>\n");
        Comparison.write(title + " – Laconic", head.toString(), plots, runs, file);
    }

    /** The same table for a terminal, names on the left, numbers on the right. */
    public static String table(List<String> heads, List<Line> lines) {
        return Comparison.aligned(rows(heads, lines));
    }

    private static List<List<String>> rows(List<String> heads, List<Line> lines) {
        return Stream.concat(Stream.of(heads), lines.stream().map(Line::cells)).toList();
    }
}
