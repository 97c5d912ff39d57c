package laconic.compress;

import java.util.List;
import java.util.function.Consumer;
import laconic.math.Span;

/**
 * A message of {@link BlockSigns} or {@link LowRankSigns}, for a reader that passes it on without expanding it.
 *
 * @param span its blocks count from the span's first coordinate
 * @param planes the most planes of a block; 0 if the message has only products
 * @param blocks visits the planes whose scale is not zero
 */
public record SignMessage(Span span, int planes, Consumer<Visitor> blocks, List<Product> products) {

    public static final int BLOCK = BlockSigns.BLOCK;

    /** The words of a block's mask. */
    public static final int WORDS = BlockSignsCode.WORDS;

    /** Gets one plane of a block. The masks are valid only during the call, and only for the block's entries. */
    @FunctionalInterface
    public interface Visitor {
        /**
         * @param scale the bits of a bfloat16
         * @param below the entries that are not positive
         * @param zero the entries that are zero; null for none
         */
        void plane(int block, int plane, short scale, int[] below, int[] zero);
    }

    /**
     * A matrix of low rank.
     *
     * @param left for each direction, a weight for each row
     * @param right for each direction, a number for each column
     */
    public record Product(Span span, int columns, int rank, float[] left, float[] right) {}

    /** The same message, so many coordinates later. */
    public SignMessage shifted(int by) {
        List<Product> moved = products.stream()
                .map(each -> new Product(each.span.shifted(by), each.columns, each.rank, each.left, each.right))
                .toList();
        return new SignMessage(span.shifted(by), planes, blocks, moved);
    }
}
