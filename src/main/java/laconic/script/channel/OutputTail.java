package laconic.script.channel;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Pattern;

/**
 * Reads the lines that a script appends to its output file, like {@code tail -f}, without escape codes. A progress bar yields only its last
 * state, and a temporary bar below another yields nothing.
 */
public final class OutputTail implements Closeable {

    private static final int READ_BYTES = 1 << 16;

    /** With this code, tqdm returns from an inner bar to the outer one. */
    private static final String CURSOR_UP = "\033[A";

    private static final Pattern ESCAPE_CODE = Pattern.compile("\\e\\[[0-?]*[ -/]*[@-~]");

    private final FileChannel file;
    /** One char for each byte, because a UTF-8 character may be split between two reads. */
    private final StringBuilder line = new StringBuilder();

    private boolean afterCarriageReturn;
    /** The lines by which the cursor is above the lowest one. */
    private int above;

    /** Starts at the file's current end. The file stays readable after it is deleted. */
    public OutputTail(Path path) throws IOException {
        file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.READ);
        file.position(file.size());
    }

    /** The next complete lines; null if nothing was appended. Set {@code last} after the script's exit to get an unterminated line. */
    public synchronized String next(boolean last) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(READ_BYTES);
        if (!file.isOpen() || file.read(bytes) <= 0 && (!last || line.isEmpty())) {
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
                    line.setLength(0);
                    above++;
                }
            }
            afterCarriageReturn = next == '\r';
        }
        if (line.length() > READ_BYTES) {
            end(lines);
        }
        return new String(lines.toString().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    private void end(StringBuilder lines) {
        String text = ESCAPE_CODE.matcher(line).replaceAll("");
        if (above == 0 || !text.isBlank()) { // Otherwise the cursor only moves down to an inner bar.
            lines.append(text).append('\n');
        }
        above = Math.max(0, above - 1);
        line.setLength(0);
    }

    @Override
    public synchronized void close() throws IOException {
        file.close();
    }
}
