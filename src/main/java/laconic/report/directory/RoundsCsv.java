package laconic.report.directory;

import com.fasterxml.jackson.databind.util.ClassUtil;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import laconic.experiment.Decimal;
import laconic.node.Column;
import laconic.node.Row;

/**
 * Writes and reads {@code rounds.csv}, which has one line of metrics per evaluated round. The header appears atomically, and each row is
 * flushed, so a killed process loses no finished row. The problem's own columns follow the standard ones, from the first row that has them.
 */
public final class RoundsCsv implements Closeable {
    private static final List<String> TABLE =
            Column.ALL.stream().map(Column::key).toList();
    private static final String HEADER = String.join(",", TABLE);

    private final Path file;
    private final List<String> columns;
    private FileChannel channel;
    private Writer out;
    private long lastRound;

    private RoundsCsv(Path file, List<String> columns, long lastRound) throws IOException {
        this.file = file;
        this.columns = new ArrayList<>(columns);
        this.lastRound = lastRound;
        open();
    }

    private void open() throws IOException {
        channel = FileChannel.open(file, StandardOpenOption.APPEND);
        out = new BufferedWriter(Channels.newWriter(channel, StandardCharsets.UTF_8));
    }

    /** The cells of a row by the keys of their columns; unknown values are empty. */
    public static Map<String, String> cells(Row row) {
        Map<String, String> cells = new LinkedHashMap<>();
        for (Column column : Column.ALL) {
            double value = row.get(column);
            cells.put(
                    column.key(),
                    switch (column.kind()) {
                        case TIME, NUMBER -> Decimal.exact(value);
                        case NUMBER_IF_KNOWN -> known(value);
                        case COUNT, COUNT_IF_KNOWN -> Double.isNaN(value) ? "" : Long.toString((long) value);
                    });
        }
        row.further().forEach((name, value) -> cells.put(name, known(value)));
        return cells;
    }

    /** A number as a cell; empty for NaN. */
    static String known(double value) {
        return Double.isNaN(value) ? "" : Decimal.exact(value);
    }

    /**
     * Starts a new file that holds the header only.
     *
     * @throws FileAlreadyExistsException if there is one: another run's rows are never overwritten
     */
    public static RoundsCsv create(Path file) throws IOException {
        if (Files.exists(file)) {
            throw new FileAlreadyExistsException(file.toString());
        }
        AtomicFile.write(file, HEADER + "\n");
        return new RoundsCsv(file, TABLE, -1);
    }

    /**
     * Reopens an interrupted run's file to continue after {@code round}. Later rows and a truncated last line are dropped.
     *
     * @throws InvalidRunException if a line that stays is not a row
     */
    public static RoundsCsv continueAfter(Path file, long round) throws IOException {
        try (TableFile old = new TableFile(file)) {
            if (!Files.exists(file)) {
                throw new NoSuchFileException(file.toString());
            }
            if (!(old.header() + ",").startsWith(HEADER + ",")) {
                throw new InvalidRunException(file + ", line 1: the header differs from \"" + HEADER + "\"");
            }
            long[] last = {-1};
            TableFile.replace(file, out -> {
                out.append(old.header()).append('\n');
                for (String row = old.nextRow(); row != null; row = old.nextRow()) {
                    long number = roundOf(row, file, old.lineNumber());
                    if (number > round) {
                        break;
                    }
                    last[0] = number;
                    out.append(row).append('\n');
                }
            });
            return new RoundsCsv(file, List.of(old.header().split(",")), last[0]);
        }
    }

    private static long roundOf(String row, Path file, long line) throws InvalidRunException {
        String cell = row.substring(0, Math.max(0, row.indexOf(',')));
        try {
            return Long.parseLong(cell);
        } catch (NumberFormatException notANumber) {
            throw new InvalidRunException(
                    file + ", line " + line + ", column round: \"" + cell + "\" is not a whole number");
        }
    }

    /** Adds missing columns, which are empty in earlier rows. Blocks {@link #force} meanwhile. */
    private synchronized void widen(List<String> names) throws IOException {
        out.close();
        columns.addAll(names);
        TableFile.widen(file, String.join(",", columns), names.size());
        open();
    }

    /**
     * The round of a file's last whole row; -1 where there is none.
     *
     * @throws InvalidRunException if a line is not a row
     */
    public static long lastRound(Path file) throws IOException {
        try (RoundsCsv rows = continueAfter(file, Long.MAX_VALUE)) {
            return rows.lastRound();
        }
    }

