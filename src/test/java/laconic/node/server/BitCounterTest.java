package laconic.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import laconic.compress.Identity;
import laconic.compress.Size;
import laconic.compress.TopK;
import laconic.compress.Wire;
import laconic.math.SeededRandomness;
import laconic.replica.Fold;
import laconic.replica.Outlet;
import laconic.replica.Stream;
import org.junit.jupiter.api.Test;

/** Checks by hand the bits counted for a worker that is behind. With d = 40, a dense increment has 32 · 40 bits and a header of 16. */
class BitCounterTest {

    private static final int D = 40;
    private static final long DENSE = 32 * D + 16;

    private final BitCounter tally = new BitCounter(Wire.FLOAT32);

    /** A broadcast with so many increments written. */
    private static Outlet written(Stream stream, int increments) {
        Outlet outlet = new Outlet(stream, 0, 3, new SeededRandomness(1, 3), Wire.FLOAT32, 1);
        double[] delta = new double[D];
        for (int round = 0; round < increments; round++) {
            Arrays.fill(delta, round + 1.5);
            outlet.write(round, delta);
        }
        return outlet;
    }

    private static Stream dense() {
        return Stream.broadcast("x", new double[D], Fold.add(1), new Identity());
    }

    private void counts(long down, long resync, long resyncs, double theory) {
        assertThat(tally.row(0, 0).downBits()).isEqualTo(down);
        assertThat(tally.row(0, 0).resyncBits()).isEqualTo(resync);
        assertThat(tally.row(0, 0).resyncs()).isEqualTo(resyncs);
        assertThat(tally.row(0, 0).theoryBits()).isEqualTo(theory);
    }

    @Test
    void oneIncrementIsWhatThePapersSend() {
        Outlet outlet = written(dense(), 3);
        tally.down(outlet.since(2), 2, 2, false, outlet);
        counts(DENSE, 0, 0, 32 * D);
    }

    /** The papers send a worker that missed rounds the model as float32; here its state is float64. */
    @Test
    void aStateCountsAsTheModelInTheWiresType() {
        Outlet outlet = written(dense(), 3);
        tally.down(outlet.since(0), 0, 0, false, outlet);
        counts(64 * D, 0, 0, 32 * D);
        tally.down(outlet.since(0), 0, 0, true, outlet);
        counts(2 * 64 * D, 32 * D, 0, 2 * 32 * D);
    }

    /** Where readers use the state before the newest increment, both are needed. */
    @Test
    void aStateWithItsNewestIncrementCountsAsTwoMessages() {
        Outlet outlet = written(dense().lookingBack(), 4);
        tally.down(outlet.since(0), 0, 0, true, outlet);
        counts(64 * D + DENSE, 32 * D, 0, 2 * 32 * D);
    }

    /** Top-1 costs a few bytes: two of three increments are new, one was lost in transit. */
    @Test
    void whatWasSentBeforeIsRepairAndTheRestIsNot() {
        Stream stream = Stream.broadcast("x", new double[D], Fold.add(1), new TopK(Size.count(1)));
        Outlet outlet = written(stream, 3);
        long each = outlet.since(2).bits();
        double papers = outlet.newest().theoryBits();
        tally.down(outlet.since(0), 0, 1, false, outlet);
        counts(3 * each, each, 1, 2 * papers);
        tally.down(outlet.since(0), 0, 3, false, outlet);
        counts(6 * each, 4 * each, 2, 2 * papers);
    }
}
