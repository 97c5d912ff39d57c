package laconic.job.host;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import laconic.job.training.RunFolder;
import laconic.network.call.KeeperCall;
import laconic.store.CheckedFile;
import laconic.store.CheckpointException;
import laconic.store.FolderMirror;
import laconic.store.Parcel;
import laconic.store.TemporaryFolder;

/** Keeps a run's checkpoint and result in one folder, for machines without a lasting disk. The folder's layout is a stored format. */
final class Keeper implements KeeperCall {
    /** A request begins with its name. Each answer ends with the keeper's status. */
    enum Request {
        STATUS,
        /** A status follows. */
        REPORT,
        /** A part's name and a {@link Parcel} follow, which replaces that part. */
        STORE,
        /** The answer is the {@link #BACKUP}, which may be empty. Only machines of release c86f3c81 ask so. */
        RESTORE,
        /** Whether the workers' files are wanted follows. The answer is the backup, also of a stopped run. */
        FETCH,
        /** The answer is a {@link Stock}. */
        STOCK,
        /** A stopped run goes on. */
        RESUME
    }

    /**
     * @param isArriving whether a machine is sending a backup
     * @param isDue whether it is time for a periodic backup
     */
    record Stock(BackupVersion version, boolean isArriving, boolean isDue) {
        void write(DataOutputStream out) throws IOException {
            version.write(out);
            out.writeBoolean(isArriving);
            out.writeBoolean(isDue);
        }

        static Stock read(DataInputStream in) throws IOException {
            return new Stock(BackupVersion.read(in), in.readBoolean(), in.readBoolean());
        }
    }

    private static final Duration INTERVAL_MIN = Duration.ofSeconds(25);

    /** So backups share a machine's link for a twentieth of the time. */
    private static final int PAUSE_FACTOR = 19;

    static final String BACKUP = "backup";
    static final String RESULT = "result";
    static final String RUN = RESULT + "/run";

    /** A machine's name follows. */
    static final String FILES = RESULT + "/files/";

    private static final String PART = BACKUP + "|" + RUN + "|" + FILES + "\\w[\\w.-]*";

    private final Path folder;
    private final Path incoming;
    private final Consumer<String> notices;
    private final AtomicInteger arrivingBackups = new AtomicInteger();
    private volatile KeeperStatus status;
    private volatile BackupVersion version;
    private volatile long dueNanos = System.nanoTime();

    /** @param invitation its public name. With another one than before, a finished run is set aside, and any other goes on */
    Keeper(Path folder, String invitation, Consumer<String> notices) throws IOException {
        this.folder = folder;
        this.notices = notices;
        incoming = folder.resolve("incoming");
        TemporaryFolder.remove(incoming);
        Files.createDirectories(incoming);
        if (!Files.exists(folder.resolve(BACKUP)) && Files.exists(replaced(BACKUP))) {
            Files.move(replaced(BACKUP), folder.resolve(BACKUP));
        }
        status = KeeperStatus.parse(read("status", KeeperStatus.UNFINISHED.text()));
        if (!invitation.equals(read("invitation", ""))) {
            setAside();
            enter(KeeperStatus.UNFINISHED);
            CheckedFile.write(folder.resolve("invitation"), invitation);
        }
        readVersion();
    }

    /** Any intact backup may replace a damaged one. */
    private synchronized void readVersion() {
        try {
            version = Backup.versionIn(folder.resolve(BACKUP));
        } catch (IOException e) {
            version = BackupVersion.NONE;
        }
    }

    private String read(String file, String ifMissing) throws IOException {
        try {
            return Files.exists(folder.resolve(file)) ? CheckedFile.text(folder.resolve(file)) : ifMissing;
        } catch (CheckpointException e) {
            throw new CheckpointException(e.getMessage() + "; without that file the run counts as unfinished");
        }
    }

    private void setAside() throws IOException {
        if (status.state() == KeeperStatus.State.FINISHED) {
            TemporaryFolder.remove(replaced(BACKUP));
            TemporaryFolder.remove(folder.resolve(BACKUP));
        }
        if (Files.exists(folder.resolve(RESULT))) {
            Path earlier = folder.resolve(RESULT + "-" + RunFolder.stamp(Clock.systemUTC()));
            Files.move(folder.resolve(RESULT), earlier);
            notices.accept("the earlier result is now in " + earlier);
        }
    }

