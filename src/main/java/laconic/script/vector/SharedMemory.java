package laconic.script.vector;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A memory-mapped file of numbers that this JVM shares with a script's process. */
public final class SharedMemory extends Numbers implements Closeable {

    private final FileChannel file;

    public SharedMemory(Path path, long numbers, Precision precision) throws IOException {
        FileChannel opened = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        super(opened.map(FileChannel.MapMode.READ_WRITE, 0, numbers * precision.bytes(), Arena.ofAuto()));
        file = opened;
    }

    /** Releases the memory without waiting for a garbage collection. Neither this JVM nor the process may use it afterwards. */
    public void free() throws IOException {
        file.truncate(0);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
