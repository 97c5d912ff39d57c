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
import java.util.concurrent.atomic.AtomicBoolean;
import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.compress.Payload;
import laconic.math.Float32Summary;
import laconic.math.Kernels;
import laconic.math.Ranges;
import laconic.node.DeclinedException;
import laconic.process.vector.Parameters;
import laconic.process.vector.ScratchBlock;
import laconic.process.vector.SharedMemory;
import laconic.store.TemporaryFolder;

/**
 * A shared-memory vector through which a training loop reports its parameters and receives the server's update, without waiting for this
 * JVM.
 *
 * <p>The loop writes its model y and continues; the worker's gradient is x − y. When the next model x′ arrives, this JVM writes the change
 * that the loop must add, x′ − y, and requests the next steps. With the residual in the model the change is x′ − x + c, where c is the
 * counted part of the uplink. The loop owns the vector while a request is pending. Otherwise this JVM owns it, one thread at a time.
 */
final class MergeVector {

    /** The length of the pieces in a checkpoint. */
    private static final int CHECKPOINT_PIECE = 1 << 20;

    /** Space that must stay free in the in-memory folder. Otherwise the file goes to disk. */
    private static final long SPARE_BYTES = 1L << 30;

    private final int dimension;
    private final boolean residualInModel;
    private final Kernels kernels;

    /** The first coordinates of the ranges that hold x − c in place of y. */
    private final Set<Integer> settled = new TreeSet<>();

    private Path file;
    private SharedMemory memory;

    /** Whether the vector belongs to the worker's last step. If not, the loop loads the whole model. */
    private boolean valid;

    private CompletableFuture<?> pendingRequest = CompletableFuture.completedFuture(null);

    /** Replaces the vector if a step is abandoned while the loop's request is pending; else null. */
    private float[] detachedCopy;

    MergeVector(int dimension, boolean residualInModel) {
        this.dimension = dimension;
        this.residualInModel = residualInModel;
        kernels = Kernels.of(dimension);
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
                        Files.newOutputStream(file)) { // A full disk must fail here, and not in the mapping.
                    byte[] block = new byte[Float.BYTES * VectorTransfer.BLOCK];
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

    /** The last request for steps. The next request must wait for its reply. */
    CompletableFuture<?> pendingRequest() {
        return pendingRequest;
    }

    /** Records that the request from {@link #prepare} was sent. */
    void onRequestSent(CompletableFuture<?> answer) {
        pendingRequest = answer;
        valid = true;
    }

    /** Invalidates the vector, as when the worker has lost its state. */
    void invalidate() {
        valid = false;
        detachedCopy = null;
        settled.clear();
    }

    /** Writes the change that the loop must add, and returns the request's fields. x is the next model, and z is x − x⁰. */
    Map<String, Object> prepare(Parameters x, Ranges z) {
        SharedMemory shared = memory();
        boolean merges = valid && !pendingRequest.isCompletedExceptionally();
        if (merges) {
            ScratchBlock.inParallel(dimension, (block, from, count) -> {
                if (residualInModel) {
                    z.each(
                            from,
                            from + count,
                            (array, first, some, at) -> System.arraycopy(array, first, block.wide, at - from, some));
                    block.round(kernels, count);
                } else {
                    read(x, from, count, block);
                }
                if (detachedCopy == null) {
                    shared.get(from, block.other, 0, count);
                } else {
                    System.arraycopy(detachedCopy, from, block.other, 0, count);
                }
                block.subtractOther(count);
                shared.put(from, block.narrow, 0, count);
            });
        }
        invalidate();
        return Map.of("vector", file.toString(), "merge", merges, "residual", residualInModel);
    }

    /** Reads x into {@code narrow} through {@code other}, because reading may itself use the block's other two arrays. */
    private static void read(Parameters x, int from, int count, ScratchBlock block) {
        x.read(from, count, block.other, 0);
        System.arraycopy(block.other, 0, block.narrow, 0, count);
    }

    /** Fills {@code into} with x − y, from the coordinate {@code first} on. Returns whether all of it is finite. */
    boolean displacement(Parameters x, int first, double[] into) {
        AtomicBoolean finite = new AtomicBoolean(true);
        ScratchBlock.inParallel(into.length, (block, from, count) -> {
            read(x, first + from, count, block);
            memory.get(first + from, block.other, 0, count);
            block.subtractOther(count);
            if (!new Float32Summary(kernels.widen(block.narrow, block.wide, 0, count)).finite()) {
                finite.set(false);
            }
            System.arraycopy(block.wide, 0, into, from, count);
        });
        return finite.get();
    }

    /** As {@link Gradients#sent}. */
    void sent(int first, double[] z, Payload counted) {
        if (!valid || settled.contains(first)) {
            return;
        }
        if (settled.isEmpty() && !pendingRequest.isDone()) {
            detachedCopy = new float[dimension];
        }
        settled.add(first);
        boolean byParts = counted != null && counted.hasParts();
        double[] rest = counted == null || byParts ? z : z.clone();
        if (rest != z) {
            counted.addTo(rest, -1);
        }
        ScratchBlock.inParallel(z.length, (block, from, count) -> {
            System.arraycopy(rest, from, block.wide, 0, count);
            if (byParts) {
                counted.addTo(block.wide, 0, -1, from, from + count);
            }
            block.round(kernels, count);
            if (detachedCopy == null) {
                memory.put(first + from, block.narrow, 0, count);
            } else {
                System.arraycopy(block.narrow, 0, detachedCopy, first + from, count);
            }
        });
    }

    /** Writes the vector to a checkpoint, unless the loop is ahead of the checkpoint. */
    void save(StateWriter out) {
        boolean whole = valid && pendingRequest.isDone() && detachedCopy == null;
        out.flag(whole);
        if (!whole) {
            return;
        }
        out.count(settled.size());
        settled.forEach(out::count);
        for (long from = 0; from < dimension; from += CHECKPOINT_PIECE) {
            long first = from;
            int count = (int) Math.min(CHECKPOINT_PIECE, dimension - from);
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
        invalidate();
        valid = in.flag();
        for (int left = valid ? in.length(1) : 0; left > 0; left--) {
            settled.add(in.size());
        }
        for (long from = 0; valid && from < dimension; from += CHECKPOINT_PIECE) {
            double[] exact = new double[(int) Math.min(CHECKPOINT_PIECE, dimension - from)];
            in.vector(exact);
            float[] numbers = new float[exact.length];
            kernels.narrow(numbers, exact, numbers, 0, exact.length);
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
