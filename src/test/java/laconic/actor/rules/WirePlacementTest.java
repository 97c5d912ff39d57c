package laconic.actor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import laconic.network.frame.FrameVersions;
import org.junit.jupiter.api.Test;

/** Tests the wire version of a run with two peers, on members a and b, when a member of an earlier release comes. */
class WirePlacementTest extends RecordedEffects {

    private static final FrameVersions EARLIER = new FrameVersions(1, 2);
    private static final FrameVersions INSISTING = new FrameVersions(3, 3);

    private Placement<String, String> placement;

    private void start(FrameVersions server, int term) {
        PlacementTerms terms = new PlacementTerms(
                2, true, true, 2, term, term > 0, 0, new BitSet(), server, Duration.ofSeconds(60), 0);
        placement = new Placement<>(terms, Comparator.naturalOrder(), member -> member, this, 0);
        placement.members("peer", Set.of("a", "b"), Set.of("a", "b"));
    }

    private void replaceByAnEarlierRelease() {
        placement.hosted("a", 0, Map.of(0, "node"), FrameVersions.OURS);
        placement.hosted("b", 1, Map.of(1, "node"), FrameVersions.OURS);
        assertThat(done).containsExactly("a begins 3", "b begins 3");
        placement.begun("a", 1);
        placement.begun("b", 1);
        placement.members("peer", Set.of("a", "old"), Set.of("a", "old"));
        done.clear();
        placement.hosted("old", 2, Map.of(1, "node"), EARLIER);
    }

    @Test
    void allMembersGoBackToVersionTwo() {
        start(FrameVersions.OURS, 0);
        replaceByAnEarlierRelease();
        assertThat(done)
                .startsWith("the run speaks wire version 2, the newest of old")
                .endsWith("a begins 2", "old begins 2");
    }

    @Test
    void aServerThatInsistsRefusesTheMember() {
        start(INSISTING, 0);
        replaceByAnEarlierRelease();
        assertThat(done).containsExactly("old declined: wire versions differ: 1 … 2 there, 3 … 3 in this run");
    }

    @Test
    void aServerThatInsistsDoesNotAdoptItsNodes() {
        start(INSISTING, 1);
        placement.held("a", 0, Map.of(0, "node"), new FrameVersions(2, 2));
        assertThat(done).contains("release a");
        assertThat(placement.nodes()).isEmpty();
    }

    @Test
    void theNextServerGoesOnWithVersionThreeIfAllMembersAreUpgraded() {
        start(FrameVersions.OURS, 1);
        placement.held("a", 0, Map.of(0, "node"), FrameVersions.OURS.after(2));
        placement.held("b", 1, Map.of(1, "node"), FrameVersions.OURS.after(2));
        assertThat(done).endsWith("a begins 3", "b begins 3");
    }

    @Test
    void aMemberCannotClaimTheNodeOfAnother() {
        start(FrameVersions.OURS, 0);
        placement.hosted("a", 0, Map.of(0, "of a"), FrameVersions.OURS);
        placement.hosted("b", 1, Map.of(0, "of b", 1, "of b"), FrameVersions.OURS);
        assertThat(placement.nodes()).isEqualTo(Map.of(0, "of a"));
    }

    @Override
    public void ask(String member, Placement.Request request) {
        if (request instanceof Placement.Begin) {
            done.add(member + " begins " + placement.wires().newest());
        }
    }

    @Override
    public void connect(Map<Integer, String> nodes) {}

    @Override
    public void begin() {}

    @Override
    public void reachable(BitSet slots) {}
}
