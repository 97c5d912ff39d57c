package laconic.cluster.rules;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * What a server that takes a run up has found out: whom it has asked, and who still holds which slots.
 *
 * @param <M> a member
 */
final class RecallState<M> {

    private final Set<M> asked = new HashSet<>();
    private final Set<Integer> slots = new HashSet<>();
    private final List<Roster.Task<M>> tasks = new ArrayList<>();

    /** Those of these members that were not asked yet; they count as asked from now on. */
    List<M> unasked(List<M> members) {
        return members.stream().filter(asked::add).toList();
    }

    /** Takes note of slots that a member holds; false if they are not among 0 … n-1, or another member's already. */
    boolean found(M member, Set<Integer> held, int n) {
        if (held.stream().anyMatch(slot -> slot < 0 || slot >= n || slots.contains(slot))) {
            return false;
        }
        slots.addAll(held);
        tasks.add(new Roster.Task<>(member, held.stream().sorted().toList()));
        return true;
    }

    /** How many slots are found. */
    int slots() {
        return slots.size();
    }

    /** Whether all of 0 … n-1 are found except perhaps lost ones. */
    boolean complete(int n, BitSet lost) {
        return IntStream.range(0, n).allMatch(slot -> slots.contains(slot) || lost.get(slot));
    }

    /** Who holds what. */
    List<Roster.Task<M>> tasks() {
        return tasks;
    }
}
