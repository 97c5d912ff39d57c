package laconic.job.host;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Comparator;

/**
 * How much training a {@link Backup} has. The election's terms cannot tell: they begin anew with another invitation, and machines that have
 * lost their disks use a term again.
 *
 * @param round of the intact checkpoint; 0 for none, as with a site's backup
 * @param nanos the run's clock in the hub's state, which each leader takes over from the last one
 * @param isLast whether the run had been stopped, or had failed
 */
record BackupVersion(long session, long round, long nanos, boolean isLast) {

    static final BackupVersion NONE = new BackupVersion(0, -1, -1, false);

    private static final Comparator<BackupVersion> OLDEST_FIRST = Comparator.comparingLong(BackupVersion::round)
            .thenComparingLong(BackupVersion::nanos)
            .thenComparing(BackupVersion::isLast);

    static BackupVersion of(RunCopy copy, RunCopy.Server server, long round) {
        return new BackupVersion(server.head().session(), round, server.hub().nanos(), copy.hasEnded());
    }

    /** Whether this backup is of the other one's run, and at least as new. */
    boolean covers(BackupVersion other) {
        return session == other.session && OLDEST_FIRST.compare(this, other) >= 0;
    }

    /** A running run's backup of the same version may still have newer rows and newer states of the script. */
    boolean mayReplace(BackupVersion kept) {
        return !kept.covers(this) || equals(kept) && !isLast;
    }

    void write(DataOutputStream out) throws IOException {
        out.writeLong(session);
        out.writeLong(round);
        out.writeLong(nanos);
        out.writeBoolean(isLast);
    }

    static BackupVersion read(DataInputStream in) throws IOException {
        return new BackupVersion(in.readLong(), in.readLong(), in.readLong(), in.readBoolean());
    }
}
