package laconic.script.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.CompletableFuture;
import laconic.process.Work;
import laconic.script.vector.Precision;
import laconic.script.vector.StoredVector;
import laconic.store.DamagedFiles;
import laconic.store.Disks;
import laconic.store.OpenFile;
import laconic.store.TemporaryFolder;
import laconic.store.UnfinishedFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a run's initial model x⁰ in the file {@code start}, beside the checkpoints, which have only x − x⁰. A corrected script may build
 * another initial model, as when it draws one more random number before. The run's digest is the file's checksum.
 *
 * <p>The rounds read that same file. A new run has no folder yet when its script sends x⁰, so the file begins nearby, and is then moved.
 * On a network's disk {@code start} is only a backup, and the rounds read a copy that has no name.
 */
public final class StoredStart {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.process");
    private static final String NAME = "start";

    /** What the experiment of a run that has begun says of its x⁰. */
    public record Expected(String digest, long dimension, Precision precision) {}

    private final Path folder;
    private final int range;
    private final Expected expected;

    /** The content of {@code start}, whose digest is not compared yet; null for none. */
    private final CompletableFuture<StoredVector> found;

    private volatile boolean isIntact;

    /** The last result of {@link #create}, and its file if that has a name. */
    private StoredVector created;

    private UnfinishedFile unfinished;

    /**
     * Begins to read the stored file, while the script loads its model.
     *
     * @param folder the run's, or one on the same disk. It need not exist. Null for none
     * @param range the length up to which a vector needs no file
     * @param expected null for a new run
     */
    public StoredStart(Path folder, int range, Expected expected) {
        this.folder = folder;
        this.range = range;
        this.expected = expected;
        found = folder == null || expected == null
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.supplyAsync(this::read, LoopProcesses.THREADS);
    }

    private StoredVector read() {
        Path file = folder.resolve(NAME);
        long dimension = expected.dimension;
        try (Work work = Work.begin(
                "checking the initial model", Work.Kind.ASIDE, file.toFile().length())) {
            StoredVector stored = open(file, dimension, expected.precision);
            if (stored != null && (dimension <= range || !Disks.isLocal(folder))) {
                try (StoredVector original = stored) {
                    return create(dimension, expected.precision).append(original, work::add);
                }
            }
            return stored == null ? null : stored.hashed(work::add);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("{} cannot be read: {}", file, e.toString());
            return null;
        }
    }

    /** Null if there is no file of this size. */
    private static StoredVector open(Path file, long dimension, Precision precision) throws IOException {
        return file.toFile().length() == precision.bytes() * dimension
                ? StoredVector.of(OpenFile.of(file), dimension, precision)
                : null;
    }

    /** The run's x⁰ for a script with this model. Null if the file is missing, or damaged: it is then named. */
    StoredVector find(String modelDigest, long dimension, Precision precision) {
        StoredVector stored = found.join();
        if (folder == null || expected == null || dimension != expected.dimension || precision != expected.precision) {
            return null;
        }
        isIntact =
                stored != null && ModelDescription.digest(modelDigest, stored).equals(expected.digest);
        if (!isIntact && Files.exists(folder.resolve(NAME))) {
            DamagedFiles.name(folder.resolve(NAME));
        }
        return isIntact ? stored : null;
    }

    /** An empty vector for x⁰. It takes the place of the last one. */
    synchronized StoredVector create(long dimension, Precision precision) {
        dropCreated();
        OpenFile file = folder == null || dimension <= range ? null : newFile(precision.bytes() * dimension);
        created = file == null
                ? new StoredVector(dimension, range, precision)
                : new StoredVector(file, dimension, precision);
        return created;
    }

    /** Null if the temporary folder must take the vector. */
    private OpenFile newFile(long bytes) {
        try {
            UnfinishedFile.removeLeftovers(folder);
            UnfinishedFile.removeLeftovers(folder.getParent());
            Path near = Files.isDirectory(folder) ? folder : Files.createDirectories(folder.getParent());
            if (Disks.orTemporary(near, bytes).equals(TemporaryFolder.onDisk())) {
                return null;
            }
            unfinished = UnfinishedFile.in(near);
            if (!Disks.isLocal(near)) {
                unfinished.delete();
            }
            return unfinished.content();
        } catch (IOException e) {
            LOG.debug("the initial model is in the temporary folder: {}", e.toString());
            return null;
        }
    }

    /** Frees the last result of {@link #create}, which nobody may read any more. */
    synchronized void dropCreated() {
        if (created != null) {
            created.close();
        }
        discard();
        created = null;
        unfinished = null;
    }

    /** Makes sure that the run's folder has these values. The vector then needs no file of its own, if that folder is local. */
    void write(StoredVector start, Path run) {
        if (isIntact && run.equals(folder)) {
            return;
        }
        Path file = run.resolve(NAME);
        try (Work work = Work.begin("storing the initial model", Work.Kind.ASIDE, 0)) {
            boolean exists = Files.exists(file);
            if (!(exists && has(file, start, work))) {
                if (exists) {
                    DamagedFiles.name(file);
                }
                if (move(start, file)) {
                    return;
                }
                copy(start, file, work);
            }
            if (Disks.isLocal(run)) {
                start.share(file);
                discard();
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.info(
                    "the initial model cannot be kept in {}, so only a script that builds it can continue the run: {}",
                    run,
                    e.toString());
        }
    }

    private static boolean has(Path file, StoredVector start, Work work) {
        try (StoredVector stored = open(file, start.length(), start.precision())) {
            return stored != null && stored.hashed(work::add).digest() == start.digest();
        } catch (IOException | UncheckedIOException e) {
            return false;
        }
    }

    private synchronized boolean move(StoredVector start, Path file) {
        return start == created && unfinished != null && unfinished.moveTo(file);
    }

    private static void copy(StoredVector start, Path file, Work work) throws IOException {
        UnfinishedFile.removeLeftovers(file.getParent());
        UnfinishedFile aside = UnfinishedFile.in(file.getParent());
        try {
            try (StoredVector copy = new StoredVector(aside.content(), start.length(), start.precision())) {
                copy.append(start, work::add);
            }
            Files.move(aside.path(), file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            aside.delete();
        }
    }

    /** Deletes a file that has not become {@code start}. Its vector stays readable. */
    synchronized void discard() {
        if (unfinished != null) {
            unfinished.delete();
        }
    }
}
