package laconic.job.election;

import java.util.Comparator;
import java.util.List;

/**
 * The state of a run that all machines store. Each entry replaces the one before it, so there is no log. The components are a stored format.
 *
 * @param origin the machine that has begun the run
 * @param isMovable whether another machine can lead with this content
 * @param content empty until a leader has committed one
 */
public record ReplicatedEntry(Version version, String origin, Voters voters, boolean isMovable, byte[] content) {

    /** @param number counts the entries of this leader's term */
    public record Version(long term, long number, String leader) {

        boolean hasTermOf(Version other) {
            return term == other.term && leader.equals(other.leader);
        }
    }

    /** The entry of a machine that knows no run. */
    public static final ReplicatedEntry BLANK =
            new ReplicatedEntry(new Version(0, 0, ""), "", Voters.of(List.of()), true, new byte[0]);

    public static final Comparator<ReplicatedEntry> OLDEST_FIRST = Comparator.<ReplicatedEntry>comparingLong(
                    each -> each.version.term)
            .thenComparingLong(each -> each.version.number);

    public boolean isBlank() {
        return version.term == 0;
    }

    ReplicatedEntry withoutContent() {
        return new ReplicatedEntry(version, origin, voters, isMovable, new byte[0]);
    }

    ReplicatedEntry next(Voters nextVoters, boolean movable, byte[] nextContent) {
        return new ReplicatedEntry(
                new Version(version.term, version.number + 1, version.leader),
                origin,
                nextVoters,
                movable,
                nextContent);
    }
}
