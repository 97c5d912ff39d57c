package laconic.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import laconic.compress.coding.Chunks;
import laconic.process.Work;

/**
 * A script's model in files of this machine: one safetensors file, or its shards. It travels as a {@link Manifest} and the files' bytes. A
 * receiver in the same process needs only the manifest, and a place on the same disk gets links. So the model is written once.
 */
public final class LargeModel {

    /** A smaller model travels as the bytes of its one file. */
    public static final long BYTES_MIN = 8 << 20;

    static final int CHUNK_BYTES = 1 << 20;

    private static final Map<UUID, WeakReference<LargeModel>> OPEN = new ConcurrentHashMap<>();

    /** Runs when all files are on the disk, before the first one gets its name. */
    @FunctionalInterface
    public interface BeforeRenames {
        void run() throws IOException;
    }

    private final Manifest manifest;
    private final List<Shard> shards = new ArrayList<>();

    /** Empty if the files have lasting names. */
    private final Optional<ExportFolder> folder;

    LargeModel(List<Path> files, Optional<ExportFolder> folder) throws IOException {
        this.folder = folder;
        for (Path file : files) {
            shards.add(new Shard(file));
        }
        manifest = new Manifest(
                UUID.randomUUID(), shards.stream().map(Shard::length).toList());
        OPEN.values().removeIf(each -> each.refersTo(null));
        OPEN.put(manifest.id(), new WeakReference<>(this));
    }

    /**
     * The model that a script has written into a folder, which this call takes over. It has no bytes if the script has written nothing.
     *
     * @param chunkBytes of a small model
     */
    public static Chunks take(ExportFolder folder, int chunkBytes) throws IOException {
        List<Path> all;
        try (Stream<Path> inside = Files.list(folder.path())) {
            all = inside.sorted().toList();
        }
        List<Path> files = all.stream()
                .filter(each -> each.toString().endsWith(".safetensors"))
                .toList();
        if (files.size() > 1 || files.size() == 1 && Files.size(files.getFirst()) >= BYTES_MIN) {
            all.forEach(file -> folder.note(file, file.toFile().length()));
            return new LargeModel(files, Optional.of(folder)).chunks();
        }
        try (folder) {
            return Chunks.cut(files.isEmpty() ? new byte[0] : Files.readAllBytes(files.getFirst()), chunkBytes);
        }
    }

    /** Empty for a small model. */
    public static Optional<LargeModel> of(Chunks content) {
        return content.all().size() < 2
                ? Optional.empty()
                : Manifest.in(content.all().getFirst().bytes())
                        .map(each -> find(each).orElseThrow());
    }

    /** Empty if another process has the files. */
    static Optional<LargeModel> find(Manifest manifest) {
        return Optional.ofNullable(OPEN.get(manifest.id())).map(WeakReference::get);
    }

    /** While anyone has these chunks, this model stays open. */
    Chunks chunks() {
        List<Chunks.Chunk> all = new ArrayList<>();
        all.add(new Chunks.Chunk(manifest.bytes().length, () -> this.manifest.bytes()));
        try {
            for (Shard shard : shards) {
                all.addAll(shard.chunks(CHUNK_BYTES).all());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Chunks(all);
    }

    Manifest manifest() {
        return manifest;
    }

    public List<Shard> shards() {
        return List.copyOf(shards);
    }

    /**
     * Gives each shard a name, in place of any file with that name. The bytes are on the disk when this returns.
     *
     * @param mayLink false if a change of these files must not change the model's other files
     */
    public synchronized void placeAt(List<Path> targets, boolean mayLink, BeforeRenames before) throws IOException {
        List<Path> asides = targets.stream()
                .map(each -> each.resolveSibling(each.getFileName() + ".tmp"))
                .toList();
        boolean isLinked = mayLink;
        long bytes = shards.stream().mapToLong(Shard::length).sum();
        try (Work work = Work.begin("storing the model file", bytes)) {
            long done = 0;
            for (int k = 0; k < shards.size(); k++) {
                isLinked &= shards.get(k).writeTo(asides.get(k), mayLink, work);
                done += shards.get(k).length();
                work.reach(done, bytes);
            }
            before.run();
            for (int k = 0; k < shards.size(); k++) {
                Files.move(asides.get(k), targets.get(k), StandardCopyOption.ATOMIC_MOVE);
            }
        } finally {
            for (Path aside : asides) {
                Files.deleteIfExists(aside);
            }
        }
        if (isLinked) {
            for (int k = 0; k < shards.size(); k++) {
                shards.get(k).onLinked(targets.get(k));
            }
            folder.ifPresent(ExportFolder::close);
        }
    }
}
