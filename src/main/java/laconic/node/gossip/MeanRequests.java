package laconic.node.gossip;

import java.util.BitSet;
import java.util.SortedMap;
import java.util.TreeMap;
import laconic.node.gossip.PeerCalls.Averaged;

/** The coordinator's side of the peers' means: the ticks after which a mean is wanted, and the open attempt at one. */
final class MeanRequests {

    /** So many attempts in a row may fail although no peer is lost. */
    private static final int FAILURES_MAX = 5;

    /** By tick. A reply completes when its mean is made or given up. */
    private final TreeMap<Long, PeerReply<Boolean>> wanted = new TreeMap<>();

    private final BitSet declined = new BitSet();
    private Order<Averaged> attempt;
    private int failures;

    /** Completes when the peers need not hold their mean any longer. */
    private PeerReply<?> release = PeerReply.of(null);

    PeerReply<Boolean> want(long tick) {
        return wanted.computeIfAbsent(tick, absent -> new PeerReply<>());
    }

    void holdUntil(PeerReply<?> done) {
        release = done;
    }

    boolean isHeld() {
        return !release.isDone();
    }

    boolean isDue(long tick) {
        return wanted.floorKey(tick) != null;
    }

    boolean isOpen() {
        return attempt != null;
    }

    void begin(Order<Averaged> next) {
        attempt = next;
    }

    /** A copy of these peers, without those that have declined an attempt at this mean. */
    BitSet willing(BitSet peers) {
        if (attempt != null) {
            declined.or(attempt.whoReplied(Averaged.DECLINED));
        }
        BitSet willing = (BitSet) peers.clone();
        willing.andNot(declined);
        return willing;
    }

    /** Whether the attempt needs a peer that is not among these. */
    boolean hasLostPeer(BitSet members) {
        return !attempt.isWithin(members);
    }

    /** Null until all peers hold the same bits. */
    SortedMap<Integer, Averaged> results() {
        return hasFailed() || !attempt.whoReplied(Averaged.DECLINED).isEmpty() ? null : attempt.results();
    }

    boolean hasFailed() {
        SortedMap<Integer, Averaged> results = attempt.results();
        return results == null
                ? attempt.hasFailed()
                : results.values().stream().map(Averaged::digest).distinct().count() > 1;
    }

    /** Counts a failure. Returns whether a further attempt is allowed. */
    boolean mayRetry() {
        return ++failures < FAILURES_MAX;
    }

    /** Ends the attempts, and the requests up to a tick. */
    void close(long tick) {
        attempt = null;
        failures = 0;
        declined.clear();
        answer(tick);
    }

    /** Completes the requests up to a tick. */
    void answer(long tick) {
        while (isDue(tick)) {
            wanted.pollFirstEntry().getValue().complete(true);
        }
    }
}
