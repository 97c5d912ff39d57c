package laconic.math;

import java.util.Arrays;

/**
 * Runs a loop over a long vector in pieces on the {@link PassThreads}. Pieces must be independent. The lengths alone decide where they
 * begin, so a result has the same bits with any number of threads, and a failure is that of the first piece that has one.
 */
public final class ParallelPasses {

    /** Coordinates of a piece. */
    public static final int LENGTH = 1 << 16;

    /** The coordinates of a piece if they are scattered, so that each costs as much as many consecutive ones. */
    public static final int APART = 1 << 13;

    /** The fewest pieces for which a parallel pass is faster than a single thread. */
    private static final int SHARED_FROM = 4;

    /** What is done with the coordinates from {@code from} to {@code to} − 1. */
    public interface Pass {
        void over(int from, int to);
    }

    /** What the coordinates from {@code from} to {@code to} − 1 add to a sum. */
    public interface Sum {
        long over(int from, int to);
    }

    /** What is done with one part of a vector, such as a range or a matrix. */
    public interface Part<E extends Exception> {
        void run(int index) throws E;
    }

    private ParallelPasses() {}

    /** Whether a pass over this many coordinates runs in parallel. */
    public static boolean shares(long length) {
        return length >= SHARED_FROM * LENGTH;
    }

    /** Runs a pass over all coordinates: in parallel pieces, or in one call if they are few. */
    public static void each(int length, Pass pass) {
        each(length, LENGTH, pass);
    }

    public static void each(int length, int size, Pass pass) {
        if (length >= SHARED_FROM * size) {
            PassThreads.run(Math.ceilDiv(length, size), k -> pass.over(k * size, end(k, size, length)));
        } else {
            pass.over(0, length);
        }
    }

    private static int end(int piece, int size, int length) {
        return (int) Math.min(length, (piece + 1L) * size);
    }

    /**
     * Runs independent parts at once, or in their order if they are short. Threads that find no part help with the passes within a part.
     *
     * @param length the coordinates of all parts together
     */
    public static <E extends Exception> void eachPart(int parts, long length, Part<E> part) throws E {
        if (shares(length)) {
            PassThreads.run(parts, part);
            return;
        }
        for (int k = 0; k < parts; k++) {
            part.run(k);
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
        if (length < SHARED_FROM * size) {
            return sum.over(0, length);
        }
        long[] sums = new long[Math.ceilDiv(length, size)];
        each(length, size, (from, to) -> sums[from / size] = sum.over(from, to));
        return Arrays.stream(sums).sum();
    }
}
