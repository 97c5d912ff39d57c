package laconic.job.host;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.job.training.RunFolder;
import laconic.store.CheckedFile;
import laconic.store.CheckpointException;
import laconic.store.Parcel;
import laconic.store.TemporaryFolder;
import laconic.store.WorkerFolders;

/**
 * A machine's checkpoint at the {@link Keeper}, with which a run outlives all its machines. It has what a leader's disk would have after a
 * power cut: the {@link RunCopy}, the {@link History}, the workers' folder, and the {@link FileCopies}. In both directions only the newer one counts.
 *
 * @param scratch a folder on the disk of {@code workers}
 */
record Backup(KeeperClient keeper, WorkerFolders workers, FileCopies files, Path scratch) {
    static final String COPY = "copy";
    static final String HISTORY = "history/";
    static final String WORKERS = "workers/";
    static final String FILES = "files/";

    /**
     * @param history the leader's run directory, or another machine's copy of it
     * @param hasModel false for a site's checkpoint, which must not travel. Such a backup still keeps the run from starting over
     */
    record Source(RunCopy copy, Path history, boolean hasModel) {}

    /** The version of a backup in a folder. Reads the whole checkpoint. */
    static BackupVersion versionIn(Path folder) throws IOException {
        try {
            RunCopy open = RunCopy.ofKeeper(CheckedFile.read(folder.resolve(COPY)));
            return BackupVersion.of(
                    open, RunCopy.Server.of(open.server()), WorkerFolders.intactRound(folder.resolve(WORKERS)));
        } catch (BadInputException e) {
            throw new CheckpointException(e.getMessage());
        }
    }

    /** Empty if this machine has no checkpoint of the run. */
    Optional<Path> checkpointOf(RunCopy copy) {
        return Optional.of(copy)
                .filter(RunCopy::hasBegun)
                .map(each -> workers.path(versionOf(each, 0).session()))
                .filter(WorkerFolders::hasCheckpoint);
    }

    /** At a stop, the script saves its state only after the model has been written. */
    static boolean isComplete(Path folder) {
        String ending = ".state-" + WorkerFolders.intactRound(folder);
        return Stream.ofNullable(folder.toFile().list()).flatMap(Stream::of).anyMatch(name -> name.endsWith(ending));
    }

    BackupVersion versionOf(RunCopy copy, long round) {
        return BackupVersion.of(copy, copy.unsealed(keeper.invitation()), round);
    }

    /** The round of this machine's intact checkpoint; 0 for none. */
    long ownRound(long session) {
        return WorkerFolders.intactRound(workers.path(session));
    }

    /**
     * Sends this machine's checkpoint, unless the keeper has a newer one.
     *
     * @param waitsItsTurn whether to send nothing while the keeper gets another machine's checkpoint
     * @return false if that has been the case
     */
    synchronized boolean send(Source source, boolean waitsItsTurn) throws IOException {
        RunCopy copy = source.copy;
        Optional<Path> folder = checkpointOf(copy);
        if (folder.isEmpty()) {
            return true;
        }
        BackupVersion own = versionOf(copy, source.hasModel ? WorkerFolders.intactRound(folder.get()) : 0);
        Keeper.Stock stock = keeper.stock();
        if (!own.mayReplace(stock.version())) {
            return true;
        }
        if (waitsItsTurn && stock.isArriving()) {
            return false;
        }
        try (Parcel parcel = new Parcel()) {
            parcel.hold(
                    WORKERS, folder.get(), name -> source.hasModel && !name.matches(".*(\\.tmp|\\.new|lock)|record"));
            if (source.hasModel) {
                files.addTo(parcel, FILES);
            }
            parcel.add(HISTORY, source.history, History.COPIED);
            parcel.add(COPY, CheckedFile.bytes(copy.forKeeper(keeper.invitation())));
            keeper.store(Keeper.BACKUP, parcel);
        }
        return true;
    }

    /**
     * Puts the keeper's checkpoint into this machine's state folder, unless that has one which is as new.
     *
     * @param history gets the run's rows and logs, if the keeper's copy of the run is newer than {@code known}
     * @param trains false if this machine needs no checkpoint
     * @return the newer one of the keeper's copy and {@code known}
     */
    RunCopy restore(RunCopy known, History history, boolean trains) throws IOException {
        BackupVersion kept = keeper.stock().version();
        boolean isOfRun = !known.hasBegun() || versionOf(known, 0).session() == kept.session();
        boolean lacksModel = trains && kept.round() > ownRound(kept.session());
        if (!isOfRun || known.hasBegun() && !lacksModel && !isNewer(kept, known)) {
            return known;
        }
        keeper.fetchBackup(scratch, lacksModel);
        if (!Files.exists(scratch.resolve(COPY))) {
            return known;
        }
        RunCopy copy = fetchedCopy();
        BackupVersion fetched = versionOf(copy, WorkerFolders.intactRound(scratch.resolve(WORKERS)));
        if (fetched.round() > ownRound(fetched.session())) {
            install(workers.path(fetched.session()));
            keeper.notices()
                    .accept("this machine has fetched the keeper's checkpoint of the unfinished run, of round "
                            + fetched.round());
        } else if (lacksModel && fetched.round() == 0) {
            keeper.notices().accept("warning: the keeper's checkpoint is damaged, and is not used");
        }
        files.takeFrom(scratch.resolve(FILES));
        boolean isNewer = !known.hasBegun() || isNewer(fetched, known);
        if (isNewer) {
            history.replaceBy(scratch.resolve(HISTORY));
        } else {
            history.fillFrom(scratch.resolve(HISTORY));
        }
        TemporaryFolder.remove(scratch);
        return isNewer ? copy : known;
    }

    /** Whether the run has gone on since a copy was made. */
    boolean isNewer(BackupVersion kept, RunCopy copy) {
        BackupVersion known = versionOf(copy, 0);
        return kept.session() == known.session() && kept.nanos() > known.nanos();
    }

    /** File by file, because machines may share the folder. */
    private void install(Path folder) throws IOException {
        RunFolder.makePrivate(folder);
        List<String> names = List.of(scratch.resolve(WORKERS).toFile().list());
        for (String name : names) {
            Files.move(scratch.resolve(WORKERS + name), folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        }
        for (File old : folder.toFile().listFiles((parent, name) -> name.startsWith("worker-"))) {
            if (!names.contains(old.getName())) {
                Files.deleteIfExists(old.toPath());
            }
        }
    }

    private RunCopy fetchedCopy() throws IOException {
        try {
            return RunCopy.fromKeeper(CheckedFile.read(scratch.resolve(COPY)), keeper.invitation());
        } catch (CheckpointException e) {
            throw new BadInputException("the keeper's file backup/copy is damaged", e);
        }
    }
}
