package laconic.script.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Map;
import laconic.math.PassThreads;
import laconic.script.channel.JsonChannel;
import laconic.script.channel.ProcessGoneException;
import laconic.script.vector.Parameters;
import laconic.script.vector.Precision;
import laconic.script.vector.ScratchBlock;
import laconic.script.vector.SharedMemory;
import laconic.script.vector.StoredVector;

/** Copies vectors between this JVM and a script's process through shared memory. One thread uses it, for one request at a time. */
sealed interface VectorTransfer {

    /** Coordinates that are copied at a time. They fit in the L2 cache. */
    int BLOCK = 1 << 15;

    /** Provides the inputs before a request. */
    void offer(Parameters x, float[] state, float[] answer);

    /** Reads the outputs after the reply. */
    default void collect(float[] state, float[] answer) {}

    /** Handles a {@code copy} line of the process, and returns the reply. */
    default byte[] onCopy(JsonNode line) throws IOException {
        throw new IOException("a process that maps whole vectors has said " + line);
    }

    /** Appends the initial parameters of a new process to an empty vector. */
    StoredVector start(ChannelSession session, StoredVector into) throws ProcessGoneException;

    /** For a served model, which computes in the shared memory. The memory holds all of x, the result and the state. */
    record Whole(SharedMemory memory, int dimension) implements VectorTransfer {

        @Override
        public void offer(Parameters x, float[] state, float[] answer) {
            float[] block = new float[Math.min(dimension, BLOCK)];
            for (long from = 0; from < dimension; from += BLOCK) {
                int count = (int) Math.min(BLOCK, dimension - from);
                x.read(from, count, block, 0);
                memory.put(from, block, 0, count);
            }
            memory.put(2L * dimension, state, 0, state.length);
        }

        @Override
        public void collect(float[] state, float[] answer) {
            if (answer.length > 0) {
                memory.get(dimension, answer, 0, dimension);
                memory.get(2L * dimension, state, 0, state.length);
            }
        }

        @Override
        public StoredVector start(ChannelSession session, StoredVector into) {
            return into.append(memory.from(0, Precision.FLOAT32), dimension);
        }
    }

    /**
     * For a training loop, which has its own parameters and reports them through its {@link LoopVector}. This memory carries whole models:
     * the first one from the loop, and the common one to the loop. It holds two ranges, so that both ends can copy at the same time.
     */
    final class ByRanges implements VectorTransfer {

        private final SharedMemory memory;
        private final long dimension;
        private final int range;
        private final Precision precision;
        private Parameters x;
        private StoredVector start;

        ByRanges(SharedMemory memory, long dimension, int range, Precision precision) {
            this.precision = precision;
            this.memory = memory;
            this.dimension = dimension;
            this.range = range;
        }

        @Override
        public void offer(Parameters point, float[] state, float[] answer) {
            x = point;
        }

        @Override
        public StoredVector start(ChannelSession session, StoredVector into) throws ProcessGoneException {
            start = into;
            PassThreads.usingAll(() -> session.ask(Map.of("do", "start"), JsonChannel.NO_BYTES));
            start = null;
            return into;
        }

        @Override
        public byte[] onCopy(JsonNode line) throws IOException {
            int index = line.get("range").intValue();
            long first = (long) index * range;
            boolean reads = line.path("copy").asText().equals("read");
            if (index < 0 || first >= dimension || (reads ? x : start) == null) {
                throw new IOException("a process has said " + line + " out of turn");
            }
            int count = (int) Math.min(range, dimension - first);
            long slot = index % 2 * (long) range;
            if (reads) {
                ScratchBlock.inParallel(count, (block, done, some) -> {
                    precision.read(x, first + done, block, some);
                    precision.put(memory, slot + done, block, some);
                });
            } else {
                start.append(memory.from(slot, precision), count);
            }
            return JsonChannel.NO_BYTES;
        }
    }
}
