package laconic.job.keeper;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import laconic.job.BackupVersion;
import laconic.job.Keeper;
import laconic.job.KeeperPort;
import laconic.job.KeeperStatus;
import laconic.job.RunCopy;
import laconic.job.actor.Calls;
import laconic.job.mirror.FileCopies;
import laconic.job.mirror.RowCopies;
import laconic.job.resume.StoredServer;
import laconic.job.training.RunFolder;
import laconic.process.Work;
import laconic.store.Checkpoint;
import laconic.store.CheckpointFolders;
import laconic.store.Parcel;
import laconic.store.RunRecord;
import laconic.store.TemporaryFolder;
import laconic.store.WorkerFolders;

/** The {@link KeeperPort} of a real machine: its folders, and its calls to the keeper. */
public final class KeeperFiles implements KeeperPort {

    /**
     * @param scratch a folder on the disk of {@code workers}
     * @param work the folder in which the script runs
     * @param mark a file that exists while the script's files are owed to the keeper. Older files are not the script's
     * @param own Laconic's folders, which may lie in {@code work}
     */
    public record Folders(
            WorkerFolders workers,
            RowCopies rows,
            FileCopies files,
            Path scratch,
            Path work,
            Path mark,
            List<Path> own) {}

    private final KeeperClient keeper;
    private final Folders folders;
    private final String machine;
    private final Predicate<StoredServer> isOfCommand;
    private final Calls calls;

    public KeeperFiles(
            KeeperClient keeper, Folders folders, String machine, Predicate<StoredServer> isOfCommand, Calls calls) {
        this.keeper = keeper;
        this.folders = folders;
        this.machine = machine;
        this.isOfCommand = isOfCommand;
        this.calls = calls;
    }

    @Override
    public String address() {
        return keeper.address().toString();
    }

    @Override
    public long bytesMoved() {
        return keeper.traffic().bytes();
    }

    @Override
    public BackupVersion versionOf(RunCopy copy) {
        return StoredServer.of(copy, keeper.invitation()).version(copy);
    }

    @Override
    public boolean isOfRun(RunCopy copy) {
        return isOfCommand.test(StoredServer.of(copy, keeper.invitation()));
    }

    @Override
    public CompletableFuture<KeeperStatus> status() {
        return calls.get(keeper::status);
    }

    @Override
    public CompletableFuture<KeeperStatus> resume() {
        return calls.get(keeper::resume);
    }

    @Override
    public CompletableFuture<Void> report(KeeperStatus status) {
        return calls.run(() -> keeper.report(status));
    }

    @Override
    public CompletableFuture<Keeper.Stock> stock() {
        return calls.get(keeper::stock);
    }

    @Override
    public CompletableFuture<List<String>> addRemovals(List<String> names) {
        return calls.get(() -> keeper.addRemovals(names));
    }

    @Override
    public CompletableFuture<Long> lastChange(long session) {
        Path folder = folders.workers.path(session);
        return calls.get(() -> Stream.concat(Stream.of(folder), new RunRecord(folder).spare().stream())
                .filter(WorkerFolders::hasCheckpoint)
                .mapToLong(each -> each.toFile().lastModified())
                .max()
                .orElse(0));
    }

    /** At a stop, the script saves its state only after the model has been written. */
    @Override
    public CompletableFuture<Checkpoint> checkpoint(long session) {
        return calls.get(() -> {
            Path folder = CheckpointFolders.newest(folders.workers.path(session));
            long round = WorkerFolders.intactRound(folder);
            Stream<String> names = Stream.ofNullable(folder.toFile().list()).flatMap(Stream::of);
            return new Checkpoint(round, names.anyMatch(name -> name.endsWith(".state-" + round)));
        });
    }

    @Override
    public CompletableFuture<Void> sendBackup(RunCopy copy, boolean leads, boolean withModel) {
        return calls.run(() -> {
            try (Parcel parcel = new Parcel();
                    Work _ = copy.hasEnded() ? Work.begin("giving the keeper the checkpoint") : null) {
                if (withModel) {
                    holdCheckpoint(parcel, folders.workers.path(versionOf(copy).session()));
                    folders.files.addTo(parcel, BackupFormat.FILES);
                }
                parcel.add(
                        BackupFormat.ROWS, leads ? Path.of(copy.directory()) : folders.rows.folder(), RowCopies.COPIED);
                parcel.add(BackupFormat.COPY, BackupFormat.copyFile(copy, keeper.invitation()));
                keeper.store(KeeperFolder.BACKUP, parcel);
            }
        });
    }

