package laconic.script.vector;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A memory-mapped file of numbers that this JVM shares with a script's process. */
public final class SharedMemory extends Numbers implements Closeable {

    private final FileChannel file;

    public SharedMemory(Path path, long numbers, Precision precision) throws IOException {
        file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        for (long at = 0; at < numbers; at += BUFFER) {
            add(file.map(
                    FileChannel.MapMode.READ_WRITE,
                    at * precision.bytes(),
                    Math.min(BUFFER, numbers - at) * precision.bytes()));
        }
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
