package laconic.script.vector;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import laconic.math.ModelSpan;
import laconic.store.TemporaryFolder;

/**
 * Shared memory for some spans of a vector, which lie one behind the other. Its file is as long as the vector, but sparse. So it takes
 * only the memory of the spans that one round places in it.
 */
public final class Window {

    /** A span of the vector, and the index in the memory at which it begins. */
    public record Placed(ModelSpan span, long at) {}

    /** Space that must stay free in shared memory. Otherwise the file goes to disk. */
    private static final long SPARE_BYTES = 1L << 30;

    private static final int ZEROS_BYTES = 1 << 17;

    private final Path path;
    private final RandomAccessFile file;
    private final SharedMemory memory;
    private final long entryBytes;
    private final long dimension;
    private final TreeMap<Long, Placed> placed = new TreeMap<>();

    /** The numbers that are placed, and those for which the file has memory. */
    private long used;

    private long allocated;

    /** @param folder null for shared memory, if that has room for the whole vector */
    public Window(Path folder, long dimension, Precision precision) throws IOException {
        this.dimension = dimension;
        entryBytes = precision.bytes();
        path = Files.createTempFile(folder == null ? folderFor(entryBytes * dimension) : folder, "laconic-vector-", "");
        file = new RandomAccessFile(path.toFile(), "rw");
        file.setLength(entryBytes * dimension);
        memory = new SharedMemory(path, dimension, precision);
    }

    private static Path folderFor(long bytes) throws IOException {
        Path folder = TemporaryFolder.inMemory();
        return Files.getFileStore(folder).getUsableSpace() >= bytes + SPARE_BYTES ? folder : TemporaryFolder.onDisk();
    }

    public Path path() {
        return path;
    }

    public SharedMemory memory() {
        return memory;
    }

    /** The places of a span's coordinates, in their order. Coordinates without a place get one. */
    public List<Placed> place(ModelSpan span) throws IOException {
        List<Placed> parts = new ArrayList<>();
        for (long from = span.from(); from < span.to(); ) {
            Map.Entry<Long, Placed> before = placed.floorEntry(from);
            Placed around =
                    before != null && before.getValue().span.to() > from ? before.getValue() : add(from, span.to());
            parts.add(new Placed(
                    new ModelSpan(from, Math.min(span.to(), around.span.to())), around.at + from - around.span.from()));
            from = around.span.to();
        }
        return parts;
    }

    private Placed add(long from, long limit) throws IOException {
        Long next = placed.higherKey(from);
        Placed added = new Placed(new ModelSpan(from, next == null ? limit : Math.min(next, limit)), used);
        allocate(used + added.span.length());
        used += added.span.length();
        placed.put(from, added);
        return added;
    }

    /** A full disk must fail here, and not in the mapping. */
    private void allocate(long numbers) throws IOException {
        if (numbers > allocated) {
            byte[] zeros = new byte[ZEROS_BYTES];
            file.seek(entryBytes * allocated);
            for (long left = entryBytes * (numbers - allocated); left > 0; left -= zeros.length) {
                file.write(zeros, 0, (int) Math.min(left, zeros.length));
            }
            allocated = numbers;
        }
    }

    /** Forgets the places, but leaves their values. Frees the memory that an earlier, much larger round has needed. */
    public void clear() throws IOException {
        if (allocated - 2L * used > dimension / 8) {
            file.setLength(entryBytes * used);
            file.setLength(entryBytes * dimension);
            allocated = used;
        }
        placed.clear();
        used = 0;
    }

    /** Removes the file. Its memory is free when both ends have dropped their mappings. */
    public void discard() throws IOException {
        memory.close();
        file.close();
        Files.deleteIfExists(path);
    }
}
