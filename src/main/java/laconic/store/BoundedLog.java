package laconic.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A text file that is only appended to, and that loses its middle when it grows too long. A {@link #gap} line then stands there. The file
 * is shortened in place, because a script may have it open.
 */
public final class BoundedLog {

    /** A file that passes this size keeps its first half, and its last quarter. */
    private static final long BYTES_MAX = 32 << 20;

    private static final int BLOCK_BYTES = 1 << 16;

    /** {@code laconic logs} counts lines by it, so this is a format. */
    private static final Pattern GAP = Pattern.compile("\\[Laconic has left out (\\d{1,15}) lines? here\\.]");

    /** A reader's place. It stays at the same text when the file is shortened, or else moves to the gap. */
    public final class Place {
        private long offset;

        public void moveToEnd() {
            synchronized (BoundedLog.this) {
                offset = path.toFile().length();
            }
        }

        /** Reads on from here. Returns whether there was more. */
        public boolean read(FileChannel file, ByteBuffer into) throws IOException {
            synchronized (BoundedLog.this) {
                int count = Math.max(0, file.read(into, offset));
                offset += count;
                return count > 0;
            }
        }

        /** The end of the text that follows this place. */
        public String last(int bytesMax) throws IOException {
            synchronized (BoundedLog.this) {
                try (FileChannel file = FileChannel.open(path)) {
                    ByteBuffer last = ByteBuffer.allocate(bytesMax);
                    file.read(last, Math.max(offset, file.size() - bytesMax));
                    return StandardCharsets.UTF_8.decode(last.flip()).toString();
                }
            }
        }
    }

    private final Path path;
    private final long bytesMax;
    private final List<Place> places = new ArrayList<>();

    public BoundedLog(Path path) {
        this(path, BYTES_MAX);
    }

    public BoundedLog(Path path, long bytesMax) {
        this.path = path;
        this.bytesMax = bytesMax;
    }

    public Path path() {
        return path;
    }

    /** A place at the file's present end. */
    public synchronized Place newPlace() {
        Place place = new Place();
        place.moveToEnd();
        places.add(place);
        return place;
    }

    /** The line that stands for so many others, with its line break. */
    public static String gap(long lines) {
        return "[Laconic has left out " + lines + (lines == 1 ? " line" : " lines") + " here.]\n";
    }

    /** For how many others a line stands; empty unless it is a {@link #gap}. */
    public static OptionalLong linesInGap(String line) {
        Matcher gap = line.startsWith("[Laconic") ? GAP.matcher(line) : null;
        return gap != null && gap.matches() ? OptionalLong.of(Long.parseLong(gap.group(1))) : OptionalLong.empty();
    }

    /** Does nothing unless the file is too long. Workers of {@code laconic.serve} may share a file, so all logs take turns. */
    public synchronized void shorten() throws IOException {
        if (path.toFile().length() > bytesMax) {
            synchronized (BoundedLog.class) {
                try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                    if (file.size() > bytesMax) {
                        cut(file);
                    }
                }
            }
        }
    }

    private void cut(FileChannel file) throws IOException {
        long head = nextLine(file, bytesMax / 2);
        long tail = nextLine(file, file.size() - bytesMax / 4);
        String gap = (read(file, head - 1).get() == '\n' ? "" : "\n") + gap(lines(file, head, tail));
        long shift = tail - head - file.write(StandardCharsets.UTF_8.encode(gap), head);
        long from = tail;
        // A script may be appending. So the copy goes on to the very end, and the cut follows at once.
        for (ByteBuffer block = read(file, from); block.hasRemaining(); block = read(file, from)) {
            from += file.write(block, from - shift);
        }
        file.truncate(from - shift);
        places.forEach(
                place -> place.offset = place.offset >= tail ? place.offset - shift : Math.min(place.offset, head));
    }

    private static ByteBuffer read(FileChannel file, long from) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(Math.clamp(file.size() - from, 0, BLOCK_BYTES));
        file.read(block, from);
        return block.flip();
    }

    /** Where the next line begins, or {@code from} if that line is far. */
    private long nextLine(FileChannel file, long from) throws IOException {
        ByteBuffer block = read(file, from - 1);
        for (int k = 0; k < Math.min(block.limit(), bytesMax / 16); k++) {
            if (block.get(k) == '\n') {
                return from + k;
            }
        }
        return from;
    }

    /** A gap counts as the lines for which it stands. */
    private static long lines(FileChannel file, long from, long to) throws IOException {
        long lines = 0;
        StringBuilder beginning = new StringBuilder();
        for (long at = from; at < to; ) {
            for (ByteBuffer block = read(file, at); block.hasRemaining() && at < to; at++) {
                char next = (char) block.get();
                if (next == '\n') {
                    lines += linesInGap(beginning.toString()).orElse(1);
                    beginning.setLength(0);
                } else if (beginning.length() < 64) {
                    beginning.append(next);
                }
            }
        }
        return Math.max(1, lines);
    }
}
