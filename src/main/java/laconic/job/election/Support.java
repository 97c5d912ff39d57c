package laconic.job.election;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The machines that would vote for a standby, or have done so. There are two ways to win.
 *
 * <p>The usual way is a majority of the newest entry's voters. A new run has no voters, and lost disks may have taken their majority. Then
 * the run is <b>founded</b>: that needs every address of the invitation, so that no other machine can lead, and enough machines to train.
 */
final class Support {

    private record Supporter(Participant machine, Promise promise, long heard) {}

    private final Rules rules;
    private final Map<String, Supporter> supporters = new TreeMap<>();

    Support(Rules rules) {
        this.rules = rules;
    }

    void add(Participant machine, Promise promise, long now) {
        supporters.put(machine.id(), new Supporter(machine, promise, now));
    }

    void forgetBefore(long time) {
        supporters.values().removeIf(each -> each.heard - time < 0);
    }

    List<Participant> machines() {
        return supporters.values().stream().map(Supporter::machine).toList();
    }

    ReplicatedEntry newest() {
        return supporters.values().stream()
                .map(each -> each.promise.entry())
                .max(ReplicatedEntry.OLDEST_FIRST)
                .orElse(ReplicatedEntry.BLANK);
    }

    long highestTerm() {
        return supporters.values().stream()
                .mapToLong(each -> each.promise.term())
                .max()
                .orElse(0);
    }

    boolean isMajority() {
        return newest().voters().isMajority(supporters.keySet());
    }

    /** Whether no further machine can belong to the run. */
    boolean isComplete() {
        return trainers() >= rules.membersMax();
    }

    boolean elects(Participant candidate) {
        ReplicatedEntry newest = newest();
        if (isMajority()) {
            return newest.isMovable() || newest.version().leader().equals(candidate.id());
        }
        boolean areEnough = isComplete()
                || trainers() >= rules.membersMin() && !newest.voters().haveMajorityElsewhere(supporters.keySet());
        return missingPlaces().isEmpty() && areEnough && (!newest.isBlank() || candidate.place() == 0);
    }

    private List<Integer> missingPlaces() {
        List<Integer> taken = machines().stream().map(Participant::place).toList();
        return IntStream.range(0, rules.places())
                .filter(place -> !taken.contains(place))
                .boxed()
                .toList();
    }

    long trainers() {
        return machines().stream().filter(Participant::trains).count();
    }

    /** The standbys that have the first claim, because their addresses come earlier. */
    long standbysBefore(Participant candidate) {
        return machines().stream()
                .filter(each -> each.mayLead() && each.place() < candidate.place())
                .count();
    }
}
