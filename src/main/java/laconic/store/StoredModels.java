package laconic.store;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.LongPredicate;
import laconic.compress.coding.Chunks;
import laconic.compress.coding.SavedState;

/** Stores a run's model files in its directory at the server, one per round. Any thread may read them. */
public record StoredModels(Path directory) {

    private static final String PREFIX = "model-";
    private static final String ASIDE = PREFIX + "aside";

    private Path file(long round) {
        return directory.resolve(PREFIX + round);
    }

    /** The file is on the disk when this returns. */
    public void put(long round, Chunks content) throws IOException {
        try (RecordFile file = RecordFile.create(directory.resolve(ASIDE))) {
            file.append(new SavedState(content, SavedState.FORMAT, false));
            file.force();
        } catch (IOException e) {
            directory.resolve(ASIDE).toFile().delete();
            throw e;
        }
        Files.move(directory.resolve(ASIDE), file(round), StandardCopyOption.ATOMIC_MOVE);
    }

    /** The model after a round; null if it is not stored. Throws {@link CheckpointException} if its file is damaged. */
    public Chunks get(long round) throws IOException {
        try (RecordFile file = RecordFile.read(file(round))) {
            return file.next("the model").chunks();
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /** Removes the models of all other rounds. */
    public void retain(LongPredicate rounds) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + "*")) {
            for (Path file : files) {
                String round = file.getFileName().toString().substring(PREFIX.length());
                if (!round.matches("[0-9]{1,18}") || !rounds.test(Long.parseLong(round))) {
                    Files.delete(file);
                }
            }
        }
    }
}
