package laconic.job;

import java.time.Duration;
import java.util.Optional;

/**
 * The decisions of {@code laconic keeper}, which keeps a run's checkpoint and result for machines without a lasting disk. Its host has the
 * files, and calls one method at a time.
 */
public final class Keeper {

    /**
     * What the keeper has, and what it wants.
     *
     * @param isArriving whether a machine is sending a backup
     * @param isDue whether it is time for a periodic backup
     */
    public record Stock(BackupVersion version, boolean isArriving, boolean isDue) {}

    /** What becomes of a backup that has arrived. */
    public enum Verdict {
        /** The run has finished. */
        NEEDLESS,
        OLDER,
        REPLACES,
        /** The kept backup is of another unfinished run, and is set aside. */
        DISPLACES
    }

    /** The shortest time between two periodic backups. */
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(25);

    private KeeperStatus status;
    private BackupVersion version;
    private int arriving;
    private long due;

    public Keeper(KeeperStatus status, BackupVersion version, long now) {
        this.status = status;
        this.version = version;
        due = now;
    }

    public KeeperStatus status() {
        return status;
    }

    public Stock stock(long now) {
        return new Stock(version, arriving > 0, arriving == 0 && now - due >= 0);
    }

    /**
     * The status that a machine's report leads to; empty for no change. The host stores it, and then calls {@link #onStored}. A stopped run
     * may still finish, because its machines go on if the keeper is down.
     */
    public Optional<KeeperStatus> afterReport(KeeperStatus reported) {
        boolean isEnd = reported.state() == KeeperStatus.State.FINISHED && status.state() == KeeperStatus.State.STOPPED;
        return Optional.of(reported).filter(next -> isEnd || !status.isFinal() && !next.equals(status));
    }

    /** As {@link #afterReport}, for a command that continues a stopped run. */
    public Optional<KeeperStatus> afterResume() {
        return Optional.of(KeeperStatus.UNFINISHED).filter(next -> status.state() == KeeperStatus.State.STOPPED);
    }

    public void onStored(KeeperStatus next) {
        status = next;
    }

    /** The files now have this version. Any intact backup may replace a damaged one. */
    public void onKept(BackupVersion kept) {
        version = kept;
    }

    public void onTransferBegun() {
        arriving++;
    }

    /** @param hasArrived false if the transfer has failed */
    public void onTransferEnded(boolean hasArrived, long began, long now) {
        arriving--;
        if (hasArrived) {
            due = now + Math.max(INTERVAL_MIN.toNanos(), Mirror.pauseAfter(now - began));
        }
    }

    /** The sender has compared the versions, too. But it may have been frozen since then. */
    public Verdict judge(BackupVersion arrived) {
        if (status.state() == KeeperStatus.State.FINISHED) {
            return Verdict.NEEDLESS;
        }
        if (!arrived.mayReplace(version)) {
            return Verdict.OLDER;
        }
        return arrived.session() != version.session() && version.round() > 0 ? Verdict.DISPLACES : Verdict.REPLACES;
    }

    /** A leader that has missed the end must not replace the result. */
    public boolean takesRunDirectory() {
        return status.state() != KeeperStatus.State.FINISHED;
    }
}
