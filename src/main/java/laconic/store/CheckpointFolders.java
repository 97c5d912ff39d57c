package laconic.store;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import laconic.compress.coding.Ring;
import laconic.compress.coding.SavedState;
import laconic.node.WorkerDisk;
import laconic.process.Work;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The two places of a worker's checkpoints. While the run's folder in {@code LACONIC_STATE} takes none, they go to a spare folder beside the
 * run directories. A read takes the newer one. The script saves its state where the model has gone.
 */
public final class CheckpointFolders implements WorkerDisk {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.store");
    private static final String SPARE = ".laconic-spare-";
    private static final int BLOCK = 1 << 20;

    private final CheckpointFiles usual;
    private final CheckpointFiles spare;
    private final AtomicBoolean avoidsSpare = new AtomicBoolean();

    /** Whether the usual folder has taken the last model, but not the script's state. */
    private final AtomicBoolean skipsUsual = new AtomicBoolean();

    private volatile boolean isFailing;

    /** Whether the spare folder has the checkpoint that was read or written last. */
    private volatile boolean isInSpare;

    /** Machines may share the spare folder, so only a worker that has used it removes it. */
    private volatile boolean ownsSpare;

    /**
     * @param folder of the run in {@code LACONIC_STATE}
     * @param parent of the spare folder
     */
    public CheckpointFolders(Path folder, Path parent, int worker) {
        usual = new CheckpointFiles(folder, worker);
        spare = new CheckpointFiles(spareOf(folder, parent), worker);
    }

    static Path spareOf(Path folder, Path parent) {
        return parent.toAbsolutePath().resolve(SPARE + folder.getFileName());
    }

    /** A run's folder or its spare one, whichever a worker would read. */
    public static Path newest(Path folder) {
        return new RunRecord(folder)
                .spare()
                .filter(spare -> isNewer(spare, folder))
                .orElse(folder);
    }

    private static boolean isNewer(Path spare, Path usual) {
        long round = WorkerFolders.intactRound(spare);
        return round > 0 && round >= WorkerFolders.intactRound(usual);
    }

    public Path spare() {
        return spare.folder();
    }

    public boolean isInSpare() {
        return isInSpare;
    }

    /** The next write fails if the usual folder does. */
    public void avoidSpareOnce() {
        avoidsSpare.set(true);
    }

    /** The script could not save its state beside the last model. */
    public void onStateFailed() {
        skipsUsual.set(!isInSpare);
    }

    /** After a failure there is none, so the next write is awaited at once. It can then read its checkpoint twice. */
    @Override
    public Ring ring(long bytes) {
        return isFailing ? null : usual.ring(bytes);
    }

    @Override
    public void write(SavedState checkpoint) throws Failure {
        writeLater(checkpoint).await();
    }

    @Override
    public Write writeLater(SavedState checkpoint) {
        boolean mayUseSpare = !avoidsSpare.getAndSet(false);
        if (skipsUsual.getAndSet(false) && mayUseSpare) {
            return writeSpare(checkpoint);
        }
        boolean hasFailedBefore = isFailing;
        Write write = writeUsual(checkpoint);
        if (hasFailedBefore && mayUseSpare) {
            try {
                write.await();
            } catch (Failure e) {
                return writeSpare(checkpoint);
            }
        }
        return write;
    }

    private Write writeUsual(SavedState checkpoint) {
        isInSpare = false;
        Write write = usual.writeLater(checkpoint);
        return new Write() {
            @Override
            public boolean isDone() {
                return write.isDone();
            }

            @Override
            public long await() throws Failure {
                isFailing = true;
                long nanos = write.await();
                isFailing = false;
                return nanos;
            }
        };
    }

    private Write writeSpare(SavedState checkpoint) {
        try {
            if (!Files.isDirectory(spare())) {
                Files.createDirectories(spare().getParent());
                Files.createDirectories(
                        spare(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
                LOG.warn("this machine writes its checkpoints to {}, while {} takes none", spare(), usual.folder());
            }
        } catch (IOException e) {
            // The write names the cause.
        }
        isInSpare = true;
        ownsSpare = true;
        return spare.writeLater(checkpoint);
    }

    /** The script has saved its state beside the last model. A whole checkpoint in the usual folder makes the spare one needless. */
    public void onStateSaved() {
        if (ownsSpare && !isInSpare && !isFailing) {
            ownsSpare = false;
            try {
                TemporaryFolder.remove(spare());
            } catch (IOException | UncheckedIOException e) {
                LOG.info("{} cannot be removed: {}", spare(), e.toString());
            }
        }
    }

    @Override
    public SavedState read() throws Failure {
        try (Work _ = Work.begin("reading the checkpoint")) {
            return readNewer();
        }
    }

    private SavedState readNewer() throws Failure {
        isInSpare = isNewer(spare(), usual.folder());
        isFailing = isInSpare;
        ownsSpare = isInSpare || Files.exists(spare.file());
        return (isInSpare ? spare : usual).read();
    }

    /**
     * Writes as many bytes as a checkpoint with the script's state has into the usual folder, and deletes them.
     *
     * @param modelBytes of the model in float32
     * @return the disk's error
     */
    public Optional<String> probe(long modelBytes) {
        long state = Stream.ofNullable(usual.folder().toFile().listFiles((parent, name) -> name.contains(".state")))
                .flatMap(Stream::of)
                .mapToLong(File::length)
                .max()
                .orElse(2 * modelBytes);
        Path file = usual.folder().resolve("probe-" + usual.worker() + ".tmp");
        try (FileChannel out = FileChannel.open(
                        file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
                Work work = Work.begin("trying whether the disk takes a checkpoint")) {
            ByteBuffer block = ByteBuffer.allocate(BLOCK);
            for (long left = modelBytes + state; left > 0; ) {
                left -= out.write(block.clear().limit((int) Math.min(BLOCK, left)));
                work.reach(modelBytes + state - left, modelBytes + state);
            }
            out.force(false);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(CheckpointFiles.reason(e));
        }
    }
}
