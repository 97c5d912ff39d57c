package laconic.process;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.compress.Payload;
import laconic.math.Pieces;
import laconic.math.Ranges;
import laconic.node.DeclinedException;
import laconic.store.TemporaryFolder;

/**
 * The vector through which a training loop reports its model y and merges the answer, without waiting for this JVM. Both map it.
 *
 * <p>The loop writes y and goes on; the worker's gradient is x − y. When the next model x′ is there, this end writes what the loop must add
 * to its model, and asks for the next steps. That is x′ − y. With the residual in the model it is x′ − x + c, where c is what has counted
 * of the uplink. While the loop has a question the vector is the loop's; else it is this end's, where one thread uses it at a time.
 */
final class MergeVector {

    private static final int BLOCK = Transfer.BLOCK;

    /** Of a checkpoint's vectors. */
    private static final int SAVED = 1 << 20;

    /** What the vector leaves to others in a folder in memory. */
    private static final long SPARE_BYTES = 1L << 30;

    private final int dimension;
    private final boolean residualInModel;

    /** The first coordinates of the ranges that hold c − x in place of y. */
    private final Set<Integer> settled = new TreeSet<>();

    private Path file;
    private SharedMemory memory;

    /** Whether the vector belongs to the worker's last step. If not, the loop takes the whole model. */
    private boolean known;

    private CompletableFuture<?> question = CompletableFuture.completedFuture(null);

    /** Stands in for the vector if a step is given up while the loop still has its question; else null. */
    private float[] aside;

    MergeVector(int dimension, boolean residualInModel) {
        this.dimension = dimension;
        this.residualInModel = residualInModel;
    }

    private SharedMemory memory() {
        if (memory == null) {
            long bytes = (long) Float.BYTES * dimension;
            try {
                Path folder = TemporaryFolder.inMemory();
                folder = Files.getFileStore(folder).getUsableSpace() >= bytes + SPARE_BYTES
                        ? folder
                        : TemporaryFolder.onDisk();
                file = Files.createTempFile(folder, "merge-", "");
                try (OutputStream zeros =
                        Files.newOutputStream(file)) { // A full disk is to show here, and not in a mapping.
                    byte[] block = new byte[Float.BYTES * BLOCK];
                    for (long left = bytes; left > 0; left -= block.length) {
                        zeros.write(block, 0, (int) Math.min(left, block.length));
                    }
                }
                memory = new SharedMemory(file, dimension);
            } catch (IOException e) {
                throw new DeclinedException(
                        "the temporary folder needs room for " + (bytes >> 20) + " MB: " + e.getMessage());
            }
        }
        return memory;
    }

    /** The loop's last question for steps. The next one must wait for its answer. */
    CompletableFuture<?> question() {
        return question;
    }

    /** The loop has got the question that {@link #prepare} has prepared. */
    void asked(CompletableFuture<?> answer) {
        question = answer;
        known = true;
    }

    /** The worker has lost its state. */
    void forget() {
        known = false;
        aside = null;
        settled.clear();
    }

    /** Work on consecutive coordinates, with an array of their length. */
    @FunctionalInterface
    private interface Pass {
        void over(int from, int count, float[] numbers, float[] other);
    }

    private static void inBlocks(int first, int length, Pass pass) {
        Pieces.each(length, (start, end) -> {
            float[] numbers = new float[Math.min(BLOCK, end - start)];
            float[] other = new float[numbers.length];
            for (int from = start; from < end; from += BLOCK) {
                pass.over(first + from, Math.min(BLOCK, end - from), numbers, other);
            }
        });
    }

