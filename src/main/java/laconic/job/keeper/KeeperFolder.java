package laconic.job.keeper;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.job.BackupVersion;
import laconic.job.Keeper;
import laconic.job.KeeperStatus;
import laconic.job.mirror.FileCopies;
import laconic.job.mirror.RowCopies;
import laconic.job.training.RunFolder;
import laconic.network.call.KeeperCall;
import laconic.store.CheckedFile;
import laconic.store.CheckpointException;
import laconic.store.FolderMirror;
import laconic.store.Parcel;
import laconic.store.TemporaryFolder;

/** Hosts a {@link Keeper}: answers the machines' requests, and has the files. The folder's layout is a stored format. */
public final class KeeperFolder implements KeeperCall {
    /** A request begins with its name. Each answer ends with the keeper's status. */
    enum Request {
        STATUS,
        /** A status follows. */
        REPORT,
        /** A part's name and a {@link Parcel} follow, which replaces that part. */
        STORE,
        /** Whether the workers' files are wanted follows. The answer is the {@link #BACKUP}, which may be empty. */
        FETCH,
        /** The answer is a {@link Keeper.Stock}. */
        STOCK,
        /** A stopped run goes on. */
        RESUME,
        /** Names whose tokens are revoked follow, one in each line. The answer has all such names. */
        REMOVALS
    }

    static final String BACKUP = "backup";
    static final String RESULT = "result";
    static final String RUN = RESULT + "/run";

    /** A machine's name follows. */
    static final String FILES = RESULT + "/files/";

    private static final String REMOVED = "removed";
    private static final String PART = BACKUP + "|" + RUN + "|" + FILES + "\\w[\\w.-]*";

    private final Path folder;
    private final Path incoming;
    private final Consumer<String> notices;

    /** Guarded by this object. */
    private final Keeper keeper;

    /** @param invitation its public name. With another one than before, a finished run is set aside, and any other goes on */
    public KeeperFolder(Path folder, String invitation, Consumer<String> notices) throws IOException {
        this.folder = folder;
        this.notices = notices;
        incoming = folder.resolve("incoming");
        TemporaryFolder.remove(incoming);
        Files.createDirectories(incoming);
        if (!Files.exists(folder.resolve(BACKUP)) && Files.exists(replaced(BACKUP))) {
            Files.move(replaced(BACKUP), folder.resolve(BACKUP));
        }
        keeper = new Keeper(
                KeeperWire.status(read("status", KeeperStatus.UNFINISHED.text())),
                BackupVersion.NONE,
                System.nanoTime());
        if (!invitation.equals(read("invitation", ""))) {
            setAside();
            enter(KeeperStatus.UNFINISHED);
            Files.deleteIfExists(folder.resolve(REMOVED));
            CheckedFile.write(folder.resolve("invitation"), invitation);
        }
        readVersion();
    }

    private synchronized void readVersion() {
        try {
            keeper.onKept(BackupFormat.versionIn(folder.resolve(BACKUP)));
        } catch (IOException e) {
            keeper.onKept(BackupVersion.NONE);
        }
    }

    private String read(String file, String ifMissing) throws IOException {
        return read(file, ifMissing, "the run counts as unfinished");
    }

    private String read(String file, String ifMissing, String withoutFile) throws IOException {
        try {
            return Files.exists(folder.resolve(file)) ? CheckedFile.text(folder.resolve(file)) : ifMissing;
        } catch (CheckpointException e) {
            throw new CheckpointException(e.getMessage() + "; without that file " + withoutFile);
        }
    }

    private void setAside() throws IOException {
        if (status().state() == KeeperStatus.State.FINISHED) {
            TemporaryFolder.remove(replaced(BACKUP));
            TemporaryFolder.remove(folder.resolve(BACKUP));
        }
        if (Files.exists(folder.resolve(RESULT))) {
            Path earlier = folder.resolve(RESULT + "-" + RunFolder.stamp(Clock.systemUTC()));
            Files.move(folder.resolve(RESULT), earlier);
            notices.accept("the earlier result is now in " + earlier);
        }
    }

    public synchronized KeeperStatus status() {
        return keeper.status();
    }

    /** The seconds since the backup has arrived, or since this invitation has begun; NaN after the run's end. */
    public double backupAge() {
        long arrived = Math.max(
                folder.resolve(BACKUP).toFile().lastModified(),
                folder.resolve("invitation").toFile().lastModified());
        return status().isFinal() ? Double.NaN : (System.currentTimeMillis() - arrived) / 1e3;
    }

    private void enter(KeeperStatus next) throws IOException {
        CheckedFile.write(folder.resolve("status"), next.text());
        keeper.onStored(next);
    }

