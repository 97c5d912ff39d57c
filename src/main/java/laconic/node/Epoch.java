package laconic.node;

import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.method.topology.Mixing;

/**
 * A period of a gossip run with fixed membership: which peers take part, in which processes, and with which mixing weights. The coordinator
 * creates epochs. A peer enters one while paused, so no tick mixes two. Messages of another epoch are held back or dropped.
 *
 * @param number 0, 1, …
 * @param tick the first tick, and the version of every vector at that tick
 * @param scale the factor on all off-diagonal weights, in (0, 1]: this epoch's consensus step divided by that of the whole graph
 * @param processes the process number of each peer; {@link #NONE} for peers that do not take part
 * @param returning members that were absent before this tick; their vectors and replicas restart on every edge
 */
public record Epoch(int number, long tick, double scale, long[] processes, BitSet returning) {

    /** The process number of a peer that does not take part. */
    public static final long NONE = -1;

    /** The number of each peer's first process. */
    public static final long FIRST = 0;

    public static Epoch first(int n) {
        return new Epoch(0, 0, 1, new long[n], new BitSet());
    }

    public void save(StateWriter out) {
        out.count(number)
                .count(tick)
                .real(scale)
                .numbers(processes)
                .workers(returning.stream().toArray());
    }

    public static Epoch load(StateReader in, int n) throws DecodeException {
        int number = in.size();
        long tick = in.count();
        double scale = in.real();
        long[] processes = new long[n];
        in.numbers(processes);
        BitSet returning = new BitSet();
        Arrays.stream(in.workers(n)).forEach(returning::set);
        if (!(scale > 0 && scale <= 1)) {
            throw new DecodeException("a consensus step times " + scale);
        }
        return new Epoch(number, tick, scale, processes, returning);
    }

    /** This epoch with every process number reset to {@link #FIRST}, for a run whose peers all restart from a checkpoint. */
    public Epoch withFirstProcesses() {
        return new Epoch(number, tick, scale, new long[processes.length], returning);
    }

    public boolean has(int peer) {
        return processes[peer] != NONE;
    }

    public BitSet members() {
        return IntStream.range(0, processes.length).filter(this::has).collect(BitSet::new, BitSet::set, BitSet::or);
    }

    /** The mixing weights among this epoch's members, by the same rule as the whole graph's. */
    public Mixing mixing(Mixing whole) {
        return number == 0 ? whole : whole.among(members());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Epoch that
                && number == that.number
                && tick == that.tick
                && scale == that.scale
                && Arrays.equals(processes, that.processes)
                && returning.equals(that.returning);
    }

    @Override
    public int hashCode() {
        return 31 * number + Arrays.hashCode(processes);
    }
}
