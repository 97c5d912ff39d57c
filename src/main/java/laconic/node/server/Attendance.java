package laconic.node.server;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;

/**
 * Who takes part in a server's rounds: when each worker counted last, and who is lost. A worker is lost from the first round
 * that closes without it while the host cannot reach it, or after it has left, and until a round counts it again.
 */
final class Attendance {

    private final long[] counted;
    /** In how many rounds each has counted since this server began. */
    private final long[] rounds;

    private final int[] everyone;
    private final boolean leave;
    private BitSet lost = new BitSet();
    private BitSet before = lost;

    Attendance(Plan plan) {
        counted = new long[plan.n()];
        Arrays.fill(counted, -1);
        rounds = new long[plan.n()];
        everyone = IntStream.range(0, plan.n()).toArray();
        leave = plan.lost() == Plan.Lost.LEAVE;
    }

    void save(StateWriter out) {
        out.numbers(counted).workers(lost());
    }

    void load(StateReader in) throws DecodeException {
        in.numbers(counted);
        lost = new BitSet();
        Arrays.stream(in.workers(counted.length)).forEach(lost::set);
    }

    /**
     * A round closes.
     *
     * @param workers who count in it
     * @param away whom the host cannot reach
     */
    void closes(long round, int[] workers, int[] away) {
        before = lost;
        lost = (BitSet) lost.clone();
        Arrays.stream(away).forEach(lost::set);
        for (int i : workers) {
            counted[i] = round;
            rounds[i]++;
            lost.clear(i);
        }
    }

    /**
     * Reports whom the round that has just closed lost or has back.
     *
     * @param why a worker is away
     */
    void report(long round, IntFunction<String> why, Outbox out) {
        BitSet changed = (BitSet) lost.clone();
        changed.xor(before);
        changed.stream()
                .mapToObj(i -> lost.get(i)
                        ? new Report.Incident(Report.Incident.Kind.WORKER_LOST, i, round, why.apply(i))
                        : new Report.Incident(Report.Incident.Kind.WORKER_RETURNED, i, round, "it counts again"))
                .forEach(out::report);
    }

    /** The lost workers, ascending. */
    int[] lost() {
        return lost.stream().toArray();
    }

    boolean isLost(int worker) {
        return lost.get(worker);
    }

    /** The workers over whom the server's means are taken, ascending; where all have left, all of them. */
    int[] members() {
        return lost.isEmpty() || !leave || lost.cardinality() == everyone.length
                ? everyone
                : Arrays.stream(everyone).filter(i -> !lost.get(i)).toArray();
    }

    /**
     * Whether the workers that remain would only make up for rounds that they have missed, without the others. That would pull the model
     * toward their data. It holds if none remains.
     *
     * @param left those that have left the run
     */
    boolean onlyStragglers(BitSet remaining, BitSet left) {
        long most = left.stream().mapToLong(i -> rounds[i]).max().orElse(-1);
        return !left.isEmpty()
                && remaining.cardinality() <= left.cardinality()
                && remaining.stream().allMatch(i -> rounds[i] < most);
    }

    /** The first round after the last one that counted a worker. */
    long since(int worker) {
        return counted[worker] + 1;
    }
}