    /** A spare folder has only the models and the scripts' states. */
    private static void holdCheckpoint(Parcel parcel, Path folder) throws IOException {
        Predicate<String> isWhole = name -> !name.matches(".*(\\.tmp|\\.new|lock)|record");
        Predicate<String> isOfRound = name -> name.matches("worker-\\d+\\.(model|state).*");
        parcel.hold(BackupFormat.WORKERS, folder, isWhole.and(isOfRound.negate()));
        parcel.hold(BackupFormat.WORKERS, CheckpointFolders.newest(folder), isWhole.and(isOfRound));
    }

    @Override
    public CompletableFuture<Optional<Fetched>> fetchBackup(boolean withModel) {
        Path scratch = folders.scratch;
        return calls.get(() -> {
            try (Work _ = Work.begin("fetching the keeper's checkpoint")) {
                keeper.fetchBackup(scratch, withModel);
            }
            return Files.exists(scratch.resolve(BackupFormat.COPY))
                    ? Optional.of(new Fetched(
                            BackupFormat.copyIn(scratch, keeper.invitation()),
                            WorkerFolders.intactRound(scratch.resolve(BackupFormat.WORKERS))))
                    : Optional.empty();
        });
    }

    @Override
    public CompletableFuture<Void> install(Fetched fetched, boolean replacesCheckpoint, boolean replacesRows) {
        Path scratch = folders.scratch;
        return calls.run(() -> {
            if (replacesCheckpoint) {
                replaceCheckpoint(
                        scratch.resolve(BackupFormat.WORKERS),
                        folders.workers.path(versionOf(fetched.copy()).session()));
            }
            folders.files.takeFrom(scratch.resolve(BackupFormat.FILES));
            if (replacesRows) {
                folders.rows.replaceBy(scratch.resolve(BackupFormat.ROWS));
            } else {
                folders.rows.fillFrom(scratch.resolve(BackupFormat.ROWS));
            }
            TemporaryFolder.remove(scratch);
        });
    }

    /** File by file, because machines may share the folder. */
    private static void replaceCheckpoint(Path arrived, Path folder) throws IOException {
        RunFolder.makePrivate(folder);
        List<String> names = List.of(arrived.toFile().list());
        for (String name : names) {
            Files.move(arrived.resolve(name), folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        }
        for (File old : folder.toFile().listFiles((parent, name) -> name.startsWith("worker-"))) {
            if (!names.contains(old.getName())) {
                Files.deleteIfExists(old.toPath());
            }
        }
    }

    /** Creates the mark unless it exists. A script must not start before this has returned. */
    public void oweFiles() throws IOException {
        if (!Files.exists(folders.mark)) {
            Files.createFile(folders.mark);
        }
    }

    @Override
    public CompletableFuture<Void> sendRunDirectory(RunCopy copy) {
        return calls.run(
                () -> send(KeeperFolder.RUN, Path.of(copy.directory()), name -> !name.startsWith("checkpoint/")));
    }

    @Override
    public CompletableFuture<Void> sendFiles() {
        return calls.run(() -> {
            if (Files.exists(folders.mark)) {
                send(KeeperFolder.FILES + machine, folders.work, this::isOfScript);
            }
        });
    }

    private void send(String part, Path folder, Predicate<String> isWanted) throws IOException {
        try (Parcel parcel = new Parcel();
                Work _ = Work.begin("giving the keeper the result")) {
            parcel.add("", folder, isWanted);
            keeper.store(part, parcel);
        }
    }

    /** A file without a time is wanted, so that the parcel sends it or names it. */
    private boolean isOfScript(String name) {
        File file = new File(folders.work.toFile(), name);
        long written = file.lastModified();
        return (written == 0 && !file.exists()
                        || written >= folders.mark.toFile().lastModified())
                && !name.contains("__pycache__/")
                && folders.own.stream().noneMatch(each -> (file + "/").startsWith(each + "/"));
    }

    @Override
    public CompletableFuture<Void> forgetFiles() {
        return calls.run(() -> Files.deleteIfExists(folders.mark));
    }
}
