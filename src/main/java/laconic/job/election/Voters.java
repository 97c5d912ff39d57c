package laconic.job.election;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The machines whose majority elects a leader and commits an entry. While the voters change, both sets must agree: this is Raft's joint
 * consensus.
 *
 * @param present each voter's place, by its identity
 * @param former as {@code present}; empty unless the voters are changing
 */
public record Voters(Map<String, Integer> present, Map<String, Integer> former) {

    static Voters of(Collection<Participant> machines) {
        Map<String, Integer> places = new TreeMap<>();
        machines.forEach(each -> places.put(each.id(), each.place()));
        return new Voters(places, Map.of());
    }

    public boolean isMajority(Set<String> machines) {
        return isMajorityOf(present, machines) && (former.isEmpty() || isMajorityOf(former, machines));
    }

    private static boolean isMajorityOf(Map<String, Integer> voters, Set<String> machines) {
        return 2 * voters.keySet().stream().filter(machines::contains).count() > voters.size();
    }

    /** Whether the voters without a place could form a majority, without these machines. */
    boolean haveMajorityElsewhere(Set<String> machines) {
        return isMajorityOf(
                present,
                present.keySet().stream()
                        .filter(each -> present.get(each) == Participant.NO_PLACE && !machines.contains(each))
                        .collect(Collectors.toSet()));
    }

    boolean isChanging() {
        return !former.isEmpty();
    }
}
