package laconic.store;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import laconic.compress.coding.Chunks;
import laconic.compress.coding.SavedState;

/**
 * Stores a run's model files in its directory at the server, one per round. Any thread may read them. The file of a {@link LargeModel} has
 * only the manifest, and the shards lie beside it.
 */
public record StoredModels(Path directory) {

    private static final String PREFIX = "model-";
    private static final String ASIDE = PREFIX + "aside";

    private Path file(long round) {
        return directory.resolve(PREFIX + round);
    }

    private List<Path> shards(long round, Manifest manifest) {
        return IntStream.range(0, manifest.lengths().size())
                .mapToObj(k -> directory.resolve(PREFIX + round + "." + k))
                .toList();
    }

    /** The model is on the disk when this returns. */
    public void put(long round, Chunks content) throws IOException {
        LargeModel large = LargeModel.of(content).orElse(null);
        if (large != null) {
            large.placeAt(shards(round, large.manifest()), true, () -> Files.deleteIfExists(file(round)));
        }
        putRecord(
                round,
                large == null ? content : Chunks.of(List.of(large.manifest().bytes())));
    }

    private void putRecord(long round, Chunks content) throws IOException {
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
            Chunks content = file.next("the model").chunks();
            Manifest manifest =
                    content.all().size() == 1 ? Manifest.in(content.toBytes()).orElse(null) : null;
            return manifest == null ? content : open(shards(round, manifest));
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /** Null if a shard has changed under its other name. The run directory then has the model, and its owner may overwrite that. */
    private static Chunks open(List<Path> shards) throws IOException {
        LargeModel model = new LargeModel(shards, Optional.empty());
        for (Path shard : shards) {
            if (!Shard.isIntact(shard)) {
                if ((int) Files.getAttribute(shard, "unix:nlink") > 1) {
                    return null;
                }
                throw new CheckpointException(shard + ": the model is damaged: its checksum is wrong");
            }
        }
        return model.chunks();
    }

    /** Removes the models of all other rounds. */
    public void retain(LongPredicate rounds) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + "*")) {
            for (Path file : files) {
                String round =
                        file.getFileName().toString().substring(PREFIX.length()).replaceFirst("\\.[0-9]+$", "");
                if (!round.matches("[0-9]{1,18}") || !rounds.test(Long.parseLong(round))) {
                    Files.delete(file);
                }
            }
        }
    }
}
