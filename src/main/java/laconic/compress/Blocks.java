package laconic.compress;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import laconic.math.Draw;

/**
 * Applies a compressor separately to consecutive blocks of a vector, such as a model's layers, each with its own random numbers. ω is the
 * largest, α the smallest of the blocks'.
 *
 * <p>Use {@link #of}; blocks are given by their sizes, or by one size, the last block then holding the rest.
 */
public sealed interface Blocks extends Compressor {

    /** The sizes of the blocks, each at least 1; a single one is repeated as often as needed. */
    List<Integer> sizes();

    Compressor inner();

    /** Applies {@code inner} to each block. The result is contractive if {@code inner} is, and else unbiased. */
    static Compressor of(Compressor inner, List<Integer> sizes) {
        return inner instanceof Contractive contractive
                ? new ContractiveBlocks(contractive, sizes)
                : new UnbiasedBlocks((Unbiased) inner, sizes);
    }

    /** One block a round, compressed by {@code inner}, which is scaled where it is not contractive. */
    static Fragment fragment(Compressor inner, List<Integer> sizes, Order order) {
        return new Fragment(
                inner instanceof Contractive contractive ? contractive : ((Unbiased) inner).scaled(), sizes, order);
    }

    /** Block-wise over an unbiased compressor. */
    record UnbiasedBlocks(Unbiased inner, List<Integer> sizes) implements Blocks, Unbiased {

        public UnbiasedBlocks {
            sizes = validated(sizes);
        }

        @Override
        public double omega(int dimension) {
            return Arrays.stream(split(sizes, dimension))
                    .mapToDouble(inner::omega)
                    .reduce(0, Math::max);
        }

        @Override
        public double theta(int dimension, int n) {
            return Arrays.stream(split(sizes, dimension))
                    .mapToDouble(size -> inner.theta(size, n))
                    .reduce(0, Math::max);
        }

        @Override
        public Compressor member(int node, int n) {
            return new UnbiasedBlocks((Unbiased) inner.member(node, n), sizes);
        }
    }

    /** Block-wise over a contractive compressor. */
    record ContractiveBlocks(Contractive inner, List<Integer> sizes) implements Blocks, Contractive {

        public ContractiveBlocks {
            sizes = validated(sizes);
        }

        @Override
        public double alpha(int dimension) {
            return Arrays.stream(split(sizes, dimension))
                    .mapToDouble(inner::alpha)
                    .reduce(1, Math::min);
        }

        @Override
        public Compressor member(int node, int n) {
            return new ContractiveBlocks((Contractive) inner.member(node, n), sizes);
        }
    }

    /** How a fragment compressor chooses the round's block. */
    enum Order {
        /** One after the other, round by round. */
        IN_TURN,
        /** One at random, the same for all senders of a round. */
        RANDOM
    }

    /** One block a round, compressed as {@code inner} does; α holds on average over draws, or over a turn of all blocks. */
    record Fragment(Contractive inner, List<Integer> sizes, Order order) implements Blocks, Contractive {

        public Fragment {
            sizes = validated(sizes);
        }

        @Override
        public double alpha(int dimension) {
            return new ContractiveBlocks(inner, sizes).alpha(dimension) / split(sizes, dimension).length;
        }

        @Override
        public boolean sends(int block, int count, Draw draw) {
            return block
                    == (order == Order.IN_TURN
                            ? Math.floorMod(draw.round(), count)
                            : draw.common().subset(1, count)[0]);
        }

        @Override
        public Compressor member(int node, int n) {
            return new Fragment((Contractive) inner.member(node, n), sizes, order);
        }
    }

    /** Whether a block travels with this draw; a block that does not is zero. */
    default boolean sends(int block, int count, Draw draw) {
        return true;
    }

    private static List<Integer> validated(List<Integer> sizes) {
        if (sizes.isEmpty()) {
            throw new IllegalArgumentException("blocks = [] has no size");
        }
        if (Collections.min(sizes) < 1) {
            throw new IllegalArgumentException("blocks = " + sizes + " holds a size below 1");
        }
        return List.copyOf(sizes);
    }

    /** The blocks' sizes for a dimension; an IllegalArgumentException where a list does not add up to it. */
    private static int[] split(List<Integer> sizes, int dimension) {
        if (sizes.size() == 1) {
            return BlocksCode.uniform(Math.min(sizes.get(0), dimension), dimension);
        }
        long sum = sizes.stream().mapToLong(Integer::longValue).sum();
        if (sum != dimension) {
            throw new IllegalArgumentException(
                    "blocks = " + sizes + " hold " + sum + " coordinates where there are " + dimension);
        }
        return sizes.stream().mapToInt(Integer::intValue).toArray();
    }

    @Override
    default Encoder encoder(int dimension, Wire wire) {
        int[] whole = split(sizes(), dimension);
        NodeEncoder[] part = new NodeEncoder[whole.length];
        for (int b = 0; b < whole.length; b++) {
            part[b] = b > 0 && whole[b] <= whole[0] ? part[0] : NodeEncoder.of(inner(), whole[b], wire);
        }
        return new NodeEncoder(dimension, wire, part[0].depth) {
            @Override
            boolean write(double[] x, int offset, int m, Draw draw, Output out) {
                int[] size = m == dimension ? whole : split(sizes(), m);
                return BlocksCode.write(size, part, b -> sends(b, size.length, draw), x, offset, draw, out);
            }
        };
    }
}
