package laconic.actor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which nodes a restarted server waits for when it resumes a run. The run has four nodes on members a and b. */
class ResumePlacementTest extends RecordedEffects {

    private Placement<String, String> placement(int... lost) {
        return placement(0, lost);
    }

    /** @param known how many members the last server had */
    private Placement<String, String> placement(int known, int[] lost) {
        BitSet slots = new BitSet();
        for (int slot : lost) {
            slots.set(slot);
        }
        PlacementTerms terms = new PlacementTerms(4, false, true, 0, 1, true, known, slots, Duration.ofSeconds(60), 0);
        Placement<String, String> placement =
                new Placement<>(terms, Comparator.naturalOrder(), member -> member, this, 0);
        placement.members("worker", Set.of("a", "b"), Set.of("a", "b"));
        return placement;
    }

    private static void held(Placement<String, String> placement, String member, Integer... slots) {
        placement.held(member, 7, nodes(List.of(slots)));
    }

    @Test
    void notForANodeThatWasLostBefore() {
        Placement<String, String> placement = placement(3);
        held(placement, "a", 0, 1);
        held(placement, "b", 2);
        assertThat(done).endsWith("connect [0, 1, 2]", "a: Begin", "b: Begin");
    }

    @Test
    void forAllAnswers() {
        Placement<String, String> placement = placement(2, 3);
        held(placement, "a", 0, 1);
        assertThat(done).noneMatch(what -> what.endsWith("Begin"));
        held(placement, "b", 2);
        assertThat(done).endsWith("connect [0, 1, 2]", "a: Begin", "b: Begin");
    }

    @Test
    void forAllOtherNodesUntilTimeIsUp() {
        Placement<String, String> placement = placement();
        held(placement, "a", 0, 1);
        held(placement, "b", 2);
        placement.tick(Duration.ofSeconds(59).toNanos());
        assertThat(done).last().asString().contains("3 of 4 are found");
        placement.tick(Duration.ofSeconds(60).toNanos());
        assertThat(done).endsWith("connect [0, 1, 2]", "a: Begin", "b: Begin");
    }

    /** A machine that was started again: its members are all there, and hold nothing. */
    @Test
    void forNobodyWhereAllMembersAreThere() {
        Placement<String, String> placement = placement(2, new int[0]);
        held(placement, "a");
        assertThat(done).last().asString().contains("0 of 4 are found");
        held(placement, "b");
        assertThat(done).endsWith("a: Host", "b: Host");
    }

    @Test
    void forWhatOneOfAllMembersHasLost() {
        Placement<String, String> placement = placement(2, new int[0]);
        held(placement, "a", 0, 1);
        held(placement, "b", 2);
        assertThat(done).endsWith("connect [0, 1, 2]", "a: Begin", "b: Begin");
    }

    @Test
    void forANodeAtLeast() {
        Placement<String, String> placement = placement(0, 1, 2, 3);
        held(placement, "a");
        held(placement, "b");
        placement.tick(Duration.ofSeconds(59).toNanos());
        assertThat(done).last().asString().contains("0 of 4 are found");
    }

    @Test
    void aContinuedRunGoesToTheMembersThatHaveItsFolder() {
        PlacementTerms terms =
                new PlacementTerms(2, false, true, 0, 1, true, 4, new BitSet(), Duration.ofSeconds(60), 0);
        Placement<String, String> placement =
                new Placement<>(terms, Comparator.naturalOrder(), member -> member, this, 0);
        List<String> members = List.of("a", "b", "c", "d");
        placement.members("worker", Set.copyOf(members), Set.copyOf(members));

        placement.prefer("d");
        members.forEach(member -> held(placement, member));

        assertThat(placement.tasks())
                .containsExactly(new Roster.Task<>("a", List.of(0)), new Roster.Task<>("d", List.of(1)));
    }

    @Override
    public void ask(String member, Placement.Request request) {
        done.add(member + ": " + request.getClass().getSimpleName());
    }
}
