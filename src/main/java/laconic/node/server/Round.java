package laconic.node.server;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/** The round of a server that is open, or the last one where none is: who is asked, who has answered, who can be reached. */
public final class Round {

    private final int n;
    private final BitSet reachable = new BitSet();
    /** Those that the host can reach, whether they have left or not. */
    private final BitSet hosted = new BitSet();
    /** Why each of those has left that have. */
    private final Map<Integer, String> left = new HashMap<>();

    private final BitSet open = new BitSet();
    private final BitSet waiting = new BitSet();
    private long number;
    private boolean isOpen;
    private int counted;
    private boolean needsEveryone;

    Round(int n, long number) {
        this.n = n;
        this.number = number;
        reachable.set(0, n);
        hosted.set(0, n);
    }

    /** As in the paper's box. */
    public long number() {
        return number;
    }

    /** The next round begins. */
    void begin() {
        number++;
        counted = 0;
        isOpen = true;
    }

    /** Its uplinks are being applied. */
    void close() {
        isOpen = false;
    }

    boolean isOpen() {
        return isOpen;
    }

    /** How many workers the run has. */
    int workers() {
        return n;
    }

    /** Asks a worker. */
    void ask(int worker) {
        open.set(worker);
        waiting.set(worker);
    }

    /** The method cannot close it without everybody, or can. */
    void needsEveryone(boolean needs) {
        needsEveryone = needs;
    }

    boolean needsEveryone() {
        return needsEveryone;
    }

    /** Answers that have not come are not wanted any more. */
    void drop() {
        open.clear();
        waiting.clear();
    }

    /** A worker has answered. */
    void answer(int worker, boolean counts) {
        waiting.clear(worker);
        counted += counts ? 1 : 0;
    }

    /** A worker's answer is wanted anew. */
    void renew(int worker, boolean counted) {
        waiting.set(worker);
        this.counted -= counted ? 1 : 0;
    }

    /** The state after another round was taken over, with the answers that are wanted since before it. */
    void restore(long last, BitSet since) {
        number = last;
        drop();
        open.or(since);
        waiting.or(since);
    }

    /** Those whose answers count in it, come or not. */
    BitSet open() {
        return open;
    }

    /** Those whose answers are to come. */
    public BitSet waiting() {
        return waiting;
    }

    /** How many answers have come and count. */
    int counted() {
        return counted;
    }

    /** Those whose answers count in it but for those who have left. */
    BitSet members() {
        return staying(open);
    }

    /** Whether an answer may still come, now or when somebody can be reached again. */
    boolean awaits() {
        return !staying(waiting).isEmpty();
    }

    private BitSet staying(BitSet workers) {
        BitSet staying = (BitSet) workers.clone();
        left.keySet().forEach(staying::clear);
        return staying;
    }

    /** A worker takes no part any more: nobody reaches it. */
    void leaves(int worker, String why) {
        left.put(worker, why);
        reachable.clear(worker);
    }

    boolean hasLeft(int worker) {
        return left.containsKey(worker);
    }

    /** Whether nobody is left. */
    boolean isDeserted() {
        return left.size() == n;
    }

    /** Those that have left. */
    BitSet left() {
        return left.keySet().stream().collect(BitSet::new, BitSet::set, BitSet::or);
    }

    /** Why one of them has. */
    String whyLeft() {
        return left.get(left().nextSetBit(0));
    }

    /** Those that take part and can be reached. */
    BitSet remaining() {
        return reachable.get(0, n);
    }

    /** Whether the host cannot reach a worker that has not left. */
    boolean isMissing(int worker) {
        return !hasLeft(worker) && !reachable.get(worker);
    }

    /** A worker has been heard that takes part, whatever was said before. */
    void takesPart(int worker) {
        if (left.remove(worker) != null) {
            reachable.set(worker);
        }
    }

    /** Why a worker is away. */
    String whyAway(int worker) {
        return hasLeft(worker) ? "it has left: " + left.get(worker) : "it cannot be reached";
    }

    /** Those who can be reached, and perhaps the hub. */
    public BitSet reachable() {
        return reachable;
    }

    /** Those who can say what a model is like: a worker that has left only where no other is there. */
    BitSet witnesses() {
        BitSet there = (BitSet) (reachesAnybody() ? reachable : hosted).clone();
        there.clear(n);
        return there;
    }

    boolean reachesAnybody() {
        int first = reachable.nextSetBit(0);
        return first >= 0 && first < n;
    }

    /** These can be reached now; returns those that are back. */
    BitSet reach(BitSet now) {
        hosted.clear();
        hosted.or(now);
        BitSet back = staying(now);
        BitSet before = (BitSet) reachable.clone();
        reachable.clear();
        reachable.or(back);
        back.andNot(before);
        return back;
    }
}
