package laconic.compress.coding;

/** Holds byte arrays outside the heap. It has a fixed size, so new arrays overwrite the oldest ones. Thread-safe. */
public interface Ring {

    /** One stored array. */
    interface Entry {

        /** False if it is overwritten, or could not be stored. */
        boolean isKept();

        /** Throws an unchecked exception unless it is kept. */
        byte[] bytes();
    }

    Entry put(byte[] bytes);

    /** Frees all entries at once. Otherwise the garbage collector does that. */
    void close();
}
