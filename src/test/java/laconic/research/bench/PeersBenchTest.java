package laconic.research.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests that the gossip benchmark's results have distinct names. */
class PeersBenchTest {

    /** A round of 3 ms here, and of 2 ms with gloo, whose all-reduce takes 0.5 ms of it. */
    @Test
    void everyNumberHasItsOwnName() {
        PeersBench.Gloo gloo = new PeersBench.Gloo(2, 0.5);
        assertThat(PeersBench.line(true, "mlp", "gd", 7, 3, gloo))
                .isEqualTo("{\"case\":\"mlp\",\"method\":\"gd\",\"d\":7,\"ms_per_round\":3.000"
                        + ",\"gloo_ms_per_round\":2.000,\"all_reduce_ms\":0.500}");
        assertThat(PeersBench.line(false, "mlp", "gd", 7, 3, gloo).split(" +"))
                .containsExactly("mlp", "gd", "7", "3.000", "2.000", "1.50", "0.500");
    }

    @Test
    void glooKeepsItsBestTimes() {
        assertThat(new PeersBench.Gloo(2, 0.5).best(new PeersBench.Gloo(3, 0.25)))
                .isEqualTo(new PeersBench.Gloo(2, 0.25));
    }
}
