package laconic.replica;

import java.util.List;

/** The update that brings a replica to the writer's version: the missing increments or the whole state, whichever is smaller. */
public sealed interface CatchUp {

    /** The version that the reader has afterwards. */
    long version();

    /** The bits of the payloads and states in this update, without headers. */
    long bits();

    /** The increments after version {@code from}, oldest first; empty where the reader lacks nothing. */
    record Replay(long from, List<Increment> increments) implements CatchUp {

        @Override
        public long version() {
            return from + increments.size();
        }

        @Override
        public long bits() {
            return bits(increments.size());
        }

        /** The bits of the last {@code newest} increments. */
        public long bits(int newest) {
            long bits = 0;
            for (int k = increments.size() - newest; k < increments.size(); k++) {
                bits += increments.get(k).bits();
            }
            return bits;
        }
    }

    /**
     * The state at {@code version}; if the stream retains the state before the newest increment, that state and the newest increment
     * instead.
     *
     * @param state shape (d)
     * @param newest the increment to apply to {@code state}; null if {@code state} is already at {@code version}
     * @param float32 whether the state travels as float32, which holds all its digits
     */
    record Snapshot(long version, double[] state, Increment newest, boolean float32) implements CatchUp {

        public Snapshot(long version, double[] state, Increment newest) {
            this(version, state, newest, false);
        }

        @Override
        public long bits() {
            return (float32 ? 32L : 64L) * state.length + (newest == null ? 0 : newest.bits());
        }

        @Override
        public String toString() {
            return "Snapshot[version " + version + ", d = " + state.length + "]";
        }
    }
}
