package laconic.script.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Tests the averaging of a model's non-trainable buffers over workers. */
class BufferMeanTest {

    private static final String A = "01000000" + "61" + "02000000";
    private static final String B = "01000000" + "62" + "01000000";
    private static final String ONE = "0000803f";
    private static final String TWO = "00000040";
    private static final String THREE = "00004040";

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }

    private static byte[] after(long round, String hex) {
        return BufferMean.withRound(round, bytes(hex));
    }

    @Test
    void aWorkerThatHasMissedTheRoundDoesNotCount() {
        byte[] mean = BufferMean.of(Arrays.asList(after(4, B + THREE), after(5, B + ONE)));

        assertThat(mean).isEqualTo(bytes(B + ONE));
    }

    @Test
    void eachNameIsAveragedOverTheWorkersThatHaveIt() {
        byte[] mean =
                BufferMean.of(Arrays.asList(after(5, A + ONE + THREE), null, after(5, B + THREE + A + THREE + THREE)));

        assertThat(mean).isEqualTo(bytes(A + TWO + THREE + B + THREE));
    }

    @Test
    void wholeNumbersAreThoseOfTheFirstWorker() {
        String counter = "02000000" + "3d6e" + "01000000";

        assertThat(BufferMean.of(Arrays.asList(null, after(5, counter + ONE), after(5, counter + THREE))))
                .isEqualTo(bytes(counter + ONE));
    }

    @Test
    void float64IsAveragedWithAllItsBits() {
        String wide = "03000000" + "3d7e78" + "04000000";
        String zero = "00000000";
        String topOfOne = "00c07f46"; // 0x3ff0, the highest 16 bits of 1.0

        byte[] mean = BufferMean.of(Arrays.asList(
                after(5, wide + ONE + zero + zero + topOfOne), after(5, wide + "0000a040" + zero + zero + topOfOne)));

        assertThat(mean).isEqualTo(bytes(wide + THREE + zero + zero + topOfOne));
    }

    @Test
    void aMarkOfOneWorkerIsInTheMean() {
        String look = "05000000" + "3f6c6f6f6b" + "00000000";
        byte[] mean = BufferMean.of(Arrays.asList(after(5, B + ONE), after(5, B + ONE + look)));

        assertThat(BufferMean.lacksTensorsFor("look", mean)).isTrue();
        assertThat(BufferMean.lacksTensorsFor("export", mean)).isFalse();
    }

    @Test
    void withoutBuffersThereIsNone() {
        assertThat(BufferMean.of(Arrays.asList(null, null))).isEmpty();
    }
}
