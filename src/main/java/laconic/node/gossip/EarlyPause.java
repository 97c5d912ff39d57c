package laconic.node.gossip;

import java.util.BitSet;

/**
 * Ends a grant early, so that an absent peer can return. A training loop may need hours for a grant, or may end within it.
 *
 * <p>Only the peers know how far they have got. Each names the tick at which it can pause, and all then train up to the highest one.
 */
final class EarlyPause {

    /** No pause is agreed yet. */
    static final long OPEN = 0;

    private final BitSet answered = new BitSet();
    private final long deadlineNanos;
    private long highest;
    private long agreed = OPEN;

    /** @param earliest tick of the pause */
    EarlyPause(long earliest, long deadlineNanos) {
        highest = earliest;
        this.deadlineNanos = deadlineNanos;
    }

    void onAnswer(int peer, long tick) {
        answered.set(peer);
        highest = Math.max(highest, tick);
    }

    /** Returns whether {@link #tick} has changed. If a live peer never answers, the grant runs to its end. */
    boolean agree(BitSet live, long granted, long nanos) {
        long before = agreed;
        if (live.stream().allMatch(answered::get)) {
            agreed = highest;
        } else if (nanos >= deadlineNanos) {
            highest = Math.max(highest, granted);
            agreed = highest;
        }
        return agreed != before;
    }

    /** At which all live peers pause; else {@link #OPEN}. */
    long tick() {
        return agreed;
    }
}
