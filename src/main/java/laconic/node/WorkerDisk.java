package laconic.node;

import laconic.coding.SavedState;

/** Where a worker keeps one checkpoint, which its next process finds. */
public interface WorkerDisk {

    /** Keeps nothing. */
    WorkerDisk NONE = new WorkerDisk() {
        @Override
        public void write(SavedState checkpoint) {
            // There is no disk.
        }

        @Override
        public SavedState read() {
            return null;
        }
    };

    /** Replaces the checkpoint. If that fails, the one before stays. */
    void write(SavedState checkpoint) throws Failure;

    /** Null if there is none. */
    SavedState read() throws Failure;

    /** The disk is full, or the file is damaged. */
    final class Failure extends Exception {

        private static final long serialVersionUID = 1;

        public Failure(Exception cause) {
            super(cause.getMessage(), cause);
        }
    }
}
