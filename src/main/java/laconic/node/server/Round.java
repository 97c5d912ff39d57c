package laconic.node.server;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/** The state of the server's open or last round: which workers were asked, have answered, are reachable, or have left the run. */
public final class Round {

    private final int n;
    private final BitSet reachable = new BitSet();
    /** The nodes that the host can reach, including workers that have left. */
    private final BitSet hosted = new BitSet();
    /** The workers that have left the run, each with its reason. */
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

    /** The round's number, as in the paper's pseudocode. */
    public long number() {
        return number;
    }

    /** The round that is open, or that opens next. */
    long next() {
        return isOpen ? number : number + 1;
    }

    void begin() {
        number++;
        counted = 0;
        isOpen = true;
    }

    void close() {
        isOpen = false;
    }

    boolean isOpen() {
        return isOpen;
    }

    int workers() {
        return n;
    }

    void ask(int worker) {
        open.set(worker);
        waiting.set(worker);
    }

    /** Sets whether the method needs the answers of all workers to close this round. */
    void needsEveryone(boolean needs) {
        needsEveryone = needs;
    }

    boolean needsEveryone() {
        return needsEveryone;
    }

    /** Stops waiting for missing answers. */
    void dropMissing() {
        open.clear();
        waiting.clear();
    }

    void answer(int worker, boolean counts) {
        waiting.clear(worker);
        counted += counts ? 1 : 0;
    }

    /** Waits for a worker's answer again. {@code counted} says whether its discarded answer had counted. */
    void awaitAgain(int worker, boolean counted) {
        waiting.set(worker);
        this.counted -= counted ? 1 : 0;
    }

    /** Continues after round {@code last}. The answers of the workers in {@code since} are still awaited. */
    void restore(long last, BitSet since) {
        number = last;
        dropMissing();
        open.or(since);
        waiting.or(since);
    }

    /** The workers whose answers belong to this round, whether they have arrived or not. */
    BitSet open() {
        return open;
    }

    /** The workers whose answers are missing. */
    public BitSet waiting() {
        return waiting;
    }

    /** The number of answers that have arrived and count. */
    public int counted() {
        return counted;
    }

    /** {@link #open} without the workers that have left. */
    BitSet members() {
        return withoutDeparted(open);
    }

    /** Whether an answer may still arrive, now or when a worker becomes reachable again. */
    boolean expectsAnswers() {
        return !withoutDeparted(waiting).isEmpty();
    }

    private BitSet withoutDeparted(BitSet workers) {
        BitSet withoutDeparted = (BitSet) workers.clone();
        left.keySet().forEach(withoutDeparted::clear);
        return withoutDeparted;
    }

    /** Records that a worker has left the run. It then counts as unreachable. */
    void markLeft(int worker, String why) {
        left.put(worker, why);
        reachable.clear(worker);
    }

    boolean hasLeft(int worker) {
        return left.containsKey(worker);
    }

    /** Whether all workers have left. */
    boolean isDeserted() {
        return left.size() == n;
    }

    BitSet left() {
        return left.keySet().stream().collect(BitSet::new, BitSet::set, BitSet::or);
    }

    /** The reason of the lowest-numbered worker that has left. */
    String leaveReason() {
        return left.get(left().nextSetBit(0));
    }

    /** The workers that have not left and are reachable. */
    BitSet remaining() {
        return reachable.get(0, n);
    }

    /** Whether the host cannot reach a worker that has not left. */
    boolean isMissing(int worker) {
        return !hasLeft(worker) && !reachable.get(worker);
    }

    /** Takes back a worker that had left, because it has joined or answered since. */
    void markPresent(int worker) {
        if (left.remove(worker) != null) {
            reachable.set(worker);
        }
    }

    record Absence(boolean hasLeft, String detail) {}

    Absence absenceReason(int worker) {
        return hasLeft(worker)
                ? new Absence(true, "it has left: " + left.get(worker))
                : new Absence(false, "it cannot be reached");
    }

    /** The reachable workers that have not left, and perhaps the hub. */
    public BitSet reachable() {
        return reachable;
    }

    /** The workers that may be asked to evaluate the model. Those that have left qualify only if no other is reachable. */
    BitSet evaluators() {
        BitSet candidates = (BitSet) (reachesAnybody() ? reachable : hosted).clone();
        candidates.clear(n);
        return candidates;
    }

    boolean reachesAnybody() {
        int first = reachable.nextSetBit(0);
        return first >= 0 && first < n;
    }

    /** Sets the reachable nodes. Returns those that were unreachable before and have not left. */
    BitSet updateReachable(BitSet now) {
        hosted.clear();
        hosted.or(now);
        BitSet back = withoutDeparted(now);
        BitSet before = (BitSet) reachable.clone();
        reachable.clear();
        reachable.or(back);
        back.andNot(before);
        return back;
    }
}
