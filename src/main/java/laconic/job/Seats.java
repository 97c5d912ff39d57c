package laconic.job;

import java.util.ArrayList;
import java.util.List;

/**
 * The members with which a run is about to begin, in the order of their workers. A script is started for one worker, so a member keeps its
 * seat while others come and go.
 */
final class Seats {
    private final List<String> members = new ArrayList<>();

    /** An absent member stays in this list until another takes its seat. */
    List<String> members() {
        return List.copyOf(members);
    }

    /** Gives the seats of absent members to those that have none. */
    void refill(List<String> here) {
        List<String> standing = new ArrayList<>(here);
        standing.removeAll(members);
        members.replaceAll(each -> here.contains(each) || standing.isEmpty() ? each : standing.removeFirst());
    }

    /** Seats up to {@code most} of those that are here. The last members move into the seats that are still empty. */
    void settle(List<String> here, int most) {
        refill(here);
        here.stream().filter(each -> !members.contains(each)).forEach(members::add);
        for (int seat = members.size() - 1; seat >= 0; seat--) {
            if (seat >= most || !here.contains(members.get(seat))) {
                members.set(seat, members.getLast());
                members.removeLast();
            }
        }
    }
}
