package laconic.script.hub;

import java.util.BitSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Lets quick rounds go on without a silent machine, before the cluster gives that machine up. The other scripts train on while the rounds
 * wait, but after some turns their steps add little to each other. A machine that is heard again returns as a lost one does.
 */
final class SilenceWatch {

    /** A worker's JVM sends two notes a second, whatever its script does. */
    private static final double SECONDS_MIN = 4;

    /** A return costs the link about as much as so many turns. */
    private static final double TURNS = 8;

    /** A longer gap between two messages is a pause of the hub, and counts only so much. */
    private static final double GAP_SECONDS_MAX = 0.6;

    private final double[] silentSeconds;
    private final BitSet hosted = new BitSet();
    private final BitSet silent = new BitSet();
    private long lastNanos;

    SilenceWatch(int workers) {
        silentSeconds = new double[workers];
        hosted.set(0, workers + 1);
    }

    void onPeers(BitSet reachable) {
        hosted.clear();
        hosted.or(reachable);
        silent.and(hosted);
    }

    /** The nodes that the host can reach, without the silent ones. */
    BitSet reachable() {
        BitSet reachable = (BitSet) hosted.clone();
        reachable.andNot(silent);
        return reachable;
    }

    /** The silent workers count as reachable again. Returns whether there was one. */
    boolean forgiveAll() {
        boolean hasAny = !silent.isEmpty();
        silent.clear();
        return hasAny;
    }

    /** Returns whether the sender had been given up. */
    boolean onMessage(int from, long nanos) {
        double gap = Math.min(GAP_SECONDS_MAX, (nanos - lastNanos) / 1e9);
        lastNanos = nanos;
        for (int worker = 0; worker < silentSeconds.length; worker++) {
            silentSeconds[worker] = worker == from || !hosted.get(worker) ? 0 : silentSeconds[worker] + gap;
        }
        boolean wasSilent = silent.get(from);
        silent.clear(from);
        return wasSilent;
    }

    /** Returns whether a further worker is given up. If half of the workers are quiet, the hub's own network may be at fault. */
    boolean givesUp(double turnSeconds, IntPredicate isDispensable) {
        double limit = Math.max(SECONDS_MIN, TURNS * turnSeconds);
        int before = silent.cardinality();
        if (2 * silentFor(limit / 2).count()
                < hosted.get(0, silentSeconds.length).cardinality()) {
            silentFor(limit).filter(isDispensable).forEach(silent::set);
        }
        return silent.cardinality() > before;
    }

    private IntStream silentFor(double seconds) {
        return IntStream.range(0, silentSeconds.length).filter(worker -> silentSeconds[worker] > seconds);
    }
}
