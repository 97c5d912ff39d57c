package laconic.job;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import laconic.job.election.Rules;
import laconic.process.Timeouts;

/**
 * What one machine's command says about its job.
 *
 * @param machine this machine's stored identity
 * @param addresses of the machines that may lead
 * @param hasFixedLeader true for {@code --invite} and {@code --server}. The first machine then leads at once and for good, and its run
 *     directory has all that the election would store
 * @param isStopFinal whether this command starts again by itself, as in a pod. It must then not continue a run that a keeper knows as stopped
 * @param code empty unless this machine shares its code, or has received it
 */
public record Job(
        String machine,
        boolean trains,
        MemberRange members,
        List<String> addresses,
        boolean hasFixedLeader,
        boolean isStopFinal,
        Optional<CodeVersion> code,
        Waits waits,
        Timeouts timeouts) {

    /** What a user does to continue a run. */
    public static final String CONTINUATION = "the same laconic join on each machine continues it";

    /** What a user does to begin another run with the same invitation. */
    public static final String ANOTHER_RUN =
            "give all machines a new --run NAME to begin another run, and a new --out if they have that option";

    /**
     * The long waits, which have variables of their own.
     *
     * @param join for the first leader
     * @param members for the machines with which the run begins
     * @param server for a lost leader
     */
    public record Waits(Duration join, Duration members, Duration server) {
        /** A member gives up joining by itself: after {@code join}, or after ten times as long if its cluster knows it. */
        Duration ofMember() {
            return join.multipliedBy(11);
        }
    }

    /** What a user does to continue this job after a stop. */
    String continuation() {
        return code.isEmpty() || !hasFixedLeader
                ? CONTINUATION
                : "the same laconic join on the first machine continues it; a machine with --accept-code waits for that,"
                        + " and any other needs its command again";
    }

    Rules rules() {
        return new Rules(
                addresses.size(),
                hasFixedLeader ? 0 : members.min(),
                hasFixedLeader ? 0 : members.max(),
                timeouts.leader().toNanos(),
                timeouts.formerMembers().toNanos());
    }
}
