package laconic.job.code;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Python's cache of compiled modules. Python would take a stale entry for a correction of equal size and time. */
final class Bytecode {

    private Bytecode() {}

    static boolean isFolder(Path path) {
        return path.endsWith(FileNames.BYTECODE_FOLDER) && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
    }

    /** Deletes the bytecode of the file's folder. A cache that belongs to another user stays. */
    static void deleteBeside(Path file) throws IOException {
        Path cache = file.resolveSibling(FileNames.BYTECODE_FOLDER);
        if (!isFolder(cache) || !Files.isWritable(cache)) {
            return;
        }
        try (Stream<Path> entries = Files.list(cache)) {
            for (Path entry :
                    entries.filter(each -> each.toString().endsWith(".pyc")).toList()) {
                Files.deleteIfExists(entry);
            }
        }
        // Does nothing if other files remain.
        cache.toFile().delete();
    }
}