    KeeperStatus status() {
        return status;
    }

    /** The seconds since the backup has arrived, or since this invitation has begun; NaN after the run's end. */
    double backupAge() {
        long arrived = Math.max(
                folder.resolve(BACKUP).toFile().lastModified(),
                folder.resolve("invitation").toFile().lastModified());
        return status.isFinal() ? Double.NaN : (System.currentTimeMillis() - arrived) / 1e3;
    }

    private void enter(KeeperStatus next) throws IOException {
        CheckedFile.write(folder.resolve("status"), next.text());
        status = next;
    }

    @Override
    public void exchange(DataInputStream in, DataOutputStream out) throws IOException {
        try {
            switch (Request.valueOf(in.readUTF())) {
                case STATUS -> {}
                case REPORT -> onReport(KeeperStatus.parse(in.readUTF()));
                case STORE -> store(in.readUTF(), in);
                case RESTORE -> sendBackup(name -> !status.isFinal(), out);
                case FETCH -> {
                    boolean withWorkers = in.readBoolean();
                    sendBackup(name -> withWorkers || !name.startsWith(Backup.WORKERS), out);
                }
                case STOCK -> stock().write(out);
                case RESUME -> resume();
            }
            out.writeUTF(status.text());
        } catch (IOException | RuntimeException e) {
            notices.accept("warning: a machine's request has failed: " + e);
            throw new IOException(e);
        }
    }

    private Stock stock() {
        boolean isArriving = arrivingBackups.get() > 0;
        return new Stock(version, isArriving, !isArriving && System.nanoTime() - dueNanos >= 0);
    }

    private synchronized void resume() throws IOException {
        if (status.state() == KeeperStatus.State.STOPPED) {
            enter(KeeperStatus.UNFINISHED);
            notices.accept("the run goes on");
        }
    }

    private synchronized void onReport(KeeperStatus next) throws IOException {
        if (!status.isFinal() && !next.equals(status)) {
            enter(next);
            notices.accept(next.reason().isEmpty() ? "the run goes on" : next.reason());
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
        arrivingBackups.incrementAndGet();
        try {
            Parcel.receive(in, arriving);
            replaceBackup(arriving, Backup.versionIn(arriving));
            dueNanos = System.nanoTime() + Math.max(INTERVAL_MIN.toNanos(), PAUSE_FACTOR * (System.nanoTime() - began));
        } finally {
            arrivingBackups.decrementAndGet();
        }
    }

    /** The sender has compared the versions, too. But it may have been frozen since then. */
    private synchronized void replaceBackup(Path arrived, BackupVersion next) throws IOException {
        if (status.state() == KeeperStatus.State.FINISHED) {
            return;
        }
        if (!next.mayReplace(version)) {
            readVersion(); // The kept files may have been damaged meanwhile.
            if (!next.mayReplace(version)) {
                notices.accept("a backup of round " + next.round() + " is dropped; that of round " + version.round()
                        + " stays");
                return;
            }
        }
        Path kept = folder.resolve(BACKUP);
        if (next.session() != version.session() && version.round() > 0) {
            Path other = folder.resolve(BACKUP + "-" + HexFormat.of().toHexDigits(version.session()));
            TemporaryFolder.remove(other);
            Files.move(kept, other);
            notices.accept("the backup of another unfinished run is now in " + other);
        } else if (next.session() == version.session()) { // The sender may lack these parts.
            if (!Files.exists(arrived.resolve(Backup.HISTORY))) {
                new FolderMirror(kept.resolve(Backup.HISTORY), History.COPIED).copyTo(arrived.resolve(Backup.HISTORY));
            }
            new FileCopies(arrived.resolve(Backup.FILES)).takeFrom(kept.resolve(Backup.FILES));
        }
        replace(BACKUP, arrived);
        version = next;
    }

    /** A leader that has missed the end must not replace the result. */
    private synchronized void replace(String part, Path arrived) throws IOException {
        if (status.state() == KeeperStatus.State.FINISHED && !part.startsWith(FILES)) {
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
