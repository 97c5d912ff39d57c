package laconic.cluster.host;

import java.util.List;
import laconic.experiment.FaultsConfig;
import laconic.math.Purpose;
import laconic.math.SeededRandomness;
import laconic.node.Odds;

/**
 * Injects network faults for one node's process: it decides whether each sent message is lost, corrupted, duplicated or delayed. The random
 * draw depends only on the run's seed, the link and the message's number on that link, not on timing.
 *
 * <p>The hub applies partitions between a worker and itself, in both directions, by its own clock.
 */
final class FaultInjector {

    /** The offset between the message numbers of a node's successive processes. */
    private static final long NUMBERS_PER_PROCESS = 1L << 40;

    private static final long LATENESS_NANOS = 10_000_000L;

    private final FaultsConfig faults;
    private final SeededRandomness randomness;
    private final int self;
    private final int n;
    private final long process;
    private final long[] sent;
    private final int[] inFlight;

    FaultInjector(InjectedFaults injectedFaults, int self, int n, long process) {
        faults = injectedFaults.faults();
        randomness = new SeededRandomness(injectedFaults.seed(), n);
        this.self = self;
        this.n = n;
        this.process = process;
        sent = new long[n + 1];
        inFlight = new int[n + 1];
    }

    /** Decides the faults of a message sent at {@code now}, in nanoseconds of the run. */
    Odds.Fate fate(int to, long now) {
        long number = process * NUMBERS_PER_PROCESS + sent[to]++;
        boolean calm = now >= faults.untilNanos();
        boolean full = !calm && faults.queue() > 0 && inFlight[to] >= faults.queue();
        if (full || (to != n || self == n) && cuts(self, to, now)) {
            return new Odds.Fate(true, false, 0, -1);
        }
        if (calm) {
            return Odds.Fate.FAIR;
        }
        Odds.Fate fate =
                faults.odds().fate(randomness.draw(Purpose.NETWORK, self * (n + 1) + to, number), LATENESS_NANOS);
        return fate.later(faults.slowNanos(self));
    }

    /** Whether a partition drops a message that arrives now. Only ever true at the hub. */
    boolean loses(int from, long now) {
        return self == n && cuts(from, self, now);
    }

    /** A copy of the frame with one wrong bit. */
    static byte[] corrupt(byte[] frame) {
        byte[] copy = frame.clone();
        copy[copy.length / 2] ^= 1;
        return copy;
    }

    private boolean cuts(int from, int to, long now) {
        return faults.partitions().stream().anyMatch(each -> each.cuts(from, to, now));
    }

    /** Counts a message as in flight. */
    void onSent(int to) {
        inFlight[to]++;
    }

    /** Counts a message as delivered. */
    void onDelivered(int to) {
        inFlight[to]--;
    }

    /** The pauses to inject into this process. A restarted process has none. */
    List<FaultsConfig.Pause> pauses() {
        return process > 0
                ? List.of()
                : faults.pauses().stream().filter(each -> each.worker() == self).toList();
    }
}
