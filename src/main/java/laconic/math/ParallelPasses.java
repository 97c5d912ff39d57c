package laconic.math;

import java.util.stream.IntStream;

/** Runs a loop over a long vector in pieces on all cores. Pieces must be independent; then the result has the bits of a single thread. */
public final class ParallelPasses {

    /** Coordinates of a piece. */
    public static final int LENGTH = 1 << 16;

    /** The coordinates of a piece if they are scattered, so that each costs as much as many consecutive ones. */
    public static final int APART = 1 << 13;

    /** The fewest pieces for which a parallel pass is faster than a single thread. */
    private static final int SHARED_FROM = 4;

    /** Whether more than one core is free. Beside a script on two cores, a second thread makes no exchange shorter. */
    private static final boolean HAS_CORES =
            Runtime.getRuntime().availableProcessors() - Integer.getInteger("laconic.script-cores", 0) > 1;

    /** What is done with the coordinates from {@code from} to {@code to} − 1. */
    public interface Pass {
        void over(int from, int to);
    }

    /** What the coordinates from {@code from} to {@code to} − 1 add to a sum. */
    public interface Sum {
        long over(int from, int to);
    }

    private ParallelPasses() {}

    /** Whether a pass over this many coordinates runs in parallel. */
    public static boolean shares(int length) {
        return length >= SHARED_FROM * LENGTH;
    }

    /** Runs a pass over all coordinates: in parallel pieces, or in one call if they are few. */
    public static void each(int length, Pass pass) {
        each(length, LENGTH, pass);
    }

    public static void each(int length, int size, Pass pass) {
        if (length >= SHARED_FROM * size) {
            pieces(length, size).forEach(k -> pass.over(k * size, Math.min(length, (k + 1) * size)));
        } else {
            pass.over(0, length);
        }
    }

    /** Runs a pass over a span, in calls that are so short that their entries stay in the processor's first-level cache. */
    public static void inBlocks(Span span, Pass pass) {
        each(span.length(), (start, end) -> {
            for (int at = start; at < end; at += StateVector.BLOCK) {
                pass.over(span.from() + at, span.from() + Math.min(end, at + StateVector.BLOCK));
            }
        });
    }

    /** The sum of the pieces' results mod 2^64, which does not depend on their order. */
    public static long sum(int length, Sum sum) {
        return sum(length, LENGTH, sum);
    }

    public static long sum(int length, int size, Sum sum) {
        return length >= SHARED_FROM * size
                ? pieces(length, size)
                        .mapToLong(k -> sum.over(k * size, Math.min(length, (k + 1) * size)))
                        .sum()
                : sum.over(0, length);
    }

    private static IntStream pieces(int length, int size) {
        IntStream pieces = IntStream.range(0, (length + size - 1) / size);
        return HAS_CORES ? pieces.parallel() : pieces;
    }
}
