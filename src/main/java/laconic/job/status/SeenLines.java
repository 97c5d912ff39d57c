package laconic.job.status;

/**
 * Tells which lines of a file are new, when that file comes again from its beginning. It may then be shorter, or go on differently, because
 * a new leader has only a copy. This class remembers the hashes of the first line and of the newest lines.
 */
final class SeenLines {

    private static final int REMEMBERED = 1 << 16;

    /** By the line's number, in a ring. */
    private final int[] hashes = new int[REMEMBERED];

    private int firstHash;
    private long seen;

    /** The number of the line that comes next. */
    private long next;

    void restart() {
        next = 0;
    }

    /** The file has come up to its present end, so each further line is new. */
    void onEnd() {
        seen = next == 0 ? seen : next;
    }

    boolean isNew(int hash) {
        int slot = (int) (next % REMEMBERED);
        boolean isForgotten = next < seen - REMEMBERED;
        boolean isSeen = next < seen && (next == 0 ? hash == firstHash : isForgotten || hashes[slot] == hash);
        firstHash = next == 0 ? hash : firstHash;
        next++;
        if (!isSeen) {
            hashes[slot] = hash;
            seen = next;
        }
        return !isSeen;
    }

    /** Passes over lines that the file no longer has. Returns whether some of them were never seen. */
    boolean skip(long lines) {
        next += lines;
        boolean isNew = next > seen;
        seen = Math.max(seen, next);
        return isNew;
    }
}
