package laconic.actor.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import laconic.node.Report.Finished.Cause;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a cluster for one run, whose member b leaves while its script starts. The run waits an hour for members. */
class LeavingHostTest extends RecordedEffects {

    private final PlacementTerms terms =
            new PlacementTerms(2, true, true, 2, 0, false, 0, new BitSet(), Duration.ofHours(1), 2);
    private final Placement<String, String> placement =
            new Placement<>(terms, Comparator.naturalOrder(), member -> member, this, 0);

    @Override
    public void ask(String member, Placement.Request request) {
        if (request instanceof Placement.Begin) {
            done.add(member + " begins");
        }
    }

    private void members(String... names) {
        placement.members("peer", Set.of(names), Set.of(names));
    }

    private void tick(int minute) {
        placement.tick(Duration.ofMinutes(minute).toNanos());
    }

    @BeforeEach
    void leave() {
        members("a", "b");
        placement.hosted("a", 0, nodes(List.of(0)));
        members("a");
        tick(55);
    }

    @Test
    void theReplacementCannotClaimTheNodeOfAnother() {
        members("a", "c");
        placement.hosted("c", 2, Map.of(0, "of c", 1, "of c"));

        assertThat(placement.nodes()).isEqualTo(Map.of(0, "node"));
    }

    @Test
    void aRefusalKeepsItsCause() {
        members("a", "c");
        placement.declined("c", 2, "the run has gone on", Cause.FORMER_FIRST);

        assertThat(done).endsWith("c declined: the run has gone on");
        assertThat(causeOfEnd).isEqualTo(Cause.FORMER_FIRST);
    }

    @Test
    void theReplacementGetsItsOwnTimeToStart() {
        members("a", "c");
        tick(64);
        placement.hosted("c", 2, nodes(List.of(1)));

        assertThat(done).contains("waiting for 2 members, 1 is here").endsWith("a begins", "c begins");
    }

    @Test
    void aMemberThatLeavesAgainDoesNotRenewTheWait() {
        members("a", "c");
        members("a");
        tick(60);

        assertThat(done).endsWith("only 1 of 2 machines came within 3600 s");
    }
}
