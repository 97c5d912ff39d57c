package laconic.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import laconic.compress.BlockSigns;
import laconic.compress.Compressor;
import laconic.compress.Fragments;
import laconic.compress.Identity;
import laconic.compress.NaturalCompression;
import laconic.compress.Wire;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.ModelSpan;
import laconic.math.SeededRandomness;
import laconic.math.StateVector;
import org.junit.jupiter.api.Test;

class PackedReplicaTest {

    private static final int LENGTH = 600_001;

    private static Outlet outlet(Compressor inner, boolean isPacked) {
        Compressor halves =
                new Fragments(new long[] {0, LENGTH}, round -> 2).compressor(ModelSpan.all(LENGTH), round -> inner);
        Stream stream =
                Stream.broadcast("x", new double[LENGTH], Fold.add(0.3), halves).inFloat32(isPacked);
        return new Outlet(stream, 0, 1, new SeededRandomness(1, 1), Wire.FLOAT32, 1);
    }

    private static SavedState saved(Replica replica) {
        StateWriter out = new StateWriter();
        replica.save(out);
        return out.saved();
    }

    @Test
    void itHasTheBitsOfARoundedReplicaAndReadsItsCheckpoint() throws DecodeException {
        for (Compressor inner : List.of(new BlockSigns(2), new Identity(), new NaturalCompression())) {
            Outlet wide = outlet(inner, false);
            Outlet packed = outlet(inner, true);
            Set<Long> digests = new HashSet<>();
            for (int round = 0; round < 3; round++) {
                double[] delta =
                        new SplittableRandom(round).doubles(LENGTH, -1, 1).toArray();
                wide.write(round, delta);
                packed.write(round, delta);
                assertThat(digests.add(packed.digest())).isTrue();
            }
            for (SavedState state : List.of(new SavedState(saved(wide).parts(), 4), saved(packed))) {
                Outlet loaded = outlet(inner, true);
                loaded.load(new StateReader(state));

                assertThat(Arrays.mismatch(loaded.now(), wide.now())).isNegative();
                assertThat(loaded.digest()).isEqualTo(packed.digest());
            }
            assertThat(saved(wide).length() - saved(packed).length()).isBetween(4L * LENGTH - 100, 4L * LENGTH);
        }
    }

    /** The format "laconic 5" has the split rule's sketches in float64. */
    @Test
    void aPackedVectorThatIsSavedWideKeepsTheFormatOfFloat64() throws DecodeException {
        SavedState released = new StateWriter().vector(new double[] {0.5, -3}).saved();
        StateVector sketches = StateVector.packedZeros(2).saveWide();

        new StateReader(released).state(sketches);

        assertThat(sketches.floats()).containsExactly(0.5f, -3f);
        assertThat(new StateReader(new StateWriter().state(sketches).saved()).vector())
                .containsExactly(0.5, -3);
    }
}
