package laconic.store;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The room in a folder.
 *
 * @param disk equal for folders on one file system
 * @param free that file system's free bytes
 * @param stored the bytes of the initial model, the checkpoints and the states that are in the folder
 */
public record FolderRoom(Path path, Object disk, long free, long stored) {

    /** The folder need not exist yet. Empty if its file system tells no size, as a mounted bucket may. */
    public static Optional<FolderRoom> of(Path folder) {
        Path path = folder.toAbsolutePath();
        Path existing = Stream.iterate(path, Path::getParent)
                .filter(each -> each.getParent() == null || Files.exists(each))
                .findFirst()
                .orElseThrow();
        long stored = Stream.ofNullable(path.toFile().listFiles((_, name) -> name.matches("start|worker-.*")))
                .flatMap(Stream::of)
                .mapToLong(File::length)
                .sum();
        try {
            FileStore disk = Files.getFileStore(existing);
            Object device = Files.getAttribute(existing, "unix:dev"); // Two mounts of one disk are two stores.
            return disk.getTotalSpace() == 0
                    ? Optional.empty()
                    : Optional.of(new FolderRoom(path, device, disk.getUsableSpace(), stored));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
