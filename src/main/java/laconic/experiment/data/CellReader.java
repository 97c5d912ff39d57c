package laconic.experiment.data;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Iterator;

/** The base of CSV and TSV readers: splits a file into cells, line by line, and passes each trimmed cell to a subclass. */
abstract class CellReader extends AbstractBaseCsvCallbackHandler<Boolean> {

    /** A cell's line and text, for error messages. */
    record Place(long line, String text) {}

    private boolean blanks;
    private int next;

    /** A cell; empty where {@code from} is {@code to}. */
    abstract void cell(int column, char[] text, int from, int to);

    /** Called at the end of a line that had this many cells. */
    abstract void row(int cells, long line);

    /** Whether the rest of the file is not needed. */
    boolean hasEnough() {
        return false;
    }

    /**
     * Reads a file.
     *
     * @throws DataException if it is no table
     */
    final void read(Path file, Dialect dialect) {
        blanks = dialect.separator() == ' ';
        try (Reader text = DataFile.text(file, Table.NEEDED, dialect.encoding());
                CsvReader<Boolean> csv = CsvReader.builder()
                        .fieldSeparator(dialect.separator())
                        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .trimWhitespacesAroundQuotes(true)
                        .allowUnclosedQuote(false)
                        .build(this, text)) {
            for (Iterator<Boolean> rows = csv.iterator(); !hasEnough() && rows.hasNext(); ) {
                rows.next();
            }
        } catch (IOException e) {
            throw DataFile.explain(file, Table.NEEDED, "in its text", e);
        } catch (UncheckedIOException e) {
            throw DataFile.explain(file, Table.NEEDED, "in its text", e.getCause());
        } catch (CsvParseException e) {
            if (e.getCause() instanceof DataException found) {
                throw found;
            }
            throw new DataException(file + ": " + e.getMessage(), e);
        }
    }

    @Override
    protected final void handleField(int field, char[] text, int offset, int length, boolean quoted) {
        int from = offset;
        int to = offset + length;
        while (from < to && blank(text[from])) {
            from++;
        }
        while (from < to && blank(text[to - 1])) {
            to--;
        }
        if (from < to || quoted || !blanks) {
            cell(next++, text, from, to);
        }
    }

    /** Whether a character is blank. Spreadsheets write no-break spaces, and joined files have byte order marks inside. */
    private static boolean blank(char c) {
        return c <= ' ' || c == '\u00a0' || c == '\u202f' || c == '\ufeff';
    }

    @Override
    protected final Boolean buildRecord() {
        int cells = next;
        next = 0;
        if (cells > 0) {
            row(cells, getStartingLineNumber());
        }
        return true;
    }
}
