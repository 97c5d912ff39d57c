package laconic.script.vector;

import static laconic.compress.SignMessage.BLOCK;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import laconic.compress.SignMessage;
import laconic.math.ModelSpan;
import laconic.math.ParallelPasses;

/**
 * Writes stacks with equal layers, the rows of one behind those of the other. {@code bits.py} expands all these rows at once. The cells are
 * numbered as in {@link SignCells}, and the bytes are little-endian:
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

    private final List<SignStack> stacks;
    private final FileChannel file;
    private final SignCells[] cells;

    /** Each stack's first row, and the number of all rows. */
    private final int[] firstRows;

    SignBatch(List<SignStack> stacks, FileChannel file) {
        this.stacks = stacks;
        this.file = file;
        cells = new SignCells[stacks.size()];
        ParallelPasses.each(cells.length, 1, (from, to) -> {
            for (int k = from; k < to; k++) {
                cells[k] = new SignCells(stacks.get(k));
            }
        });
        firstRows = new int[cells.length + 1];
        for (int k = 0; k < cells.length; k++) {
            firstRows[k + 1] = firstRows[k] + stacks.get(k).rows();
        }
    }

    /** Appends the batch to the file, and returns its fields in a request for steps. */
    Map<String, Object> write() throws IOException {
        long at = file.position();
        int rows = firstRows[cells.length];
        int planes = stacks.getFirst().planes();
        writeEach(k -> cells[k].masked(rows, firstRows[k]));
        writeEach(k -> cells[k].masks());
        writePlanes(planes, plane -> k -> cells[k].signs(plane));
        List<long[]> products = writeProducts();
        writePlanes(planes, plane -> k -> cells[k].scales(plane));
        write(ByteBuffer.allocate(Math.floorMod(-file.position(), Long.BYTES))); // It aligns the next batch.
        List<long[]> spans = new ArrayList<>();
        for (int k = 0; k < cells.length; k++) {
            ModelSpan span = stacks.get(k).span().inModel(stacks.get(k).offset());
            spans.add(new long[] {span.from(), span.to(), firstRows[k] * BLOCK});
        }
        List<List<Number>> layers = stacks.getFirst().layers().stream()
                .map(each -> List.<Number>of(each.rate(), each.planes()))
                .toList();
        int masks = Arrays.stream(cells).mapToInt(SignCells::maskCount).sum();
        return Map.of("at", at, "rows", rows, "layers", layers, "masks", masks, "spans", spans, "products", products);
    }

    private List<long[]> writeProducts() throws IOException {
        List<long[]> products = new ArrayList<>();
        for (int k = 0; k < cells.length; k++) {
            int shift = firstRows[k] * BLOCK - stacks.get(k).span().from();
            for (SignStack.Term term : stacks.get(k).terms()) {
                for (SignMessage.Product each : term.message().products()) {
                    writeFactor(each.left(), (float) term.rate());
                    writeFactor(each.right(), 1);
                    ModelSpan span = each.span().inModel(stacks.get(k).offset());
                    products.add(
                            new long[] {span.from(), span.to(), each.span().from() + shift, each.columns(), each.rank()
                            });
                }
            }
        }
        return products;
    }

    private void writeFactor(float[] numbers, float rate) throws IOException {
        ByteBuffer bytes = SignCells.littleEndian(numbers.length * Float.BYTES);
        for (float each : numbers) {
            bytes.putFloat(rate * each);
        }
        write(bytes.flip());
    }

    private void writePlanes(int planes, IntFunction<IntFunction<ByteBuffer>> ofPlane) throws IOException {
        for (int plane = 0; plane < planes; plane++) {
            writeEach(ofPlane.apply(plane));
        }
    }

    private void writeEach(IntFunction<ByteBuffer> ofStack) throws IOException {
        for (int k = 0; k < cells.length; k++) {
            write(ofStack.apply(k));
        }
    }

    private void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            file.write(bytes);
        }
    }
}
