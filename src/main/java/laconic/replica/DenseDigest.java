package laconic.replica;

import java.util.Arrays;
import laconic.compress.Payload;
import laconic.math.Kernels;
import laconic.math.ParallelPasses;
import laconic.math.Span;

/** The checksum of a state in float64. It is a sum over pieces, so a fragment's old values need no hash. */
final class DenseDigest {

    /** The entries that are added, rounded and hashed at a time. They fit the processor's first-level cache. */
    private static final int PIECE = 1024;

    /** What each {@link #PIECE} adds to the checksum; null if unknown. */
    private long[] pieces;

    /** The state has changed in another way. */
    void forget() {
        pieces = null;
    }

    /** Adds, rounds and hashes a span in one pass, and returns the whole state's checksum. A flipped bit is detected when its fragment is next sent. */
    long afterAdding(double[] state, Payload payload, double rate, boolean rounds) {
        Span span = payload.span();
        Span hashed = pieces == null ? Span.all(state.length) : span;
        long[] digests = pieces == null ? new long[(state.length - 1) / PIECE + 1] : pieces;
        int first = hashed.from() / PIECE * PIECE;
        Kernels kernels = Kernels.of(state.length);
        ParallelPasses.each(hashed.to() - first, (start, end) -> {
            int added = Math.max(span.from(), first + start);
            for (int from = first + start; from < first + end; from += PIECE) {
                int to = Math.min(state.length, from + PIECE);
                while (added < Math.min(span.to(), to)) {
                    // The payload's blocks are counted from the span's start, and whole blocks are added faster.
                    int next =
                            Math.min(Math.min(span.to(), first + end), added + PIECE - (added - span.from()) % PIECE);
                    payload.addTo(state, added, rate, added, next);
                    if (rounds) {
                        kernels.round(state, added, next);
                    }
                    added = next;
                }
                digests[from / PIECE] = kernels.digest(state, from, to);
            }
        });
        pieces = digests;
        return Arrays.stream(digests).sum();
    }
}
