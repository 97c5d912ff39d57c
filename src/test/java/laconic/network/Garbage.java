package laconic.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Random;
import laconic.compress.coding.DecodeException;

/** Seeded damage for the tests of decoders. */
public final class Garbage {

    /** {@code -Dseeds=N} searches longer. */
    public static final int SEEDS = Integer.getInteger("seeds", 300);

    /** A decoder may allocate one part of 8 MiB before its bytes have come. */
    private static final long BYTES_MAX = 12 << 20;

    @FunctionalInterface
    public interface Decoder {
        void decode(byte[] bytes) throws IOException, DecodeException;
    }

    private Garbage() {}

    /** By the seed: random bytes, a beginning of the sound bytes, or those with a few changes. */
    public static byte[] of(byte[] sound, int seed) {
        Random draws = new Random(seed);
        if (seed % 3 == 0) {
            byte[] bytes = new byte[1 + draws.nextInt(2 * sound.length)];
            draws.nextBytes(bytes);
            return bytes;
        }
        if (seed % 3 == 1) {
            return Arrays.copyOf(sound, 1 + draws.nextInt(sound.length - 1));
        }
        byte[] changed = sound.clone();
        for (int change = draws.nextInt(3); change >= 0; change--) {
            changed[draws.nextInt(1 + draws.nextInt(sound.length))] ^= (byte) (1 + draws.nextInt(255));
        }
        return changed;
    }

    /** Checks that a decoder refuses some damaged bytes, only by its declared exceptions, and with little memory. */
    public static void feed(byte[] sound, Decoder decoder) throws IOException, DecodeException {
        decoder.decode(sound);
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        int refused = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            byte[] bytes = of(sound, seed);
            long before = threads.getCurrentThreadAllocatedBytes();
            try {
                decoder.decode(bytes);
            } catch (IOException | DecodeException e) {
                refused++;
            }
            assertThat(threads.getCurrentThreadAllocatedBytes() - before)
                    .as("seed %d", seed)
                    .isLessThan(BYTES_MAX);
        }
        assertThat(refused).isPositive();
    }
}
