package laconic.actor.rules;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import laconic.node.event.Count;

/**
 * The members beyond the limit of a cluster for one run, and their refusal.
 *
 * @param <M> a member
 */
final class SurplusMembers<M> {

    private final int most;
    private final Roster<M> roster;
    private final Function<? super M, String> name;
    private final PlacementEffects<M, ?> effects;
    private final Set<M> refused = new HashSet<>();

    /** These members are refused unless a host fails to answer. */
    private List<M> surplus = List.of();

    /** @param most as {@link PlacementTerms#most} */
    SurplusMembers(int most, Roster<M> roster, Function<? super M, String> name, PlacementEffects<M, ?> effects) {
        this.most = most;
        this.roster = roster;
        this.name = name;
        this.effects = effects;
    }

    /** Reads the roster. Returns whether a member has become surplus since the last call. */
    boolean findNew() {
        List<M> before = surplus;
        surplus = most == 0 ? List.of() : List.copyOf(roster.surplus(most));
        return !before.containsAll(surplus);
    }

    void refuseAll() {
        for (M member : surplus) {
            effects.notice(
                    effects.nameOf(name.apply(member)) + " is refused: the run has its " + Count.of(most, "machine"));
            roster.decline(member);
            refused.add(member);
            refuse(member);
        }
    }

    /** A refusal is repeated until its member is gone. */
    void repeatRefusals() {
        refused.retainAll(roster.reachableMembers());
        refused.forEach(this::refuse);
    }

    private void refuse(M member) {
        effects.refuse(
                member, "this machine is one too many: the run already has the " + most + " that --members allows");
    }
}
