package laconic.job.election;

/**
 * A machine, as it describes itself in an election.
 *
 * @param id its stored identity. A machine that has lost its disk has a new one, and so is no longer a voter
 * @param place the index of its address in the invitation, or {@link #NO_PLACE}
 * @param isFit false while it could not work as the leader
 */
public record Participant(String id, int place, boolean trains, boolean isLeaving, boolean isFit) {

    public static final int NO_PLACE = -1;

    public boolean hasPlace() {
        return place != NO_PLACE;
    }

    public boolean mayLead() {
        return hasPlace() && !isLeaving && isFit;
    }
}
