package laconic.script.vector;

import static laconic.compress.SignMessage.BLOCK;
import static laconic.compress.SignMessage.WORDS;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import laconic.compress.SignMessage;

/** The signs of one {@link SignStack}, with a fixed stride. A <b>cell</b> is one plane of one row, and has the index plane · rows + row. */
final class SignCells {

    private static final int MASK_BYTES = BLOCK / Byte.SIZE;

    private final int rows;
    private final ByteBuffer scales;
    private final ByteBuffer signs;
    private final long[] masked;
    private final int[] masks;

    SignCells(SignStack stack) {
        rows = stack.rows();
        scales = littleEndian(stack.planes() * rows * Short.BYTES);
        signs = littleEndian(stack.planes() * rows * MASK_BYTES);
        Writer writer = new Writer();
        int plane = 0;
        for (SignStack.Term term : stack.terms()) {
            writer.put(term.message(), plane * rows + stack.start(term) / BLOCK, stack.start(term) % BLOCK);
            plane += stack.planes(term);
        }
        masked = writer.cells.build().toArray();
        masks = writer.words.build().toArray();
    }

    static ByteBuffer littleEndian(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    int maskCount() {
        return masked.length;
    }

    /** The cells that have a mask, as cells of a batch with so many rows, in which this stack begins at the row {@code first}. */
    ByteBuffer masked(int batchRows, int first) {
        LongUnaryOperator inBatch = cell -> cell / rows * batchRows + first + cell % rows;
        ByteBuffer bytes = littleEndian(masked.length * Long.BYTES);
        bytes.asLongBuffer().put(Arrays.stream(masked).map(inBatch).toArray());
        return bytes;
    }

    ByteBuffer masks() {
        ByteBuffer bytes = littleEndian(masks.length * Integer.BYTES);
        bytes.asIntBuffer().put(masks);
        return bytes;
    }

    ByteBuffer signs(int plane) {
        return signs.slice(plane * rows * MASK_BYTES, rows * MASK_BYTES);
    }

    ByteBuffer scales(int plane) {
        return scales.slice(plane * rows * Short.BYTES, rows * Short.BYTES);
    }

    private final class Writer {

        private final LongStream.Builder cells = LongStream.builder();
        private final IntStream.Builder words = IntStream.builder();

        /** A block's masks, moved to their place in two rows. */
        private final int[] movedBelow = new int[2 * WORDS];

        private final int[] movedKept = new int[2 * WORDS];

        /** The message begins at the entry {@code shift} of the cell {@code first}. */
        void put(SignMessage message, int first, int shift) {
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

        private static void or(int[] mask, int bit, long word) {
            long moved = word << bit % Integer.SIZE;
            mask[bit / Integer.SIZE] |= (int) moved;
            mask[bit / Integer.SIZE + 1] |= (int) (moved >>> Integer.SIZE);
        }

        private void put(int cell, short scale, int[] below, int from) {
            scales.putShort(cell * Short.BYTES, scale);
            for (int w = 0; w < WORDS; w++) {
                signs.putInt(cell * MASK_BYTES + w * Integer.BYTES, below[from + w]);
            }
        }

        private void putMoved(int cell, short scale, int from) {
            put(cell, scale, movedBelow, from);
            cells.add(cell);
            for (int w = from; w < from + WORDS; w++) {
                words.add(movedKept[w]);
            }
        }
    }
}
