package laconic.node.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;
import java.util.stream.IntStream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Sink;
import laconic.compress.coding.Source;
import laconic.math.Vectors;
import laconic.method.topology.Graph;
import laconic.method.topology.MixingMatrix;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the code in which the peers' mean travels, and its tree. */
class LatticeTest {

    private final Random random = new Random(1);

    private double[] around(double[] centre, double deviation) {
        return Arrays.stream(centre)
                .map(each -> each + deviation * random.nextGaussian())
                .toArray();
    }

    private static byte[] encoded(Lattice lattice, double[] reference) {
        Sink out = new Sink();
        lattice.encode(reference, out);
        return out.toBytes();
    }

    /** Rounding to a step s has the deviation s / √12. The entropy of a normal variable at s = σ/3 is 3.63 bits. */
    @Test
    void anEntryTakesFourBitsAndIsOffByATenthOfTheDistance() {
        double[] reference = around(new double[100_000], 1);
        double[] values = around(reference, 0.01);

        Lattice lattice = Lattice.round(values.clone(), reference, 1 / 3.0, true);

        double error = Math.sqrt(Vectors.squaredDistance(lattice.values(), values) / values.length);
        assertThat(error).isCloseTo(0.01 / 3 / Math.sqrt(12), within(2e-5));
        assertThat(8.0 * encoded(lattice, reference).length / values.length).isBetween(3.63, 4.0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPartKeepsItsBitsOnItsWayAndAZeroStaysZero(boolean isPacked) throws DecodeException {
        for (int trial = 0; trial < 300; trial++) {
            double size = Math.pow(10, random.nextInt(-44, 20));
            double[] values = around(new double[random.nextInt(1, 1500)], size);
            Arrays.fill(values, 0, random.nextInt(values.length), 0);
            Lattice sent =
                    Lattice.round(values.clone(), around(values, size * random.nextInt(2) / 100), 1 / 3.0, isPacked);
            double[] stored = Arrays.stream(sent.values())
                    .map(each -> isPacked ? (float) each : each)
                    .toArray();
            double[] reference = around(values, size * Math.pow(10, random.nextInt(-9, 9)));

            Lattice received =
                    Lattice.decode(reference, new Source(encoded(new Lattice(stored, sent.steps()), reference)));

            assertThat(received.values()).containsExactly(sent.values());
            assertThat(IntStream.range(0, values.length)).allMatch(j -> values[j] != 0 || sent.values()[j] == 0);
        }
    }

    @Test
    void aPartOfManyPiecesArrivesWholeOrNotAtAll() throws DecodeException {
        double[] reference = around(new double[5 * 65_536 + 7], 1);
        Lattice sent = Lattice.round(around(reference, 0.01), reference, 1 / 3.0, true);
        byte[] bytes = encoded(sent, reference);

        Lattice received = Lattice.decode(reference.clone(), new Source(bytes));

        assertThat(received.values()).isEqualTo(sent.values());
        assertThatThrownBy(() -> Lattice.decode(reference, new Source(Arrays.copyOf(bytes, bytes.length - 1))))
                .isInstanceOf(DecodeException.class);
        Arrays.fill(bytes, 3, 7, (byte) -1); // The first step follows a length of three bytes, and becomes a NaN.
        assertThatThrownBy(() -> Lattice.decode(reference, new Source(bytes))).hasMessageContaining("the step NaN");
    }

    @Test
    void aTreeHasTheEdgesOfTheRingUnlessTheRingIsDivided() {
        MixingMatrix ring = MixingMatrix.metropolis(Graph.ring(6));
        BitSet all = BitSet.valueOf(new long[] {0b111111});
        BitSet divided = BitSet.valueOf(new long[] {0b011011});

        assertThat(MeanTree.of(1, 0, ring, 6, all, all).parents()).containsExactly(-1, 0, 1, 2, 5, 0);
        assertThat(MeanTree.of(1, 0, ring, 6, divided, divided).parents()).containsExactly(-1, 0, -1, 0, 3, -1);
    }
}
