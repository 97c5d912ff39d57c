package laconic.compress.coding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the binary writer and reader of checkpoint state. */
class StateTest {

    private static final long[] NUMBERS = {0, -1, 63, 64, -65, Long.MAX_VALUE, Long.MIN_VALUE};

    private static byte[] joined(SavedState saved) {
        byte[] all = new byte[(int) saved.length()];
        int at = 0;
        for (byte[] part : saved.parts()) {
            System.arraycopy(part, 0, all, at, part.length);
            at += part.length;
        }
        return all;
    }

    /** The same bytes in parts of other lengths; every third part is empty. */
    private static SavedState cut(byte[] bytes, int partBytes) {
        List<byte[]> parts = new ArrayList<>();
        for (int at = 0; at < bytes.length; at += partBytes) {
            parts.add(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + partBytes)));
            if (at % 3 == 0) {
                parts.add(new byte[0]);
            }
        }
        return new SavedState(parts);
    }

    private static double[] vector(int length) {
        return new Random(length).doubles(length).toArray();
    }

    /** Wherever the parts end, in the middle of a number or not. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 7, 8, 9, 64, 1000, 100_000})
    void givesBackWhatWasWritten(int partBytes) throws DecodeException {
        byte[] blob = new byte[1000];
        new Random(1).nextBytes(blob);
        SavedState rest = new StateWriter().vector(vector(300)).saved();
        SavedState state = new StateWriter()
                .flag(true)
                .vector(vector(1000))
                .numbers(NUMBERS)
                .real(-0.0)
                .blob(blob)
                .vector(new double[0])
                .vector(vector(77))
                .count(300)
                .rest(rest)
                .saved();
        StateReader in = new StateReader(cut(joined(state), partBytes));
        assertThat(in.flag()).isTrue();
        assertThat(in.vector()).containsExactly(vector(1000));
        long[] numbers = new long[NUMBERS.length];
        in.numbers(numbers);
        assertThat(numbers).containsExactly(NUMBERS);
        assertThat(in.real()).isEqualTo(-0.0);
        assertThat(in.blob()).containsExactly(blob);
        assertThat(in.vector()).isEmpty();
        double[] into = new double[77];
        in.vector(into);
        assertThat(into).containsExactly(vector(77));
        assertThat(in.size()).isEqualTo(300);
        assertThat(joined(in.rest())).containsExactly(joined(rest));
        in.end();
    }

    @Test
    void readsNothingBeyondTheEnd() throws DecodeException {
        byte[] bytes = joined(new StateWriter().vector(vector(40)).saved());
        for (int length = 0; length < bytes.length; length++) {
            SavedState torn = cut(Arrays.copyOf(bytes, length), 7);
            assertThatThrownBy(() -> new StateReader(torn).vector()).isInstanceOf(DecodeException.class);
        }
        StateReader longer = new StateReader(cut(Arrays.copyOf(bytes, bytes.length + 9), 7));
        longer.vector();
        assertThatThrownBy(longer::end).hasMessage("9 bytes too many in a kept state");
    }

    /** What 600 vectors of 2^19 numbers take is more than any array holds: here they are one vector's bytes, again and again. */
    @Test
    void aStateMayBeLongerThanAnArray() throws DecodeException {
        double[] vector = vector(1 << 19);
        SavedState one = new StateWriter().vector(vector).saved();
        StateWriter all = new StateWriter().count(600);
        Collections.nCopies(600, one).forEach(all::rest);
        SavedState state = all.saved();
        assertThat(state.length()).isGreaterThan(1L << 31);

        StateReader in = new StateReader(state);
        double[] into = new double[vector.length];
        for (int left = in.length(8); left > 0; left--) {
            Arrays.fill(into, 0);
            in.vector(into);
            assertThat(Arrays.equals(into, vector)).isTrue();
        }
        in.end();
    }
}
