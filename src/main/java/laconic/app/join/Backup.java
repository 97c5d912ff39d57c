package laconic.app.join;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import laconic.app.training.RunFolder;
import laconic.cluster.protocol.ClusterException;
import laconic.experiment.BadInputException;
import laconic.store.CheckedFile;
import laconic.store.CheckpointException;
import laconic.store.Parcel;
import laconic.store.TemporaryFolder;
import laconic.store.WorkerFolders;

/**
 * A leader's checkpoint at the {@link Keeper}, with which a run outlives all its machines. It has what the leader's disk would have after a
 * power cut: the {@link RunCopy}, the {@link History}, and the workers' folder.
 *
 * @param scratch a folder on the disk of {@code workers}
 */
record Backup(KeeperClient keeper, WorkerFolders workers, Path scratch) {
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(30);

    /** So backups share the leader's link for a twentieth of the time. */
    private static final int PAUSE_FACTOR = 19;

    private static final String COPY = "copy";
    private static final String HISTORY = "history/";
    private static final String WORKERS = "workers/";

    /** @param hasModel false for a site's checkpoint, which must not travel. Such a backup still keeps the run from starting over */
    record Source(RunCopy copy, boolean hasModel) {}

    /** Sends backups for as long as {@code led} has a value. */
    void sendPeriodically(Supplier<Optional<Source>> led) {
        long sent = 0;
        Duration pause = Duration.ZERO;
        while (true) {
            LockSupport.parkNanos(Math.max(INTERVAL_MIN.toNanos(), pause.toNanos()));
            Optional<Source> source = led.get();
            if (source.isEmpty()) {
                return;
            }
            long began = System.nanoTime();
            long written = checkpointOf(source.get().copy)
                    .map(each -> each.toFile().lastModified())
                    .orElse(sent);
            boolean isSent = written != sent && send(source.get(), Duration.ZERO);
            sent = isSent ? written : sent;
            pause = Duration.ofNanos(isSent ? PAUSE_FACTOR * (System.nanoTime() - began) : 0);
        }
    }

    private Path folderOf(RunCopy copy) {
        return workers.path(copy.unsealed(keeper.invitation()).head().session());
    }

    /** Empty if this machine has no checkpoint of the run. */
    Optional<Path> checkpointOf(RunCopy copy) {
        return Optional.of(copy).filter(RunCopy::hasBegun).map(this::folderOf).filter(WorkerFolders::hasCheckpoint);
    }

    boolean hasSoundCheckpoint(RunCopy copy) {
        return checkpointOf(copy).filter(WorkerFolders::hasSoundCheckpoint).isPresent();
    }

    /** Returns whether the keeper has this machine's checkpoint. */
    synchronized boolean send(Source source, Duration timeout) {
        RunCopy copy = source.copy;
        Optional<Path> folder = checkpointOf(copy);
        return folder.isPresent()
                && keeper.persist("take the checkpoint", timeout, () -> {
                    try (Parcel parcel = new Parcel()) {
                        parcel.add(
                                WORKERS,
                                folder.get(),
                                name -> source.hasModel && !name.matches(".*(\\.tmp|\\.new|lock)|record"));
                        parcel.add(HISTORY, Path.of(copy.directory()), History.COPIED);
                        parcel.add(COPY, CheckedFile.bytes(copy.forKeeper(keeper.invitation())));
                        keeper.store(Keeper.BACKUP, parcel);
                    }
                });
    }

    /**
     * Puts the keeper's checkpoint into this machine's state folder. Empty if the keeper has none.
     *
     * @param history gets the run's rows and logs, unless it has some
     * @throws ClusterException if the keeper does not answer, or knows that the run has ended
     */
    Optional<RunCopy> restore(History history, Duration timeout) throws IOException, ClusterException {
        AtomicReference<KeeperStatus> status = new AtomicReference<>();
        if (!keeper.persist("be asked for a checkpoint", timeout, () -> status.set(keeper.fetchBackup(scratch)))) {
            throw ClusterException.notFinished("the keeper does not answer, and may have a checkpoint of this run");
        }
        if (status.get().isFinal()) {
            throw new ClusterException(status.get().exitCode(), status.get().reason());
        }
        if (!Files.exists(scratch.resolve(COPY))) {
            return Optional.empty();
        }
        RunCopy copy = fetchedCopy();
        if (!hasSoundCheckpoint(copy) && Files.exists(scratch.resolve(WORKERS))) {
            Path folder = folderOf(copy);
            Files.createDirectories(folder.getParent());
            TemporaryFolder.remove(folder);
            Files.move(RunFolder.makePrivate(scratch.resolve(WORKERS)), folder);
        }
        history.fillFrom(scratch.resolve(HISTORY));
        TemporaryFolder.remove(scratch);
        keeper.notices().accept("this machine has fetched the keeper's checkpoint of the unfinished run");
        return Optional.of(copy);
    }

    private RunCopy fetchedCopy() throws IOException {
        try {
            return RunCopy.fromKeeper(CheckedFile.read(scratch.resolve(COPY)), keeper.invitation());
        } catch (CheckpointException e) {
            throw new BadInputException("the keeper's file backup/copy is damaged", e);
        }
    }
}
