package laconic.actor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests how a cluster for one run places late members, and refuses those that are too many. The run has four nodes. */
class GrowingPlacementTest extends RecordedEffects {

    private final Queue<Runnable> answers = new ArrayDeque<>();
    private final Set<String> killed = new HashSet<>();
    private final Map<String, List<Integer>> held = new HashMap<>();
    private Placement<String, String> placement;

    private void start(int least, int most, int term) {
        PlacementTerms terms = new PlacementTerms(
                4, false, true, least, term, term > 0, most, new BitSet(), Duration.ofMinutes(10), most);
        placement = new Placement<>(terms, Comparator.naturalOrder(), member -> member, this, 0);
    }

    private void members(String... names) {
        placement.members("worker", Set.of(names), Set.of(names));
        answer();
    }

    private void at(int seconds) {
        placement.tick(Duration.ofSeconds(seconds).toNanos());
        answer();
    }

    private void answer() {
        while (!answers.isEmpty()) {
            answers.remove().run();
        }
    }

    @Test
    void theRunBeginsWithAllThatAreThereAndTheHubKnowsTheOthersFirst() {
        start(2, 4, 0);
        members("b");
        assertThat(done).isEmpty();
        members("b", "c", "d");
        assertThat(done)
                .containsExactly("b hosts [0]", "c hosts [1]", "d hosts [2]", "reachable {0, 1, 2, 4}", "begin");

        done.clear();
        members("a", "b", "c", "d");
        assertThat(done).containsExactly("a returns as [3]", "reachable {0, 1, 2, 3, 4}");
    }

    @Test
    void aMemberThatIsTooManyIsRefusedUntilItHasLeft() {
        start(2, 2, 0);
        members("a", "b");
        done.clear();
        members("a", "b", "c");
        at(1);
        members("a", "b");
        at(2);
        assertThat(done).containsExactly("refuse c", "refuse c");
    }

    @Test
    void aMemberThatReplacesAKilledOneGetsIn() {
        start(2, 2, 0);
        members("a", "b");
        done.clear();
        killed.add("b");
        members("a", "b", "c");
        at(14);
        assertThat(done).isEmpty();
        members("a", "c");
        assertThat(done).containsExactly("c returns as [2, 3]", "reachable {0, 1, 4}", "reachable {0, 1, 2, 3, 4}");
    }

    @Test
    void machinesThatWereCutOffGetTheirOwnSlotsBackInAnyOrder() {
        start(4, 4, 0);
        members("a:1", "b:1", "c:1", "d:1");
        members("a:1");
        done.clear();
        members("a:1", "d:2");
        members("a:1", "a:2", "b:2", "d:2");
        assertThat(done)
                .filteredOn(each -> each.contains("returns"))
                .containsExactly("d:2 returns as [3]", "b:2 returns as [1]", "a:2 returns as [2]");
    }

    @Test
    void missingWorkersAreNamedWithTheirFormerMembers() {
        start(2, 4, 0);
        members("a", "b");
        members("a");
        assertThat(placement.missing()).isEqualTo("worker 1 of b, or workers 2, 3");
    }

    @Test
    void membersThatTheCommandCountsStayEvenWithoutNodes() {
        start(5, 5, 0);
        members("a", "b", "c", "d", "e");
        assertThat(done).endsWith("begin");
        members("a", "b", "c", "d", "e", "f");
        assertThat(done).endsWith("begin", "refuse f");
    }

    @Test
    void aResumedRunGoesOnWithItsFewestMembers() {
        start(2, 4, 1);
        members("a");
        at(100);
        members("a", "b");
        at(109);
        assertThat(done).isEmpty();
        at(110);
        assertThat(done).containsExactly("a returns as [0]", "b returns as [1]", "reachable {0, 1, 4}", "begin");
    }

    @Test
    void aResumedRunGivesEachLateMemberItsOwnShare() {
        held.put("b", List.of(1));
        start(2, 4, 1);
        members("a", "b");
        at(10);
        members("a", "b", "c");
        assertThat(done)
                .containsExactly(
                        "a returns as [0]",
                        "reachable {0, 1, 4}",
                        "begin",
                        "c returns as [2]",
                        "reachable {0, 1, 2, 4}");
    }

    @Override
    public void ask(String member, Placement.Request request) {
        if (killed.contains(member)) {
            return;
        }
        if (request instanceof Placement.Host host) {
            done.add(member + (host.returning() ? " returns as " : " hosts ") + host.slots());
            answers.add(() -> placement.hosted(member, host.process(), nodes(host.slots())));
        } else if (request instanceof Placement.Begin begin) {
            answers.add(() -> placement.begun(member, begin.table()));
        } else {
            answers.add(() -> placement.held(member, 7, nodes(held.getOrDefault(member, List.of()))));
        }
    }

    @Override
    public void refuse(String member, String reason) {
        done.add("refuse " + member);
    }

    @Override
    public void connect(Map<Integer, String> nodes) {}

    @Override
    public void notice(String text) {}
}
