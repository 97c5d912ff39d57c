package laconic.job.election;

/**
 * A machine, as it describes itself in an election.
 *
 * @param id its stored identity. A machine that has lost its disk has a new one, and so is no longer a voter
 * @param place the index of its address in the invitation, or {@link #NO_PLACE}
 */
public record Participant(String id, int place, boolean trains, boolean isLeaving) {

    public static final int NO_PLACE = -1;

    public boolean mayLead() {
        return place != NO_PLACE && !isLeaving;
    }
}