    public static boolean hasRows(Path file) throws IOException {
        try (TableFile table = new TableFile(file)) {
            return table.nextRow() != null;
        }
    }

    /** The round of the last row; -1 where there is none. */
    public long lastRound() {
        return lastRound;
    }

    /** Waits until all rows are on the disk. */
    public synchronized void force() throws IOException {
        channel.force(true);
    }

    /**
     * Appends one row.
     *
     * @throws IllegalArgumentException if its round is not above the last one
     */
    public void append(Row row) throws IOException {
        if (row.round() <= lastRound) {
            throw new IllegalArgumentException("round " + row.round() + " after round " + lastRound);
        }
        Map<String, String> cells = cells(row);
        List<String> missing =
                cells.keySet().stream().filter(key -> !columns.contains(key)).toList();
        if (!missing.isEmpty()) {
            widen(missing);
        }
        out.write(columns.stream().map(key -> cells.getOrDefault(key, "")).collect(Collectors.joining(",")) + "\n");
        out.flush();
        lastRound = row.round();
    }

    @Override
    public void close() throws IOException {
        out.close();
    }

    /**
     * Reads a file; unknown values are NaN. Of a long file it keeps only {@link ThinnedRows some rows}.
     *
     * @throws InvalidRunException naming file, line and column of the first thing that is wrong
     */
    public static List<Row> read(Path file) throws IOException {
        ThinnedRows rows = new ThinnedRows(Files.size(file));
        forEach(file, rows::add);
        if (rows.all().isEmpty()) {
            throw new InvalidRunException(file + ": there is no row; a run has at least the row of round 0");
        }
        return rows.all();
    }

    /** Takes the table's rows one by one. */
    @FunctionalInterface
    public interface Visitor {
        void visit(Row row) throws IOException;
    }

    /** Visits every row, and fails as {@link #read} does. */
    public static void forEach(Path file, Visitor visitor) throws IOException {
        double before = -1;
        try (CsvReader<CsvRecord> csv = CsvReader.builder()
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                .ofCsvRecord(file)) {
            List<String> header = null;
            for (CsvRecord line : csv) {
                String where = file + ", line " + line.getStartingLineNumber();
                if (header == null) {
                    header = line.getFields();
                    checkHeader(header, where);
                } else if (line.getFieldCount() != header.size()) {
                    throw new InvalidRunException(where + ": " + line.getFieldCount() + " cells where the header has "
                            + header.size() + " columns");
                } else {
                    Row row = row(header, line.getFields(), where);
                    checkRound(row.get(Column.ROUND), before, where);
                    before = row.get(Column.ROUND);
                    visitor.visit(row);
                }
            }
        } catch (CsvParseException broken) {
            throw new InvalidRunException(
                    file + ": " + ClassUtil.getRootCause(broken).getMessage());
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    private static void checkHeader(List<String> header, String where) throws InvalidRunException {
        for (Column column : Column.ALL.subList(0, Column.LIVE_PEERS.ordinal())) { // Older files lack later columns.
            if (!header.contains(column.key())) {
                throw new InvalidRunException(where + ": column " + column.key() + " is missing; needed are " + HEADER);
            }
        }
    }

    private static Row row(List<String> header, List<String> cells, String where) throws InvalidRunException {
        Row row = new Row();
        for (int i = 0; i < cells.size(); i++) {
            String key = header.get(i);
            Column column = Column.of(key);
            if (column != null) {
                row.set(column, value(cells.get(i), key, where));
            } else if (Column.isFree(key)) {
                row.set(key, value(cells.get(i), key, where));
            }
        }
        return row;
    }

    private static double value(String cell, String column, String where) throws InvalidRunException {
        if (cell.isBlank()) {
            return Double.NaN;
        }
        try {
            return Double.parseDouble(cell);
        } catch (NumberFormatException notANumber) {
            throw new InvalidRunException(where + ", column " + column + ": \"" + cell
                    + "\" is not a number; a number or an empty cell is allowed");
        }
    }

    private static void checkRound(double round, double before, String where) throws InvalidRunException {
        if (!(round > before) || round != Math.rint(round)) {
            throw new InvalidRunException(where + ", column round: " + NumberText.number(round, 17)
                    + " is not a whole number above " + NumberText.number(before, 17) + ", the round before");
        }
    }
}
