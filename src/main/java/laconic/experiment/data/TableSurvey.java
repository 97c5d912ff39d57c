package laconic.experiment.data;

import java.nio.CharBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The first pass over a CSV table: collects statistics of every column, because no single cell determines a column's type. */
final class TableSurvey extends CellReader {
    static final String HEADER =
            "; the header must be right above the samples, and a title may have at most " + Title.LINES_MAX + " lines";

    /** Within this many lines, a line that is too wide may be the real header. */
    private static final int TOP = 5;

    final Path file;
    /** The statistics of each column, over all lines but the first. */
    final List<Column> columns = new ArrayList<>();
    /** The last comment above the table, as NumPy writes a header; empty where there is none. */
    List<String> comment = List.of();

    List<String> first;
    long firstLine;
    /** The number of lines below the first one. */
    int rows;
    /** For each column, whether its word in the first line occurs again below. */
    boolean[] again = {};

    private final long skipped;
    private final List<String> begin = new ArrayList<>();
    private int[] blanks = new int[16];
    private int blank;
    private int width;

    /** @throws DataException if there is no line, or lines have different numbers of cells */
    TableSurvey(Path file, Dialect dialect, Title title) {
        this.file = file;
        skipped = title.lastLine();
        read(file, dialect);
        if (first == null) {
            throw new DataException(file + " holds no samples: it is empty");
        }
        if (rows == 0) {
            column(first.size() - 1);
        }
    }

    private Column column(int i) {
        while (columns.size() <= i) {
            columns.add(new Column());
        }
        return columns.get(i);
    }

    @Override
    void cell(int column, char[] text, int from, int to) {
        if (first == null) {
            begin.add(new String(text, from, to - from));
        } else if (from == to) {
            blanks = blank < blanks.length ? blanks : Arrays.copyOf(blanks, 2 * blank);
            blanks[blank++] = column;
        } else {
            column(column).add(text, from, to, getStartingLineNumber());
            if (column < again.length && !again[column] && first.get(column).length() == to - from) {
                again[column] = first.get(column).contentEquals(CharBuffer.wrap(text, from, to - from));
            }
        }
    }

    @Override
    void row(int cells, long line) {
        if (first == null) {
            begin(line);
        } else if (blank < cells) {
            width = rows == 0 ? cells : width;
            boolean longer = cells == width + 1 && blank > 0 && blanks[blank - 1] == width;
            boolean shorter = cells == width - 1 && column(cells).isEmpty();
            if (cells != width && !longer && !shorter) {
                boolean belowTitle = cells > width && (rows < TOP || width == 1);
                throw new DataException(file + ", line " + line + ": " + cells + (cells == 1 ? " cell" : " cells")
                        + "; the lines before have " + width + (belowTitle ? HEADER : ""));
            }
            for (int i = 0; i < blank; i++) {
                if (blanks[i] < width) {
                    column(blanks[i]).add(new char[0], 0, 0, line);
                }
            }
            if (shorter) {
                column(cells).add(new char[0], 0, 0, line);
            }
            rows++;
        }
        blank = 0;
    }

    /** Handles a line at the top of the file: a comment, a skipped line, or the table's first line. */
    private void begin(long line) {
        if (isComment(begin)) {
            comment = List.copyOf(begin);
        } else if (!isNothing(begin) && line > skipped) {
            first = List.copyOf(begin);
            firstLine = line;
            again = new boolean[first.size()];
        }
        begin.clear();
    }

    static boolean isComment(List<String> cells) {
        return cells.get(0).matches("(?s)#([# ].*)?")
                || cells.size() == 1 && cells.get(0).startsWith("#");
    }

    /** Whether a line is empty, or declares the separator for Excel. */
    static boolean isNothing(List<String> cells) {
        return cells.stream().allMatch(String::isEmpty) || cells.get(0).startsWith("sep=");
    }

    /** Counts the first line as a sample, too. */
    void addFirst() {
        for (int i = 0; i < columns.size(); i++) {
            char[] text = i < first.size() ? first.get(i).toCharArray() : new char[0];
            columns.get(i).addAbove(text, firstLine);
        }
        rows++;
    }
}
