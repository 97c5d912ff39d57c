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
public record Entry(Version version, String origin, Voters voters, boolean isMovable, byte[] content) {

    /** @param number counts the entries of this leader's term */
    public record Version(long term, long number, String leader) {

        boolean hasTermOf(Version other) {
            return term == other.term && leader.equals(other.leader);
        }
    }

    /** The entry of a machine that knows no run. */
    public static final Entry BLANK = new Entry(new Version(0, 0, ""), "", Voters.of(List.of()), true, new byte[0]);

    public static final Comparator<Entry> OLDEST_FIRST =
            Comparator.<Entry>comparingLong(each -> each.version.term).thenComparingLong(each -> each.version.number);

    public boolean isBlank() {
        return version.term == 0;
    }

    Entry withoutContent() {
        return new Entry(version, origin, voters, isMovable, new byte[0]);
    }

    Entry next(Voters nextVoters, boolean movable, byte[] nextContent) {
        return new Entry(
                new Version(version.term, version.number + 1, version.leader),
                origin,
                nextVoters,
                movable,
                nextContent);
    }
}
