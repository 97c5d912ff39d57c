package laconic.script.vector;

import static laconic.compress.SignMessage.BLOCK;
import static laconic.compress.SignMessage.WORDS;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import laconic.compress.SignMessage;

/**
 * Stacks with equal layers, in a layout with a fixed stride. {@code bits.py} expands all their rows at once. A <b>cell</b> is one plane of
 * one row, and has the index plane · rows + row. The bytes are little-endian:
 *
 * <table>
 * <caption>The arrays of a batch, in their order</caption>
 * <tr><td>int64</td><td>the cells that have a mask</td></tr>
 * <tr><td>32 bytes</td><td>for each of those, the entries that are not zero</td></tr>
 * <tr><td>32 bytes</td><td>for each cell, the negative entries</td></tr>
 * <tr><td>float32</td><td>for each product, the left factor times the rate, and the right factor</td></tr>
 * <tr><td>bfloat16</td><td>for each cell, the scale</td></tr>
 * </table>
 */
final class SignBatch {

    private final List<SignStack.Layer> layers;
    private final int rows;
    private final short[] scales;
    private final int[] signs;
    private final LongStream.Builder masked = LongStream.builder();
    private final IntStream.Builder masks = IntStream.builder();
    private final List<float[]> factors = new ArrayList<>();
    private final List<int[]> spans = new ArrayList<>();
    private final List<int[]> products = new ArrayList<>();
    private int maskCount;

    /** A block's masks, moved to their place in two rows. */
    private final int[] movedBelow = new int[2 * WORDS];

    private final int[] movedKept = new int[2 * WORDS];

    SignBatch(List<SignStack> stacks) {
        layers = stacks.getFirst().layers();
        rows = stacks.stream().mapToInt(SignStack::rows).sum();
        scales = new short[stacks.getFirst().planes() * rows];
        signs = new int[scales.length * WORDS];
        int row = 0;
        for (SignStack stack : stacks) {
            spans.add(new int[] {stack.span().from(), stack.span().to(), row * BLOCK});
            int plane = 0;
            for (SignStack.Term term : stack.terms()) {
                putPlanes(term.message(), plane * rows + row + stack.start(term) / BLOCK, stack.start(term) % BLOCK);
                putProducts(term, row * BLOCK - stack.span().from());
                plane += stack.planes(term);
            }
            row += stack.rows();
        }
    }

    /** The message begins at the entry {@code shift} of the cell {@code first}. */
    private void putPlanes(SignMessage message, int first, int shift) {
        int length = message.span().length();
        message.blocks().accept((block, plane, scale, below, zero) -> {
            int cell = first + (shift == 0 ? plane : 2 * plane) * rows + block;
            int count = Math.min(BLOCK, length - block * BLOCK);
            if (shift == 0 && zero == null && count == BLOCK) {
                put(cell, scale, below, 0);
                return;
            }
            move(below, zero, count, shift);
            putMoved(cell, scale, 0);
            if (shift + count > BLOCK) {
                putMoved(cell + rows + 1, scale, WORDS);
            }
        });
    }

    private void move(int[] below, int[] zero, int count, int shift) {
        Arrays.fill(movedBelow, 0);
        Arrays.fill(movedKept, 0);
        for (int w = 0; w * Integer.SIZE < count; w++) {
            long entries = (1L << Math.min(Integer.SIZE, count - w * Integer.SIZE)) - 1;
            long kept = zero == null ? entries : entries & ~zero[w];
            or(movedKept, shift + w * Integer.SIZE, kept);
            or(movedBelow, shift + w * Integer.SIZE, kept & below[w]);
        }
    }

    private static void or(int[] words, int bit, long word) {
        long moved = word << bit % Integer.SIZE;
        words[bit / Integer.SIZE] |= (int) moved;
        words[bit / Integer.SIZE + 1] |= (int) (moved >>> Integer.SIZE);
    }

    private void put(int cell, short scale, int[] below, int from) {
        scales[cell] = scale;
        System.arraycopy(below, from, signs, cell * WORDS, WORDS);
    }

    private void putMoved(int cell, short scale, int from) {
        put(cell, scale, movedBelow, from);
        maskCount++;
        masked.add(cell);
        for (int w = from; w < from + WORDS; w++) {
            masks.add(movedKept[w]);
        }
    }

    /** @param shift from a coordinate to its index in the rows */
    private void putProducts(SignStack.Term term, int shift) {
        for (SignMessage.Product each : term.message().products()) {
            float[] left = each.left().clone();
            for (int j = 0; j < left.length; j++) {
                left[j] *= (float) term.rate();
            }
            factors.add(left);
            factors.add(each.right());
            int from = each.span().from();
            products.add(new int[] {from, each.span().to(), from + shift, each.columns(), each.rank()});
        }
    }

    /** Call it once. The length is a multiple of eight, so that the next batch is aligned. */
    ByteBuffer toBytes() {
        int numbers = factors.stream().mapToInt(each -> each.length).sum();
        int length = maskCount * Long.BYTES
                + (maskCount * WORDS + signs.length + numbers) * Integer.BYTES
                + scales.length * Short.BYTES;
        ByteBuffer bytes = ByteBuffer.allocate(Math.ceilDiv(length, Long.BYTES) * Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN);
        masked.build().forEach(bytes::putLong);
        masks.build().forEach(bytes::putInt);
        bytes.asIntBuffer().put(signs);
        bytes.position(bytes.position() + signs.length * Integer.BYTES);
        factors.forEach(bytes.asFloatBuffer()::put);
        bytes.position(bytes.position() + numbers * Float.BYTES).asShortBuffer().put(scales);
        return bytes.clear();
    }

    /** The fields in a request for steps. {@code at} is the batch's first byte in the file. */
    Map<String, Object> described(long at) {
        List<List<Number>> pairs = layers.stream()
                .map(each -> List.<Number>of(each.rate(), each.planes()))
                .toList();
        return Map.of(
                "at", at, "rows", rows, "layers", pairs, "masks", maskCount, "spans", spans, "products", products);
    }
}
