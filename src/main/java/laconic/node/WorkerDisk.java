package laconic.node;

import laconic.coding.SavedState;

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

    /** The newest checkpoint on this machine, which may be of another rank; null if there is none. */
    SavedState read() throws Failure;

    /** The disk is full, or the file is damaged. */
    final class Failure extends Exception {

        public Failure(Exception cause) {
            super(cause.getMessage(), cause);
        }
    }
}
