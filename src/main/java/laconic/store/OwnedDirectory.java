package laconic.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** A locked directory for stored state: only its owner may read it, and one process at a time can open it. */
record OwnedDirectory(Path path, LockFile lock) implements Closeable {

    private static final String TEMPORARY_SUFFIX = ".tmp";

    /** Opens and locks the directory, creating it if needed. Throws {@link CheckpointException} if a process of this host has it. */
    static OwnedDirectory open(Path path) throws IOException {
        make(path);
        return new OwnedDirectory(
                path,
                LockFile.acquire(path)
                        .orElseThrow(() -> new CheckpointException(path + " is in use: the run is going on")));
    }

    static void make(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            Files.createDirectory(path, permissions(path, "rwx------"));
        }
    }

    /** None on a file system without POSIX permissions. */
    static FileAttribute<?>[] permissions(Path path, String text) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text))}
                : new FileAttribute<?>[0];
    }

    Path file(String name) {
        return path.resolve(name);
    }

    /** Begins a temporary file that {@link #replace} later renames to {@code name}. */
    RecordFile createTemporary(String name) throws IOException {
        return RecordFile.create(file(name + TEMPORARY_SUFFIX));
    }

    /** Renames the temporary file to {@code name}. It must be complete and on the disk. */
    void replace(String name) throws IOException {
        Files.move(file(name + TEMPORARY_SUFFIX), file(name), StandardCopyOption.ATOMIC_MOVE);
        forceNames(path);
    }

    /** Waits until the renames in a directory are on the disk. */
    static void forceNames(Path directory) {
        try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
            names.force(true);
        } catch (IOException unsupported) {
            // Where a directory cannot be opened (Windows), the file is whole either way.
        }
    }

    /** Deletes the temporary file. */
    void deleteTemporary(String name) throws IOException {
        Files.deleteIfExists(file(name + TEMPORARY_SUFFIX));
    }

    /** Removes these files and the directory itself, which must hold nothing else. */
    void delete(List<String> names) throws IOException {
        for (String name : names) {
            deleteTemporary(name);
            Files.deleteIfExists(file(name));
        }
        lock.removeEmptyFolder();
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
