package laconic.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import laconic.compress.coding.SavedState;

/** What one machine of {@code laconic join} stores about itself for one run. One process at a time has the folder. */
public final class MachineFolder implements Closeable {

    private static final String VOTER = "voter";

    private final OwnedDirectory directory;

    private MachineFolder(OwnedDirectory directory) {
        this.directory = directory;
    }

    /** Empty if another process has the folder. */
    public static Optional<MachineFolder> lock(Path path) throws IOException {
        Files.createDirectories(path.getParent());
        try {
            return Optional.of(new MachineFolder(OwnedDirectory.open(path)));
        } catch (CheckpointException | FileAlreadyExistsException inUse) {
            return Optional.empty();
        }
    }

    /** As {@link #lock}, but it does not wait for another host's lock. */
    public static Optional<MachineFolder> lockIfFree(Path path) throws IOException {
        Files.createDirectories(path.getParent());
        OwnedDirectory.make(path);
        return LockFile.ifFree(path).map(lock -> new MachineFolder(new OwnedDirectory(path, lock)));
    }

    public Path path() {
        return directory.path();
    }

    /** What {@link #write} has stored in a folder, which another process may have. Throws if the file is damaged. */
    public static Optional<byte[]> read(Path folder) throws IOException {
        try (RecordFile file = RecordFile.read(folder.resolve(VOTER))) {
            return Optional.of(file.next("the voter").chunks().toBytes());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** The bytes are on the disk when this returns. */
    public void write(byte[] voter) throws IOException {
        try (RecordFile file = directory.createTemporary(VOTER)) {
            file.append(new SavedState(List.of(voter)));
            file.force();
        }
        directory.replace(VOTER);
    }

    public void forget() throws IOException {
        Files.deleteIfExists(directory.file(VOTER));
    }

    @Override
    public void close() throws IOException {
        directory.close();
    }
}
