package laconic.report.directory;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Reader;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a table of the run directory row by row, because a week's table may not fit into memory. A row that a crash has cut short is left out. */
public final class TableFile implements Closeable {

    /** Writes a table's text. */
    @FunctionalInterface
    public interface Content {
        void writeTo(Writer out) throws IOException;
    }

    private static final long UNSYNCED_BYTES_MAX = 16 << 20;

    private final BufferedReader in;
    private final boolean endsWithWholeRow;
    private final String header;
    private String next;
    private long lineNumber = 1;

    /** A missing file has no header and no rows. */
    public TableFile(Path file) throws IOException {
        boolean exists = Files.exists(file);
        endsWithWholeRow = !exists || endsWithLineBreak(file);
        in = new BufferedReader(
                exists
                        ? new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8)
                        : Reader.nullReader());
        header = readHeader();
        next = in.readLine();
    }

    private static boolean endsWithLineBreak(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuffer last = ByteBuffer.allocate(1);
            return channel.read(last, Math.max(0, channel.size() - 1)) == 1 && last.get(0) == '\n';
        }
    }

    /** A quoted name may have a line break. */
    private String readHeader() throws IOException {
        StringBuilder text = new StringBuilder();
        boolean isQuoted = false;
        for (int each = in.read(); each >= 0; each = in.read()) {
            if (each == '\n' && !isQuoted) {
                return text.toString().replaceFirst("\r\\z", "");
            }
            isQuoted ^= each == '"';
            text.append((char) each);
        }
        return "";
    }

    /** Without its line break; empty if the file has no whole header. */
    public String header() {
        return header;
    }

    boolean endsWithWholeRow() {
        return endsWithWholeRow;
    }

    /** Null at the end. */
    public String nextRow() throws IOException {
        String row = next;
        next = in.readLine();
        lineNumber++;
        return next != null || endsWithWholeRow ? row : null;
    }

    /** Of the last row that was read. The header is line 1. */
    long lineNumber() {
        return lineNumber;
    }

    /**
     * Reads on to the first row that begins with a text. If there is none, closes the file. A restarted server sends some reports again, in
     * their order, so one pass finds all rows that a table already has.
     */
    public boolean skipTo(String beginning) throws IOException {
        while (next != null) {
            String row = nextRow();
            if (row != null && row.startsWith(beginning)) {
                return true;
            }
        }
        close();
        return false;
    }

    @Override
    public void close() throws IOException {
        next = null;
        in.close();
    }

    /** Replaces a table atomically. The content may read the old file. No single wait for the disk is long enough to look like a hang. */
    public static void replace(Path file, Content content) throws IOException {
        AtomicFile.write(file, UNSYNCED_BYTES_MAX, bytes -> {
            Writer out = new BufferedWriter(new OutputStreamWriter(bytes, StandardCharsets.UTF_8));
            content.writeTo(out);
            out.flush();
        });
    }

    /** Gives a table a header with further columns, which are empty in its rows. */
    static void widen(Path file, String header, int further) throws IOException {
        String end = ",".repeat(further) + "\n";
        try (TableFile old = new TableFile(file)) {
            replace(file, out -> {
                out.append(header).append('\n');
                for (String row = old.nextRow(); row != null; row = old.nextRow()) {
                    out.append(row).append(end);
                }
            });
        }
    }
}
