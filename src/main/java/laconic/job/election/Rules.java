package laconic.job.election;

/**
 * What the command line says about a run's elections.
 *
 * @param places the number of addresses in the invitation
 * @param membersMin the fewest machines that train, as in {@code --members}
 * @param silenceNanos after this time without a heartbeat, a machine counts as lost
 * @param settleNanos how long a run without a majority waits for further machines, if it may have more
 */
public record Rules(int places, int membersMin, int membersMax, long silenceNanos, long settleNanos) {

    static final long HEARTBEAT_NANOS = 1_000_000_000L;

    /** Whether one worker is the quorum of a round. */
    boolean trainsAlone() {
        return membersMin == 1 || membersMax <= 2;
    }
}
