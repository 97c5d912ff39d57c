package laconic.script.channel;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.StandardOpenOption;
import java.util.regex.Pattern;
import laconic.store.BoundedLog;

/**
 * Reads the lines that a script appends to its output file, like {@code tail -f}, without escape codes. A progress bar yields only its last
 * state, and a temporary bar below another yields nothing.
 */
public final class OutputTail implements Closeable {

    private static final int READ_BYTES = 1 << 16;

    /** With this code, tqdm returns from an inner bar to the outer one. */
    private static final String CURSOR_UP = "\033[A";

    private static final Pattern ESCAPE_CODE = Pattern.compile("\\e\\[[0-?]*[ -/]*[@-~]");

    private static final int BAR_LENGTH_MAX = 500;

    private final FileChannel file;
    private final BoundedLog.Place place;
    /** One char for each byte, because a UTF-8 character may be split between two reads. */
    private final StringBuilder line = new StringBuilder();

    private boolean afterCarriageReturn;
    /** The lines by which the cursor is above the lowest one. */
    private int above;

    /** The last state of a bar below the cursor. */
    private String innerBar = "";

    /** Whether {@link #line} is more than a line that has been read before its end was written. */
    private boolean isBar;

    /** Starts at the file's current end. The file stays readable after it is deleted. */
    public OutputTail(BoundedLog log) throws IOException {
        file = FileChannel.open(
                log.path(), StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.READ);
        place = log.newPlace();
    }

    /** The next complete lines; null if nothing was appended. Set {@code last} after the script's exit to get an unterminated line. */
    public synchronized String next(boolean last) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(READ_BYTES);
        if (!file.isOpen() || !place.read(file, bytes) && (!last || line.isEmpty())) {
            return null;
        }
        StringBuilder lines = new StringBuilder();
        if (!bytes.flip().hasRemaining()) {
            end(lines);
        }
        while (bytes.hasRemaining()) {
            char next = (char) (bytes.get() & 0xFF);
            if (next == '\n') {
                end(lines);
            } else if (next != '\r') {
                line.setLength(afterCarriageReturn ? 0 : line.length());
                line.append(next);
                if (next == 'A' && line.indexOf(CURSOR_UP, line.length() - CURSOR_UP.length()) >= 0) {
                    innerBar = line.toString();
                    line.setLength(0);
                    above++;
                }
            }
            afterCarriageReturn = next == '\r';
            isBar |= afterCarriageReturn;
        }
        if (line.length() > READ_BYTES) {
            end(lines);
        }
        return decoded(lines.toString());
    }

    /** The line that the script redraws, or that was already unfinished at the last call; empty for none. */
    public synchronized String bar() {
        String outer = ESCAPE_CODE.matcher(line).replaceAll("");
        String text = outer.isBlank() ? ESCAPE_CODE.matcher(innerBar).replaceAll("") : isBar ? outer : "";
        isBar |= !line.isEmpty();
        return decoded(text.substring(Math.max(0, text.length() - BAR_LENGTH_MAX)))
                .stripTrailing();
    }

    private static String decoded(String bytes) {
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    private void end(StringBuilder lines) {
        String text = ESCAPE_CODE.matcher(line).replaceAll("");
        if (above == 0 || !text.isBlank()) { // Otherwise the cursor only moves down to an inner bar.
            lines.append(text).append('\n');
            innerBar = "";
        }
        above = Math.max(0, above - 1);
        isBar = false;
        line.setLength(0);
    }

    @Override
    public synchronized void close() throws IOException {
        file.close();
    }
}
