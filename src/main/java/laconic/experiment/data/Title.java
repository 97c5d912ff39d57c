package laconic.experiment.data;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Detects title lines above a CSV table's header that must be skipped, such as {@code Sales 2024,,,}. */
final class Title extends CellReader {

    static final int LINES_MAX = 5;

    /** @param filled its cells that are not empty */
    private record Line(long number, int cells, List<String> filled) {

        boolean hasNumber() {
            return filled.stream().anyMatch(Header::isNumber);
        }
    }

    private final List<Line> lines = new ArrayList<>();
    private final List<String> cells = new ArrayList<>();
    private final int count;

    Title(Path file, Dialect dialect) {
        read(file, dialect);
        count = first(this::isHeader).orElse(first(this::isFirstSample).orElse(0));
    }

    private OptionalInt first(IntPredicate is) {
        return IntStream.range(0, Math.min(LINES_MAX + 1, lines.size() - 1))
                .filter(is)
                .findFirst();
    }

    private int width() {
        return lines.getLast().cells;
    }

    /** Whether this line is a header: it has a name for nearly every column, and the lines above it do not. */
    private boolean isHeader(int at) {
        int names = lines.get(at).filled.size();
        return !lines.get(at).hasNumber()
                && names >= Math.max(2, width() - 1)
                && lines.get(at + 1).hasNumber()
                && lines.subList(0, at).stream().allMatch(each -> each.filled.size() < names || each.cells > width());
    }

    /** Above samples without a header, only a single text is surely a title. */
    private boolean isFirstSample(int at) {
        return width() > 2
                && lines.get(at).hasNumber()
                && lines.subList(0, at).stream().allMatch(each -> each.filled.size() == 1 && !each.hasNumber());
    }

    @Override
    void cell(int column, char[] text, int from, int to) {
        cells.add(new String(text, from, to - from));
    }

    @Override
    void row(int width, long line) {
        if (!TableSurvey.isComment(cells) && !TableSurvey.isNothing(cells)) {
            lines.add(new Line(
                    line, width, cells.stream().filter(cell -> !cell.isEmpty()).toList()));
        }
        cells.clear();
    }

    @Override
    boolean hasEnough() {
        return lines.size() > LINES_MAX + 2;
    }

    /** The number of the last line of the title; 0 without one. */
    long lastLine() {
        return count == 0 ? 0 : lines.get(count - 1).number;
    }

    /** The title's text for the user; empty without a title. */
    String text() {
        return count == 0
                ? ""
                : "'" + String.join(" ", lines.get(0).filled) + "'" + (count == 1 ? " in line " : ", up to line ")
                        + lastLine() + (count == 1 ? "" : ",") + " is skipped";
    }
}