    /**
     * Writes what the loop must add to its model.
     *
     * @param x the next model
     * @param z the same as its way from the start
     * @return the fields that tell the loop
     */
    Map<String, Object> prepare(Point x, Ranges z) {
        SharedMemory shared = memory();
        boolean merges = known && !question.isCompletedExceptionally();
        if (merges) {
            inBlocks(0, dimension, (from, count, sum, next) -> {
                if (aside == null) {
                    shared.get(from, sum, 0, count);
                } else {
                    System.arraycopy(aside, from, sum, 0, count);
                }
                if (residualInModel) {
                    z.each(from, from + count, (array, first, some, at) -> narrow(array, first, next, at - from, some));
                } else {
                    x.read(from, count, next, 0);
                }
                addTo(next, residualInModel ? 1 : -1, sum, count);
                shared.put(from, next, 0, count);
            });
        }
        forget();
        return Map.of("vector", file.toString(), "merge", merges, "residual", residualInModel);
    }

    private static void narrow(double[] z, int from, float[] into, int at, int count) {
        for (int j = 0; j < count; j++) {
            into[at + j] = (float) z[from + j];
        }
    }

    private static void addTo(float[] sum, float sign, float[] other, int count) {
        for (int j = 0; j < count; j++) {
            sum[j] += sign * other[j];
        }
    }

    /** Fills {@code into} with x − y, from the coordinate {@code first} on. */
    void displacement(Point x, int first, double[] into) {
        inBlocks(first, into.length, (from, count, way, y) -> {
            x.read(from, count, way, 0);
            memory.get(from, y, 0, count);
            addTo(way, -1, y, count);
            for (int j = 0; j < count; j++) {
                into[from - first + j] = way[j];
            }
        });
    }

    /** As {@link Gradients#sent}. */
    void sent(int first, double[] z, Payload counted) {
        if (!known || settled.contains(first)) {
            return;
        }
        if (settled.isEmpty() && !question.isDone()) {
            aside = new float[dimension];
        }
        settled.add(first);
        boolean byParts = counted != null && counted.hasParts();
        double[] whole = counted == null || byParts ? null : new double[z.length];
        if (whole != null) {
            counted.addTo(whole, 1);
        }
        Pieces.each(z.length, (start, end) -> {
            double[] part = new double[Math.min(BLOCK, end - start)];
            float[] numbers = new float[part.length];
            for (int from = start; from < end; from += BLOCK) {
                int count = Math.min(BLOCK, end - from);
                if (whole == null) {
                    Arrays.fill(part, 0);
                } else {
                    System.arraycopy(whole, from, part, 0, count);
                }
                if (byParts) {
                    counted.addTo(part, 0, 1, from, from + count);
                }
                for (int j = 0; j < count; j++) {
                    numbers[j] = (float) (part[j] - z[from + j]);
                }
                if (aside == null) {
                    memory.put(first + from, numbers, 0, count);
                } else {
                    System.arraycopy(numbers, 0, aside, first + from, count);
                }
            }
        });
    }

    /** Writes the vector to a checkpoint, unless the loop is ahead of that moment. */
    void save(StateWriter out) {
        boolean whole = known && question.isDone() && aside == null;
        out.flag(whole);
        if (!whole) {
            return;
        }
        out.count(settled.size());
        settled.forEach(out::count);
        for (long from = 0; from < dimension; from += SAVED) {
            long first = from;
            int count = (int) Math.min(SAVED, dimension - from);
            out.vector(count, () -> {
                float[] numbers = new float[count];
                memory.get(first, numbers, 0, count);
                double[] exact = new double[count];
                Arrays.setAll(exact, j -> numbers[j]);
                return exact;
            });
        }
    }

    void load(StateReader in) throws DecodeException {
        forget();
        known = in.flag();
        for (int left = known ? in.length(1) : 0; left > 0; left--) {
            settled.add(in.size());
        }
        for (long from = 0; known && from < dimension; from += SAVED) {
            double[] exact = new double[(int) Math.min(SAVED, dimension - from)];
            in.vector(exact);
            float[] numbers = new float[exact.length];
            narrow(exact, 0, numbers, 0, exact.length);
            memory().put(from, numbers, 0, numbers.length);
        }
    }

    /** Removes the file. Its memory is free when both ends have dropped their mappings. */
    void discard() {
        if (memory != null) {
            try {
                memory.close();
                Files.deleteIfExists(file);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
