package laconic.node;

import laconic.compress.coding.Ring;
import laconic.compress.coding.SavedState;

/** Stores a worker's latest checkpoint, so that the worker's next process can load it. */
public interface WorkerDisk {

    WorkerDisk NONE = new WorkerDisk() {
        @Override
        public void write(SavedState checkpoint) {}

        @Override
        public SavedState read() {
            return null;
        }
    };

    /** Replaces the checkpoint. After a failure the previous one remains. */
    void write(SavedState checkpoint) throws Failure;

    /** A write that has begun. */
    interface Write {

        default boolean isDone() {
            return true;
        }

        /** Waits for the write's end, and returns its nanoseconds. */
        long await() throws Failure;
    }

    /** As {@link #write}, in another thread if the host has any. */
    default Write writeLater(SavedState checkpoint) {
        try {
            write(checkpoint);
            return () -> 0;
        } catch (Failure e) {
            return () -> {
                throw e;
            };
        }
    }

    /** Temporary room for so many bytes; null if there is none. A disk that writes in another thread must have it. */
    default Ring ring(long bytes) {
        return null;
    }

    /** The newest checkpoint on this machine, which may be of another rank; null if there is none. */
    SavedState read() throws Failure;

    /** Why a {@link #read}, or the decoding of its result, has failed. The disk itself has named a damaged file. */
    static String whyUnread(Exception error) {
        return error instanceof Failure
                ? "the file is damaged, and the log of that machine names it"
                : error.getMessage();
    }

    /** The disk is full, or the file is damaged. */
    final class Failure extends Exception {

        public Failure(Exception cause) {
            super(cause.getMessage(), cause);
        }
    }
}
