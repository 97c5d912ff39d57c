package laconic.actor.rules;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Records, while a server resumes a run, which cluster members it has asked and which worker or peer slots each still holds.
 *
 * @param <M> a member
 */
final class RecallState<M> {

    private final Set<M> asked = new HashSet<>();
    private final Set<Integer> slots = new HashSet<>();
    final List<Roster.Task<M>> tasks = new ArrayList<>();

    /** Returns the members that were not asked yet, and marks them as asked. */
    List<M> unasked(List<M> members) {
        return members.stream().filter(asked::add).toList();
    }

    /** Records a member's slots. Returns false if one is outside 0 … n-1 or belongs to another member. */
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
    boolean isComplete(int n, BitSet lost) {
        return IntStream.range(0, n).allMatch(slot -> slots.contains(slot) || lost.get(slot));
    }
}
