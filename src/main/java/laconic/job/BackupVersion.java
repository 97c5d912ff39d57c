package laconic.job;

import java.util.Comparator;

/**
 * How much training a {@link Backup} has. The election's terms cannot tell: they begin anew with another invitation, and machines that have
 * lost their disks use a term again.
 *
 * @param round of the intact checkpoint; 0 for none, as with a site's backup
 * @param nanos the run's clock in the hub's state, which each leader takes over from the last one
 * @param isLast whether the run had been stopped, or had failed
 */
public record BackupVersion(long session, long round, long nanos, boolean isLast) {

    public static final BackupVersion NONE = new BackupVersion(0, -1, -1, false);

    private static final Comparator<BackupVersion> OLDEST_FIRST = Comparator.comparingLong(BackupVersion::round)
            .thenComparingLong(BackupVersion::nanos)
            .thenComparing(BackupVersion::isLast);

    public BackupVersion withRound(long ofCheckpoint) {
        return new BackupVersion(session, ofCheckpoint, nanos, isLast);
    }

    /** Whether the run has gone on since the other version was made. */
    boolean hasGoneOnSince(BackupVersion other) {
        return session == other.session && nanos > other.nanos;
    }

    /** Whether this backup is of the other one's run, and at least as new. */
    boolean covers(BackupVersion other) {
        return session == other.session && OLDEST_FIRST.compare(this, other) >= 0;
    }

    /** A running run's backup of the same version may still have newer rows and newer states of the script. */
    boolean mayReplace(BackupVersion kept) {
        return !kept.covers(this) || equals(kept) && !isLast;
    }
}
