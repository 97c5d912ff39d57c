package laconic.script.worker;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.util.List;
import laconic.script.message.LoopRequest.CommonMoments;
import org.junit.jupiter.api.Test;

class MomentPoolTest {

    private final MomentPool pool = new MomentPool();

    private byte[] post(int site, long round, byte[] codes) {
        return pool.exchange(new CommonMoments(site, site, List.of(1L, 3L), round), codes);
    }

    @Test
    void theMeanWeighsValuesAndNotTheirLogarithms() {
        post(0, 0, new byte[] {100, 0, 1, -1});
        assertArrayEquals(new byte[] {96, 0, 1, -1}, post(1, 1, new byte[] {0, 0, 1, -1}));
    }

    @Test
    void anotherSitesPostCountsFromTheNextRoundOn() {
        assertArrayEquals(new byte[] {100}, post(0, 0, new byte[] {100}));
        post(0, 1, new byte[] {50});
        assertArrayEquals(new byte[] {96}, post(1, 1, new byte[1]));
        assertArrayEquals(new byte[] {46}, post(1, 2, new byte[1]));
    }
}
