package laconic.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import laconic.compress.coding.Chunks;
import laconic.compress.coding.SavedState;
import laconic.process.Work;

/**
 * An append-only file of checksummed records, for checkpoints and logs. Only its owner may read it. It begins with its format's name. A
 * record has several parts, and may be longer than an array. Its layout: the parts' total size in the file (8 bytes, little-endian) and a
 * checksum; then each part's length (4 bytes), bytes and checksum. Each checksum (4 bytes) is the CRC-32C of the record's number in the
 * file and of the record's preceding bytes, without other checksums. From format 5 on, the format's number follows the record's.
 *
 * <p>A script reads the round of a worker's checkpoint from the start of the first part: see {@code large_states.py}.
 *
 * <p>Files of the first format do not begin with its name. Their records have one part, shorter than an array: its length (4 bytes), a
 * checksum of that, its bytes, and a checksum of these. They are read and never written.
 */
final class RecordFile implements Closeable {

    private static final String NAME = "laconic ";
    private static final String FORMAT = NAME + SavedState.FORMAT;
    private static final int HEAD_BYTES = Long.BYTES + Integer.BYTES;
    private static final int HEAD_BYTES_FIRST = 2 * Integer.BYTES;

    /** Bytes that are read or written at a time: the JDK copies them to a buffer outside the heap. */
    private static final int CHUNK_BYTES = 1 << 16;

    private static final byte[] ZEROS = new byte[CHUNK_BYTES];

    /** The large parts of a longer record stay in the file until they are needed. */
    private static final int IN_MEMORY_BYTES = 8 << 20;

    private static final int LARGE_PART_BYTES = 1 << 17;

    /** After so many bytes of one record, the file leaves the {@link PageCache}. */
    private static final int CACHED_BYTES = 32 << 20;

    private final Path path;
    private final FileChannel channel;
    private int format = SavedState.FORMAT;
    private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    private long records;
    private long repaired;
    /** The handle that reads the parts which stay in the file; null until there is such a part. */
    private OpenFile lazyFile;

