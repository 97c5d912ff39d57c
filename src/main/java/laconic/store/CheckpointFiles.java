package laconic.store;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import laconic.compress.coding.Ring;
import laconic.compress.coding.SavedState;
import laconic.node.WorkerDisk;
import laconic.process.Work;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checkpoints of a run's model in one machine's folder. Each worker writes a file of its own, because workers may share the folder.
 * But a checkpoint belongs to the run: a worker reads the newest one, whichever rank has written it.
 */
record CheckpointFiles(Path folder, int worker) implements WorkerDisk {

    /** One thread for all, because a worker's next node may begin while the last one's write goes on. */
    static final Executor WRITER = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("laconic-checkpoint-writer").daemon().factory());

    private static final Logger LOG = LoggerFactory.getLogger("laconic.store");

    /** The folders whose last write has failed. */
    private static final Set<Path> FAILING = ConcurrentHashMap.newKeySet();

    /** A write may take this long, and a second more for each megabyte. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final String TOO_LATE = "the disk has not finished a write in time";

    /** The write that {@link #WRITER} is in; null for none. It is done only after a time-out, while the disk hangs. */
    private static volatile CompletableFuture<Long> current;

    private static volatile CompletableFuture<Long> newest = CompletableFuture.completedFuture(0L);

    static void awaitWrites() {
        newest.exceptionally(e -> 0L).join();
    }

    @Override
    public Write writeLater(SavedState checkpoint) {
        return writeLater(checkpoint, TIMEOUT.plusSeconds(checkpoint.length() / 1_000_000));
    }

    /** Fails at once while an earlier write hangs. */
    Write writeLater(SavedState checkpoint, Duration timeout) {
        CompletableFuture<Long> nanos = new CompletableFuture<>();
        synchronized (WRITER) {
            if (current != null && current.isDone()) {
                return new Pending(current);
            }
            newest = nanos.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
            CompletableFuture.supplyAsync(() -> timedWrite(checkpoint, nanos), WRITER)
                    .handle((took, e) -> e == null ? nanos.complete(took) : nanos.completeExceptionally(e));
        }
        return new Pending(nanos);
    }

    private long timedWrite(SavedState checkpoint, CompletableFuture<Long> result) {
        long began = System.nanoTime();
        current = result;
        try {
            write(checkpoint, result::isDone);
            return System.nanoTime() - began;
        } catch (Failure e) {
            throw new CompletionException(e);
        } finally {
            synchronized (WRITER) {
                current = null;
            }
        }
    }

    private record Pending(CompletableFuture<Long> nanos) implements Write {

        @Override
        public boolean isDone() {
            return nanos.isDone();
        }

        @Override
        public long await() throws Failure {
            try (Work _ = Work.begin("writing the checkpoint")) {
                return nanos.join();
            } catch (CompletionException e) {
                if (e.getCause() instanceof TimeoutException) {
                    throw new Failure(new IOException(TOO_LATE));
                }
                throw e.getCause() instanceof Failure failure ? failure : new Failure(e);
            }
        }
    }

    @Override
    public Ring ring(long bytes) {
        return new FileRing(bytes);
    }

    Path file() {
        return folder.resolve("worker-" + worker + ".model");
    }

    /** The files in a folder, the newest first. */
    static List<Path> in(Path folder) {
        File[] files = folder.toFile().listFiles((parent, name) -> name.matches("worker-\\d+\\.model"));
        Map<Path, Long> written = new HashMap<>(); // Another worker may replace a file while they are sorted.
        for (File each : files == null ? new File[0] : files) {
            written.put(each.toPath(), each.lastModified());
        }
        return written.keySet().stream()
                .sorted(Comparator.<Path, Long>comparing(written::get)
                        .reversed()
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /** Also deletes the files of ranks that have written nothing for two of this worker's intervals. */
    @Override
    public void write(SavedState checkpoint) throws Failure {
        write(checkpoint, () -> false);
    }

    /** @param isLate whether the rounds have stopped waiting, and so may have changed the state that was being written */
    private void write(SavedState checkpoint, BooleanSupplier isLate) throws Failure {
        Path file = file();
        Path aside = file.resolveSibling(file.getFileName() + ".new");
        long before = file.toFile().lastModified();
        try (RecordFile out = RecordFile.create(aside)) {
            out.append(checkpoint);
            out.force();
            if (isLate.getAsBoolean()) {
                throw new IOException(TOO_LATE);
            }
            Files.move(aside, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | UncheckedIOException e) {
            aside.toFile().delete();
            Failure failure = new Failure(new IOException(reason(e), e));
            if (FAILING.add(folder)) { // The run's own warning shows only on the first machine.
                LOG.warn(
                        "this machine cannot write its checkpoint in {}: {}; the last one stays",
                        folder,
                        failure.getMessage());
            }
            throw failure;
        }
        FAILING.remove(folder);
        long unused = 2 * before - file.toFile().lastModified();
        in(folder).stream()
                .map(Path::toFile)
                .filter(each -> before > 0 && each.lastModified() < unused)
                .forEach(File::delete);
    }

    /** Without the path, which is all that some exceptions have. */
    static String reason(Exception error) {
        return switch (error) {
            case UncheckedIOException e -> reason(e.getCause());
            case NoSuchFileException _ -> "No such file or directory";
            case AccessDeniedException _ -> "Permission denied";
            case FileSystemException e when e.getReason() != null -> e.getReason();
            default -> error.getMessage();
        };
    }

    /** A damaged file is named and passed over. The read fails if all are damaged. */
    @Override
    public SavedState read() throws Failure {
        awaitWrites();
        IOException damage = null;
        for (Path file : in(folder)) {
            try (RecordFile in = RecordFile.read(file)) {
                return in.next("a worker's checkpoint");
            } catch (NoSuchFileException e) {
                continue; // A worker that shares the folder has just deleted the file of a former rank.
            } catch (IOException e) {
                DamagedFiles.name(file);
                damage = damage == null ? e : damage;
            }
        }
        if (damage != null) {
            throw new Failure(damage);
        }
        return null;
    }
}
