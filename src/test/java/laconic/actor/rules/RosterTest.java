package laconic.actor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import laconic.network.routing.MemberNames;
import org.junit.jupiter.api.Test;

/** Tests the assignment of a run's slots to cluster members. */
class RosterTest {

    private final Roster<String> roster = new Roster<>(Comparator.naturalOrder());

    private static Roster.Task<String> task(String member, Integer... slots) {
        return new Roster.Task<>(member, List.of(slots));
    }

    private static BitSet slots(int... slots) {
        BitSet bits = new BitSet();
        for (int slot : slots) {
            bits.set(slot);
        }
        return bits;
    }

    private void present(String... members) {
        roster.update("worker", Set.of(members), Set.of(members));
    }

    @Test
    void slotsFollowTheOrderOfMembersNotOfArrival() {
        roster.update("worker", Set.of("c", "a"), Set.of("c", "a"));
        roster.update("peer", Set.of("b"), Set.of("b"));
        assertThat(roster.place(8, 8, false)).containsExactly(task("a", 0, 1, 2), task("b", 3, 4, 5), task("c", 6, 7));
    }

    @Test
    void noMoreMembersThanSlotsAreUsed() {
        present("a", "b", "c");
        assertThat(roster.place(2, 2, false)).containsExactly(task("a", 0), task("b", 1));
        assertThat(roster.hosts()).containsExactly("a", "b");
        assertThat(roster.confirm("c")).isFalse();
    }

    @Test
    void settlesWhenEveryMemberHas() {
        present("a", "b");
        roster.place(4, 4, false);
        assertThat(roster.confirm("b")).isTrue();
        assertThat(roster.confirm("b")).isFalse();
        assertThat(roster.isComplete()).isFalse();
        assertThat(roster.confirm("a")).isTrue();
        assertThat(roster.isComplete()).isTrue();
    }

    @Test
    void lostMembersSlotsWaitForANewMember() {
        present("a", "b", "c");
        roster.place(6, 6, false);
        Set.of("a", "b", "c").forEach(roster::confirm);
        assertThat(roster.assignUnhosted((member, slot) -> true)).isEmpty();

        roster.update("worker", Set.of("a", "b", "c"), Set.of("a", "c"));
        assertThat(roster.lost()).as("an unreachable member is not lost").isEmpty();
        assertThat(roster.confirmedSlots()).isEqualTo(slots(0, 1, 2, 3, 4, 5));

        present("a", "c");
        assertThat(roster.lost()).containsExactly(task("b", 2, 3));
        assertThat(roster.lost()).isEmpty();
        assertThat(roster.assignUnhosted((member, slot) -> true)).isEmpty();

        present("a", "c", "b2");
        assertThat(roster.assignUnhosted((member, slot) -> true)).containsExactly(task("b2", 2, 3));
        assertThat(roster.confirmedSlots()).isEqualTo(slots(0, 1, 4, 5));
        roster.confirm("b2");
        assertThat(roster.confirmedSlots()).isEqualTo(slots(0, 1, 2, 3, 4, 5));
        assertThat(roster.assignUnhosted((member, slot) -> true)).isEmpty();
    }

    @Test
    void memberThatDeclinedIsNotAskedAgain() {
        present("a", "b");
        roster.place(4, 4, false);
        present("a");
        roster.lost();
        present("a", "c");
        assertThat(roster.assignUnhosted((member, slot) -> true)).containsExactly(task("c", 2, 3));
        roster.decline("c");
        assertThat(roster.assignUnhosted((member, slot) -> true)).isEmpty();
        present("a", "c", "d");
        assertThat(roster.assignUnhosted((member, slot) -> true)).containsExactly(task("d", 2, 3));
    }

    @Test
    void anEndpointIsNamedByItsAddress() {
        assertThat(MemberNames.readable("at-10-0-0-2-a36a4967a94fff9d:47968")).isEqualTo("the machine at 10.0.0.2");
        assertThat(MemberNames.readable("server-f193f1ec161b47d9:34570")).isEqualTo("the first machine");
        assertThat(MemberNames.readable("server-0:2551")).isEqualTo("server-0:2551");
    }
}