    private RecordFile(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    /** Creates a file, replacing any existing one. */
    static RecordFile create(Path path) throws IOException {
        Files.deleteIfExists(path);
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        FileChannel channel = FileChannel.open(path, options, OwnedDirectory.permissions(path, "rw-------"));
        RecordFile file = new RecordFile(path, channel);
        try {
            file.write(FORMAT.getBytes(StandardCharsets.US_ASCII));
            file.flush();
        } catch (IOException e) {
            file.close();
            throw e;
        }
        return file;
    }

    /** @throws CheckpointException if the file has a later format, or an unknown one */
    static RecordFile read(Path path) throws IOException {
        return open(path, StandardOpenOption.READ);
    }

    /**
     * Opens an existing file, to be read to its end with {@link #nextOrRepair} and then appended to.
     *
     * @throws CheckpointException if the file has a later format, or an unknown one
     */
    static RecordFile extend(Path path) throws IOException {
        return open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    private static RecordFile open(Path path, StandardOpenOption... options) throws IOException {
        RecordFile file = new RecordFile(path, FileChannel.open(path, options));
        byte[] begin = file.fill((int) Math.min(FORMAT.length(), file.size())).array();
        String name = new String(begin, StandardCharsets.US_ASCII);
        for (int format = SavedState.FIRST + 1; format <= SavedState.FORMAT; format++) {
            if (name.equals(NAME + format)) {
                file.format = format;
                return file;
            }
        }
        file.channel.position(0);
        file.format = SavedState.FIRST;
        if (file.isFirstFormat()) {
            return file;
        }
        file.close();
        throw new CheckpointException(
                name.startsWith(NAME) && name.compareTo(FORMAT) > 0
                        ? path + " was written by a later release of Laconic, in the format \"" + name
                                + "\"; this one reads up to \"" + FORMAT + "\""
                        : path + " is not of Laconic, or damaged: it does not begin with \"" + FORMAT + "\"");
    }

    /** Whether a file is of the first format: it is empty, or begins with a length and its checksum. */
    private boolean isFirstFormat() throws IOException {
        if (size() < HEAD_BYTES_FIRST) {
            return size() == 0;
        }
        CRC32C crc = numbered();
        fill(Integer.BYTES, crc);
        boolean is = confirms(crc);
        channel.position(0);
        return is;
    }

    void append(SavedState record) throws IOException {
        CRC32C crc = numbered();
        long length = record.length() + 2L * Integer.BYTES * record.parts().size();
        write(crc, buffer(Long.BYTES).putLong(length).array());
        try (Work work = Work.begin("writing the checkpoint", Work.Kind.ASIDE, length)) {
            long cached = 0;
            for (byte[] part : record.parts()) {
                write(crc, buffer(Integer.BYTES).putInt(part.length).array(), part);
                work.add(part.length);
                cached += part.length;
                if (cached >= CACHED_BYTES) {
                    PageCache.release(path);
                    cached = 0;
                }
            }
        }
        flush();
        records++;
    }

    /** Writes bytes, and a checksum of these and of all that {@code crc} has seen before. */
    private void write(CRC32C crc, byte[]... all) throws IOException {
        for (byte[] bytes : all) {
            crc.update(bytes);
            write(bytes);
        }
        write(buffer(Integer.BYTES).putInt((int) crc.getValue()).array());
    }

    private void write(byte[] bytes) throws IOException {
        for (int at = 0; at < bytes.length; ) {
            int fits = Math.min(chunk.remaining(), bytes.length - at);
            chunk.put(bytes, at, fits);
            at += fits;
            if (!chunk.hasRemaining() && at < bytes.length && Arrays.equals(chunk.array(), ZEROS)) {
                channel.position(channel.position() + CHUNK_BYTES); // The next bytes make this a hole in the file.
                chunk.clear();
            } else if (!chunk.hasRemaining()) {
                flush();
            }
        }
    }

    private void flush() throws IOException {
        chunk.flip();
        while (chunk.hasRemaining()) {
            channel.write(chunk);
        }
        chunk.clear();
    }

    /** Waits until everything is on the disk. */
    void force() throws IOException {
        channel.force(true);
    }

    boolean atEnd() throws IOException {
        return channel.position() == channel.size();
    }

    /** How many records were read or written. */
    long records() {
        return records;
    }

    long position() throws IOException {
        return channel.position();
    }

    long size() throws IOException {
        return channel.size();
    }

    /**
     * The next record.
     *
     * @param what names the record in error messages
     * @throws CheckpointException if the file is cut short or was changed
     */
    SavedState next(String what) throws IOException {
        if (format == SavedState.FIRST) {
            return nextOfFirst(what);
        }
        if (channel.size() - channel.position() < HEAD_BYTES) {
            throw unfinished(what + " is cut short", true);
        }
        CRC32C crc = numbered();
        long length = fill(Long.BYTES, crc).getLong();
        if (!confirms(crc)) {
            throw unfinished(what + " is damaged: the checksum of its length is wrong", onlyZerosFollow());
        }
        if (channel.position() + length > channel.size()) {
            throw unfinished(what + " is cut short", true);
        }
        try (Work work = Work.begin("reading the checkpoint", Work.Kind.ASIDE, length)) {
            return parts(what, length, crc, work);
        }
    }

    private SavedState parts(String what, long length, CRC32C crc, Work work) throws IOException {
        long end = channel.position() + length;
        List<Chunks.Chunk> parts = new ArrayList<>();
        for (long left = length; left > 0; ) {
            int size = fill(Integer.BYTES, crc).getInt();
            left -= 2L * Integer.BYTES + size;
            work.reach(length - left, length);
            boolean fits = size >= 0 && left >= 0;
            parts.add(fits ? part(size, length, crc) : null);
            if (!fits || !confirms(crc)) {
                channel.position(end);
                throw unfinished(what + " is damaged: its checksum is wrong", onlyZerosFollow());
            }
        }
        records++;
        return new SavedState(new Chunks(parts), format, false);
    }

    private Chunks.Chunk part(int size, long recordBytes, CRC32C crc) throws IOException {
        long position = channel.position();
        byte[] bytes = fill(size, crc).array();
        if (size < LARGE_PART_BYTES || recordBytes <= IN_MEMORY_BYTES) {
            return Chunks.Chunk.of(bytes);
        }
        lazyFile = lazyFile == null ? OpenFile.of(path) : lazyFile;
        return new Chunks.Chunk(size, new Chunks.InFile(lazyFile.chunk(position, size), lazyFile::close));
    }

    private SavedState nextOfFirst(String what) throws IOException {
        if (channel.size() - channel.position() < HEAD_BYTES_FIRST) {
            throw unfinished(what + " is cut short", true);
        }
        CRC32C crc = numbered();
        int length = fill(Integer.BYTES, crc).getInt();
        if (!confirms(crc) || length < 0) {
            throw unfinished(what + " is damaged: the checksum of its length is wrong", onlyZerosFollow());
        }
        if (channel.size() - channel.position() < length + (long) Integer.BYTES) {
            throw unfinished(what + " is cut short", true);
        }
        crc = numbered();
        byte[] part = fill(length, crc).array();
        if (!confirms(crc)) {
            throw unfinished(what + " is damaged: its checksum is wrong", onlyZerosFollow());
        }
        records++;
        return new SavedState(List.of(part), format);
    }

    /** Whether the checksum that comes next is that of all that {@code crc} has seen. */
    private boolean confirms(CRC32C crc) throws IOException {
        return fill(Integer.BYTES).getInt() == (int) crc.getValue();
    }

    private ByteBuffer fill(int count, CRC32C crc) throws IOException {
        ByteBuffer bytes = fill(count);
        crc.update(bytes.duplicate());
        return bytes;
    }

    /**
     * The next record, or null at the end. An unfinished last record is truncated, because a crash explains it. Other damage, such as a bad
     * record with others behind it, is an error.
     */
    SavedState nextOrRepair(String what) throws IOException {
        long begin = channel.position();
        if (begin == channel.size()) {
            return null;
        }
        try {
            return next(what);
        } catch (Unfinished e) {
            repaired = channel.size() - begin;
            channel.truncate(begin);
            channel.force(true);
            channel.position(begin);
            return null;
        }
    }

    /** Reads the remaining records, and fails where {@link #nextOrRepair} would. Changes nothing. */
    void check(String what) throws IOException {
        try {
            while (!atEnd()) {
                next(what);
            }
        } catch (Unfinished e) {
            // A crash explains it.
        }
    }

    /** Bytes of an unfinished record that were cut off. */
    long repaired() {
        return repaired;
    }

    /** A record whose writing a crash may have interrupted. */
    private static final class Unfinished extends CheckpointException {

        Unfinished(String message) {
            super(message);
        }
    }

    private CheckpointException unfinished(String problem, boolean byCrash) {
        String message = path + ": " + problem;
        return byCrash ? new Unfinished(message) : new CheckpointException(message);
    }

    /** Whether the rest of the file is zeros. After a crash a file may have its new length, but not its new bytes. */
    private boolean onlyZerosFollow() throws IOException {
        while (!atEnd()) {
            int count = (int) Math.min(CHUNK_BYTES, channel.size() - channel.position());
            for (byte each : fill(count).array()) {
                if (each != 0) {
                    return false;
                }
            }
        }
        return true;
    }

    private ByteBuffer fill(int count) throws IOException {
        ByteBuffer bytes = buffer(count);
        while (bytes.position() < count) {
            bytes.limit(bytes.position() + Math.min(CHUNK_BYTES, count - bytes.position()));
            if (channel.read(bytes) < 0) {
                throw new CheckpointException(path + " became shorter while it was read");
            }
        }
        return bytes.flip();
    }

    private static ByteBuffer buffer(int length) {
        return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    }

    private CRC32C numbered() {
        CRC32C crc = new CRC32C();
        crc.update(buffer(Long.BYTES).putLong(0, records));
        if (format >= 5) { // Else one flipped bit would turn the name into that of format 4.
            crc.update(format);
        }
        return crc;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
