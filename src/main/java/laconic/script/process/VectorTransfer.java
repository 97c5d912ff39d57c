package laconic.script.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Map;
import laconic.script.channel.JsonChannel;
import laconic.script.channel.ProcessGoneException;
import laconic.script.vector.Parameters;
import laconic.script.vector.Precision;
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

    /** Reads the initial parameters of a new process. */
    StoredVector start(ChannelSession session) throws ProcessGoneException;

    /** For a served model, which computes in the shared memory. The memory holds all of x, the result and the state. */
    record Whole(SharedMemory memory, int dimension, int range) implements VectorTransfer {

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
        public StoredVector start(ChannelSession session) {
            Precision precision = Precision.FLOAT32;
            StoredVector start = new StoredVector(dimension, range, precision);
            for (long from = 0; from < dimension; from += range) {
                int count = (int) Math.min(range, dimension - from);
                start.append(precision.encode(memory.from(from, precision), 0, count));
            }
            return start;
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
        private final float[] narrow = new float[BLOCK];
        private final double[] wide = new double[BLOCK];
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
        public StoredVector start(ChannelSession session) throws ProcessGoneException {
            StoredVector taken = new StoredVector(dimension, range, precision);
            start = taken;
            session.ask(Map.of("do", "start"), JsonChannel.NO_BYTES);
            start = null;
            return taken;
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
            for (int done = 0; done < count; done += BLOCK) {
                int some = Math.min(BLOCK, count - done);
                if (reads) {
                    offer(first + done, some, slot + done);
                } else {
                    start.append(precision.encode(memory.from(slot, precision), done, some));
                }
            }
            return JsonChannel.NO_BYTES;
        }

        private void offer(long from, int count, long position) {
            if (precision == Precision.FLOAT64) {
                x.read(from, count, wide, 0);
                memory.put(position, wide, 0, count);
            } else {
                x.read(from, count, narrow, 0);
                memory.put(position, narrow, 0, count);
            }
        }
    }
}
