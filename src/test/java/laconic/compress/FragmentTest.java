package laconic.compress;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import laconic.math.Draw;
import laconic.math.Purpose;
import laconic.math.SeededRandomness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the compressor that sends one block of the vector in each round. */
class FragmentTest {

    private static final double[] X = {1, 2, 3, 4, 5, 6, 7};
    private static final List<Integer> SIZES = List.of(2, 4, 1);
    private static final SeededRandomness RANDOMNESS = new SeededRandomness(5, 4);

    private static double[] sent(Blocks.Order order, int node, long round) {
        Draw draw = RANDOMNESS.draw(Purpose.UP, node, round);
        double[] into = new double[X.length];
        new Blocks.Fragment(new Identity(), SIZES, order)
                .encoder(X.length, Wire.FLOAT32)
                .encode(X, draw)
                .addTo(into, 1);
        return into;
    }

    @Test
    void comesInTurn() {
        assertThat(sent(Blocks.Order.IN_TURN, 0, 3)).containsExactly(1, 2, 0, 0, 0, 0, 0);
        assertThat(sent(Blocks.Order.IN_TURN, 1, 4)).containsExactly(0, 0, 3, 4, 5, 6, 0);
        assertThat(sent(Blocks.Order.IN_TURN, 2, 5)).containsExactly(0, 0, 0, 0, 0, 0, 7);
    }

    /** Whatever the order, workers send the same block, and no block is left out for long. */
    @ParameterizedTest
    @EnumSource(Blocks.Order.class)
    void isTheSameForAll(Blocks.Order order) {
        int[] times = new int[X.length];
        for (long round = 0; round < 300; round++) {
            double[] sent = sent(order, 0, round);
            assertThat(sent(order, 3, round)).isEqualTo(sent);
            for (int j = 0; j < X.length; j++) {
                assertThat(sent[j]).isIn(0.0, X[j]);
                times[j] += sent[j] == 0 ? 0 : 1;
            }
        }
        assertThat(Arrays.stream(times).boxed())
                .allSatisfy(each -> assertThat(each).isBetween(60, 140));
    }

    /** α = α of the block's compressor over the number of blocks. */
    @Test
    void keepsItsShareOfTheVector() {
        Compressor.Contractive half = new TopK(Size.ratio(0.5));
        assertThat(new Blocks.Fragment(half, SIZES, Blocks.Order.RANDOM).alpha(7))
                .isEqualTo(0.5 / 3);
    }
}
