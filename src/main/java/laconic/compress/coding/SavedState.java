package laconic.compress.coding;

import java.util.List;

/**
 * A node's serialised state, as {@link StateWriter} wrote it. It is in parts, cut anywhere, because it may be longer than an array.
 *
 * @param format of the fields in it, as the release that wrote them orders them
 * @param borrowed whether it reads the node's own vectors. It must then be stored or {@link #copied} before the node's next event
 */
public record SavedState(Chunks chunks, int format, boolean borrowed) {

    /**
     * The format that this release writes. All earlier formats are read, too. If you add, remove or move a field of a checkpoint, raise
     * this number, and check {@link StateReader#isBefore} where the field is read.
     */
    public static final int FORMAT = 5;

    /** The oldest format of stored files. */
    public static final int FIRST = 2;

    public static final SavedState NOTHING = new SavedState(List.of());

    public SavedState(List<byte[]> parts, int format) {
        this(Chunks.of(parts), format, false);
    }

    /** A state in the current {@link #FORMAT}. */
    public SavedState(List<byte[]> parts) {
        this(parts, FORMAT);
    }

    public List<byte[]> parts() {
        return chunks.arrays();
    }

    public long length() {
        return chunks.length();
    }

    /** A copy of this state in memory, which later events of the node do not change. */
    public SavedState copied() {
        return borrowed ? new SavedState(parts(), format) : this;
    }

    /** Closes the file from which this state is read. Else that file stays on the disk until a garbage collection, even if it is replaced. */
    public void release() {
        for (Chunks.Chunk each : chunks.all()) {
            if (each.source() instanceof Chunks.InFile held) {
                held.close().run();
            }
        }
    }

    @Override
    public String toString() {
        return length() + " bytes";
    }
}
