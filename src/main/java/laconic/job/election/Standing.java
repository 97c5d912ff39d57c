package laconic.job.election;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one machine knows of the lead at one moment.
 *
 * @param leaderPlace of the present term's leader; {@link Participant#NO_PLACE} for none
 * @param hearsLeader whether that leader's heartbeats arrive
 * @param present for a leader, the machines that answer and will stay. For a standby without a leader, those that would vote
 * @param committed for a leader, the number of its newest committed entry; else 0
 * @param isForeign whether the leader has begun another run than the one that this machine has stored
 */
public record Standing(
        Participant self,
        Role role,
        long term,
        ReplicatedEntry entry,
        int leaderPlace,
        boolean hearsLeader,
        List<Participant> present,
        long committed,
        boolean isForeign) {

    /** Of a machine whose election has not begun. */
    public static Standing before(String id, boolean trains, ReplicatedEntry stored) {
        Participant self = new Participant(id, Participant.NO_PLACE, trains, false, true);
        return new Standing(
                self, Role.FOLLOWER, stored.version().term(), stored, Participant.NO_PLACE, false, List.of(), 0, false);
    }

    public boolean leadsIn(long ofTerm) {
        return role == Role.LEADER && term == ofTerm;
    }

    /** For a leader: the machines to which it could hand over. */
    public List<Participant> standbys() {
        return others().filter(each -> role == Role.LEADER && entry.isMovable() && each.mayLead())
                .toList();
    }

    /** For a leader: whether the others would elect a successor after its sudden loss. */
    public boolean survivesLeader() {
        return !standbys().isEmpty()
                && entry.voters().isMajority(others().map(Participant::id).collect(Collectors.toSet()));
    }

    /** Whether this machine's vote is needed even if all other voters are there. */
    public boolean isNeeded() {
        Set<String> others = new HashSet<>(entry.voters().present().keySet());
        others.addAll(entry.voters().former().keySet());
        return others.remove(self.id()) && !entry.voters().isMajority(others);
    }

    private Stream<Participant> others() {
        return present.stream().filter(each -> !each.id().equals(self.id()));
    }
}