    @Override
    public void exchange(DataInputStream in, DataOutputStream out) throws IOException {
        try {
            switch (Request.valueOf(in.readUTF())) {
                case STATUS -> {}
                case REPORT -> onReport(KeeperWire.status(in.readUTF()));
                case STORE -> store(in.readUTF(), in);
                case FETCH -> {
                    boolean withWorkers = in.readBoolean();
                    sendBackup(name -> withWorkers || !name.startsWith(BackupFormat.WORKERS), out);
                }
                case STOCK -> KeeperWire.write(stock(), out);
                case RESUME -> resume();
                case REMOVALS -> out.writeUTF(addRemovals(in.readUTF()));
            }
            out.writeUTF(status().text());
        } catch (IOException | RuntimeException e) {
            notices.accept("warning: a machine's request has failed: " + e);
            throw new IOException(e);
        }
    }

    private synchronized Keeper.Stock stock() {
        return keeper.stock(System.nanoTime());
    }

    private synchronized String addRemovals(String names) throws IOException {
        String before = read(REMOVED, "", "revoked tokens may be valid again");
        String all = Stream.concat(before.lines(), names.lines()).distinct().collect(Collectors.joining("\n"));
        if (!all.equals(before)) {
            CheckedFile.write(folder.resolve(REMOVED), all);
        }
        return all;
    }

    private synchronized void resume() throws IOException {
        change(keeper.afterResume());
    }

    private synchronized void onReport(KeeperStatus reported) throws IOException {
        change(keeper.afterReport(reported));
    }

    private void change(Optional<KeeperStatus> next) throws IOException {
        if (next.isPresent()) {
            enter(next.get());
            notices.accept(
                    next.get().reason().isEmpty()
                            ? "the run goes on"
                            : next.get().reason());
        }
    }

    private void store(String part, DataInputStream in) throws IOException {
        if (!part.matches(PART)) {
            throw new IOException("a keeper has no part " + part);
        }
        Path arriving = Files.createTempDirectory(incoming, "");
        try {
            if (part.equals(BACKUP)) {
                storeBackup(in, arriving);
            } else {
                Parcel.receive(in, arriving);
                replace(part, arriving);
            }
        } finally {
            TemporaryFolder.remove(arriving);
        }
    }

    private void storeBackup(DataInputStream in, Path arriving) throws IOException {
        long began = System.nanoTime();
        boolean hasArrived = false;
        synchronized (this) {
            keeper.onTransferBegun();
        }
        try {
            Parcel.receive(in, arriving);
            replaceBackup(arriving, BackupFormat.versionIn(arriving));
            hasArrived = true;
        } finally {
            synchronized (this) {
                keeper.onTransferEnded(hasArrived, began, System.nanoTime());
            }
        }
    }

    private synchronized void replaceBackup(Path arrived, BackupVersion next) throws IOException {
        if (keeper.judge(next) == Keeper.Verdict.OLDER) {
            readVersion(); // The kept files may have been damaged meanwhile.
        }
        BackupVersion version = stock().version();
        Keeper.Verdict verdict = keeper.judge(next);
        if (verdict == Keeper.Verdict.OLDER) {
            notices.accept(
                    "a backup of round " + next.round() + " is dropped; that of round " + version.round() + " stays");
        }
        if (verdict == Keeper.Verdict.OLDER || verdict == Keeper.Verdict.NEEDLESS) {
            return;
        }
        Path kept = folder.resolve(BACKUP);
        if (verdict == Keeper.Verdict.DISPLACES) {
            Path other = folder.resolve(BACKUP + "-" + HexFormat.of().toHexDigits(version.session()));
            TemporaryFolder.remove(other);
            Files.move(kept, other);
            notices.accept("the backup of another unfinished run is now in " + other);
        } else if (next.session() == version.session()) { // The sender may lack these parts.
            if (!Files.exists(arrived.resolve(BackupFormat.ROWS))) {
                new FolderMirror(kept.resolve(BackupFormat.ROWS), RowCopies.COPIED)
                        .copyTo(arrived.resolve(BackupFormat.ROWS));
            }
            new FileCopies(arrived.resolve(BackupFormat.FILES)).takeFrom(kept.resolve(BackupFormat.FILES));
        }
        replace(BACKUP, arrived);
        keeper.onKept(next);
    }

    private synchronized void replace(String part, Path arrived) throws IOException {
        if (part.equals(RUN) && !keeper.takesRunDirectory()) {
            return;
        }
        Path target = folder.resolve(part);
        Files.createDirectories(target.getParent());
        if (Files.exists(target)) {
            TemporaryFolder.remove(replaced(part));
            Files.move(target, replaced(part));
        } else {
            notices.accept(target + " has arrived");
        }
        Files.move(arrived, target);
        TemporaryFolder.remove(replaced(part));
    }

    private Path replaced(String part) {
        return folder.resolve(part + "~");
    }

    private void sendBackup(Predicate<String> isWanted, DataOutputStream out) throws IOException {
        try (Parcel backup = new Parcel()) {
            synchronized (this) {
                readVersion();
                backup.hold("", folder.resolve(BACKUP), isWanted);
            }
            backup.send(out);
        }
    }
}
