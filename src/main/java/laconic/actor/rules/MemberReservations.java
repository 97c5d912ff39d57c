package laconic.actor.rules;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reserves cluster members for a server's runs, so that each member works for one run at a time. A caller that decides by {@link #free}
 * must hold this object's monitor until {@link #reserve}.
 *
 * @param <M> a member
 */
public final class MemberReservations<M> {

    private final Map<Long, Set<M>> reserved = new HashMap<>();

    /** The given members that no other run has reserved. */
    public synchronized Set<M> free(long session, Set<M> members) {
        return members.stream()
                .filter(member -> reserved.entrySet().stream()
                        .noneMatch(each ->
                                each.getKey() != session && each.getValue().contains(member)))
                .collect(Collectors.toSet());
    }

    /** Reserves exactly these members for a run. An empty set ends the reservation. */
    public synchronized void reserve(long session, Set<M> members) {
        if (members.isEmpty()) {
            reserved.remove(session);
        } else {
            reserved.put(session, members);
        }
    }
}
