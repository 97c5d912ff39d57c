package laconic.experiment.data;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Opens a data file, unpacks gzip, skips a byte order mark, and explains I/O errors. Gzip is detected by content, not by name. */
final class DataFile {
    static final int BUFFER = 1 << 16;
    private static final int GZIP_MAGIC = 0x1f8b;
    /** Replaces bytes that cannot be decoded. It is no character, so no valid text has it. */
    static final char UNREADABLE = '\uffff';

    private DataFile() {}

    /**
     * The unpacked contents, which the caller closes; text that has a byte order mark is in UTF-8, without it.
     *
     * @param needed what the file should be, for the error message
     * @throws DataException if the path is a directory
     */
    static InputStream open(Path file, String needed) throws IOException {
        InputStream in = unpacked(file, needed);
        Charset marked = marked(in);
        return marked == null || marked == StandardCharsets.UTF_8
                ? in
                : new ByteArrayInputStream(new String(in.readAllBytes(), marked).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * The text of a file, which the caller closes; {@link #UNREADABLE} replaces bytes that its encoding cannot decode.
     *
     * @param encoding of a text without a byte order mark
     */
    static Reader text(Path file, String needed, Charset encoding) throws IOException {
        InputStream in = unpacked(file, needed);
        Charset marked = marked(in);
        return new InputStreamReader(
                in,
                (marked == null ? encoding : marked)
                        .newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .onUnmappableCharacter(CodingErrorAction.REPLACE)
                        .replaceWith(String.valueOf(UNREADABLE)));
    }

    /** The encoding that the file's byte order mark indicates, or else the given one. */
    static Charset encoding(Path file, Charset other) {
        try (InputStream in = unpacked(file, "a text")) {
            Charset marked = marked(in);
            return marked == null ? other : marked;
        } catch (IOException e) {
            throw explain(file, "a text", "at its beginning", e);
        }
    }

    private static InputStream unpacked(Path file, String needed) throws IOException {
        if (Files.isDirectory(file)) {
            throw new DataException(file + " is a directory: " + needed + " is needed");
        }
        InputStream raw = new BufferedInputStream(Files.newInputStream(file), BUFFER);
        try {
            raw.mark(2);
            int magic = raw.read() << 8 | raw.read();
            raw.reset();
            return magic == GZIP_MAGIC ? new BufferedInputStream(new GZIPInputStream(raw, BUFFER), BUFFER) : raw;
        } catch (IOException e) {
            raw.close();
            throw e;
        }
    }

    /** Skips a byte order mark and returns its encoding; null if there is none. */
    private static Charset marked(InputStream in) throws IOException {
        in.mark(3);
        byte[] first = in.readNBytes(3);
        String begin = new String(first, StandardCharsets.ISO_8859_1);
        Charset marked = begin.startsWith("\u00ef\u00bb\u00bf")
                ? StandardCharsets.UTF_8
                : begin.startsWith("\u00fe\u00ff")
                        ? StandardCharsets.UTF_16BE
                        : begin.startsWith("\u00ff\u00fe") ? StandardCharsets.UTF_16LE : null;
        if (marked != StandardCharsets.UTF_8) {
            in.reset();
            in.skipNBytes(marked == null ? 0 : 2);
        }
        return marked;
    }

    /**
     * Turns an I/O error into a message for the user.
     *
     * @param place the read position, as in "after line 12"
     */
    static DataException explain(Path file, String needed, String place, IOException e) {
        String problem = switch (e) {
            case NoSuchFileException _ -> " does not exist: " + needed + " is needed";
            case AccessDeniedException _ -> " cannot be read: permission is denied";
            case EOFException _ -> ", " + place + ": the gzip file is truncated; a complete one is needed";
            case ZipException _ -> ", " + place + ": the gzip file is damaged (" + e.getMessage() + ")";
            default -> " cannot be read: " + e.getMessage();
        };
        return new DataException(file + problem, e);
    }
}
