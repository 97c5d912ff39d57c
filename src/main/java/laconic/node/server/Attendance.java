package laconic.node.server;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;

/**
 * Tracks for the server which workers are lost, and the last round in which each worker counted. A worker is lost from the first round that
 * closes without it while it is unreachable or has left, until a round counts it again.
 */
final class Attendance {

    private final long[] lastCountedRound;
    /** For each worker, the number of rounds in which it has counted since this server started. */
    private final long[] roundsCounted;

    private final int[] everyone;
    private final boolean excludesLost;
    private BitSet lost = new BitSet();
    private BitSet lostBefore = lost;

    Attendance(Plan plan) {
        lastCountedRound = new long[plan.n()];
        Arrays.fill(lastCountedRound, -1);
        roundsCounted = new long[plan.n()];
        everyone = IntStream.range(0, plan.n()).toArray();
        excludesLost = plan.lost() == Plan.Lost.LEAVE;
    }

    void save(StateWriter out) {
        out.numbers(lastCountedRound).workers(lost());
    }

    void load(StateReader in) throws DecodeException {
        in.numbers(lastCountedRound);
        lost = new BitSet();
        Arrays.stream(in.workers(lastCountedRound.length)).forEach(lost::set);
    }

    /** Records a closed round: {@code workers} counted in it, and {@code away} were unreachable. */
    void onRoundClosed(long round, int[] workers, int[] away) {
        lostBefore = lost;
        lost = (BitSet) lost.clone();
        Arrays.stream(away).forEach(lost::set);
        for (int i : workers) {
            lastCountedRound[i] = round;
            roundsCounted[i]++;
            lost.clear(i);
        }
    }

    /** Reports the workers that were lost or returned in the round just closed. {@code why} gives the reason of a loss. */
    void report(long round, IntFunction<Round.Absence> why, Outbox out) {
        BitSet changed = (BitSet) lost.clone();
        changed.xor(lostBefore);
        changed.stream()
                .mapToObj(i -> lost.get(i)
                        ? loss(i, round, why.apply(i))
                        : new Report.Incident(Report.Incident.Kind.WORKER_RETURNED, i, round, "it counts again"))
                .forEach(out::report);
    }

    private static Report.Incident loss(int worker, long round, Round.Absence why) {
        return new Report.Incident(
                Report.Incident.Kind.WORKER_LOST,
                worker,
                round,
                why.detail(),
                0,
                Report.Incident.Cause.ofLoss(why.hasLeft()));
    }

    /** The lost workers, ascending. */
    int[] lost() {
        return lost.stream().toArray();
    }

    boolean isLost(int worker) {
        return lost.get(worker);
    }

    /** The workers over which the server averages, ascending; all workers if all are lost. */
    int[] members() {
        return lost.isEmpty() || !excludesLost || lost.cardinality() == everyone.length
                ? everyone
                : Arrays.stream(everyone).filter(i -> !lost.get(i)).toArray();
    }

    /**
     * Whether the remaining workers would only make up for missed rounds, without those that have left. That would pull the model toward
     * their data. Also true if workers have left and none remains.
     */
    boolean hasOnlyStragglers(BitSet remaining, BitSet left) {
        long most = left.stream().mapToLong(i -> roundsCounted[i]).max().orElse(-1);
        return !left.isEmpty()
                && remaining.cardinality() <= left.cardinality()
                && remaining.stream().allMatch(i -> roundsCounted[i] < most);
    }

    /** The round after the last one in which the worker counted. */
    long absentSince(int worker) {
        return lastCountedRound[worker] + 1;
    }
}
