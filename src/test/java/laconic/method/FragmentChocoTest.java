package laconic.method;

import static org.assertj.core.api.Assertions.assertThat;

import laconic.compress.BlockSigns;
import laconic.compress.Fragments;
import laconic.compress.Wire;
import laconic.math.ModelSpan;
import laconic.math.SeededRandomness;
import laconic.method.topology.Graph;
import laconic.method.topology.MixingMatrix;
import laconic.replica.Fold;
import laconic.replica.Outlet;
import laconic.replica.Stream;
import org.junit.jupiter.api.Test;

/** Tests Choco-SGD in fragments against numbers that were computed by hand. */
class FragmentChocoTest {

    @Test
    void aTickMixesTheSignsOfOneFragment() {
        var signs =
                new Fragments(new long[] {0, 4}, round -> 2).compressor(ModelSpan.all(4), round -> new BlockSigns(1));
        Stream stream = Stream.edge("xHat", new double[4], Fold.add(1), signs).inFloat32(true);
        Outlet[] shown = new Outlet[2];
        GossipMethod.PeerHalf[] peers = new GossipMethod.PeerHalf[2];
        double[][] displacements = {{-1, -3, 9, 9}, {6, -2, 9, 9}};
        for (int i = 0; i < 2; i++) {
            int peer = i;
            shown[i] = new Outlet(stream, i, 2, new SeededRandomness(1, 2), Wire.FLOAT32, 1);
            peers[i] = new FragmentChoco(0.5, stream).peer(i, () -> shown[peer]);
            peers[i].step(0, (x, h, into) -> System.arraycopy(displacements[peer], 0, into, 0, 4));
        }
        peers[0].absorb(0.5, shown[0], shown[1]);
        peers[1].absorb(0.5, shown[1], shown[0]);

        // The signs are (2, 2) and (−4, 4), and a quarter of their difference flows.
        assertThat(peers[0].model()).containsExactly(-0.5, 3.5, 0, 0);
        assertThat(peers[1].model()).containsExactly(-4.5, 1.5, 0, 0);
    }

    /** The least eigenvalue of an even ring's weights is −1/3, and that of the complete graph's is 0. */
    @Test
    void thePracticalStepFollowsTheGraph() {
        assertThat(FragmentChoco.practicalStep(MixingMatrix.metropolis(Graph.ring(4))))
                .isEqualTo(0.6);
        assertThat(FragmentChoco.practicalStep(MixingMatrix.metropolis(Graph.complete(4))))
                .isEqualTo(0.8);
    }
}
