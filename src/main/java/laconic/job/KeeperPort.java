package laconic.job;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The run's {@link Keeper}, and the files that this machine exchanges with it. A call fails with {@link Unavailable} if a retry may help.
 * Any other failure is of this machine's own disk.
 */
public interface KeeperPort {

    /** The keeper does not answer, or cannot do what it is asked. */
    final class Unavailable extends Failure {
        public Unavailable(String obstacle) {
            super(Ending.unfinished(obstacle));
        }
    }

    /**
     * This machine's checkpoint of a run.
     *
     * @param round of the newest intact one; 0 for none
     * @param isComplete false while a stopped script has not saved its state of that round
     */
    record Checkpoint(long round, boolean isComplete) {}

    /** @param round of the intact checkpoint that has come; 0 for none */
    record Fetched(RunCopy copy, long round) {}

    String address();

    /** Grows while files travel. */
    long bytesMoved();

    /** Of a copy that has begun. The round is the hub's. */
    BackupVersion versionOf(RunCopy copy);

    /** Whether this machine's command means the run of a copy that has begun. */
    boolean isOfRun(RunCopy copy);

    CompletableFuture<KeeperStatus> status();

    /** Lets a stopped run go on. Returns the status after that. */
    CompletableFuture<KeeperStatus> resume();

    CompletableFuture<Void> report(KeeperStatus status);

    CompletableFuture<Keeper.Stock> stock();

    /** Has the keeper store that the tokens of these names are revoked. Returns all names that it has. */
    CompletableFuture<List<String>> addRemovals(List<String> names);

    /** A value that changes whenever this machine's checkpoint does; 0 without a checkpoint. */
    CompletableFuture<Long> lastChange(long session);

    /** Reads the whole checkpoint. */
    CompletableFuture<Checkpoint> checkpoint(long session);

    /**
     * @param leads whether this machine has the run directory, and not only a copy of its rows
     * @param withModel false for a site, whose checkpoint must not travel. Such a backup still keeps the run from starting over
     */
    CompletableFuture<Void> sendBackup(RunCopy copy, boolean leads, boolean withModel);

    /** Fetches the backup into a scratch folder. Empty if the keeper has none. */
    CompletableFuture<Optional<Fetched>> fetchBackup(boolean withModel);

    /** Takes what was fetched. Without {@code replacesRows}, the rows only fill a gap. */
    CompletableFuture<Void> install(Fetched fetched, boolean replacesCheckpoint, boolean replacesRows);

    CompletableFuture<Void> sendRunDirectory(RunCopy copy);

    /** Sends the files that the script has written, but for those that this machine cannot read. It names those. */
    CompletableFuture<Void> sendFiles();

    CompletableFuture<Void> forgetFiles();
}
