package laconic.coding;

import java.util.List;

/**
 * A node's serialised state, as {@link StateWriter} wrote it. It is in parts, cut anywhere, because it may be longer than an array.
 *
 * @param format of the fields in it, as the release that wrote them orders them
 * @param borrowed whether it reads the node's own vectors. It must then be stored or {@link #copied} before the node's next event
 */
public record SavedState(Chunks chunks, int format, boolean borrowed) {

    /**
     * The format that is written today. Every earlier one is read, too: whoever adds, removes or moves a field of a checkpoint raises this
     * number and asks {@link StateReader#isBefore} where the field is read.
     */
    public static final int FORMAT = 4;

    /** The oldest format of stored files. */
    public static final int FIRST = 2;

    public static final SavedState NOTHING = new SavedState(List.of());

    public SavedState(List<byte[]> parts, int format) {
        this(Chunks.of(parts), format, false);
    }

    /** In today's format. */
    public SavedState(List<byte[]> parts) {
        this(parts, FORMAT);
    }

    public List<byte[]> parts() {
        return chunks.arrays();
    }

    public long length() {
        return chunks.length();
    }

    /** The same state in memory, which stays as it is. */
    public SavedState copied() {
        return borrowed ? new SavedState(parts(), format) : this;
    }

    @Override
    public String toString() {
        return length() + " bytes";
    }
}
