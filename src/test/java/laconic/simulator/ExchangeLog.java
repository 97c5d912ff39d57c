package laconic.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import laconic.method.GossipMethod;
import laconic.method.Oracle;
import laconic.node.gossip.AsynchronousPeerNode;
import laconic.replica.Replica;
import laconic.replica.Stream;

/**
 * Records the steps and exchanges of an asynchronous gossip run in order. Each flow has the number of its exchange and its two source
 * versions. With the problem and the seed, the log suffices to recompute the run.
 */
final class ExchangeLog implements GossipMethod {

    /** In place of a neighbour: what no edge has a part in. */
    static final int STEP = -1;

    static final int BOOT = -2;
    static final int RESTORE = -3;

    /**
     * A step, a flow, a new process, or what that got back.
     *
     * @param other the neighbour whose flow it is, or one of the constants
     * @param number of the exchange, counted from the edge's epoch times 2^32 on; of the step
     * @param lag own steps since the edge's exchange before
     * @param epoch the earliest of the peer's edges
     * @param vector what a new process got back, at version {@code mine}
     */
    record Event(int peer, int other, long number, long mine, long theirs, long lag, int epoch, double[] vector) {}

    final List<Event> events = new ArrayList<>();
    private final GossipMethod method;
    private final int n;
    private final IntFunction<AsynchronousPeerNode> nodes;

    ExchangeLog(GossipMethod method, int n, IntFunction<AsynchronousPeerNode> nodes) {
        this.method = method;
        this.n = n;
        this.nodes = nodes;
    }

    @Override
    public Stream stream() {
        return method.stream();
    }

    @Override
    public PeerHalf peer(int peer, PeerEnds ends) {
        PeerHalf half = method.peer(peer, ends);
        long[] met = new long[n];
        events.add(new Event(peer, BOOT, 0, 0, -1, 0, 0, null));
        return new PeerHalf() {
            @Override
            public void absorb(double weight, double[] mine, double[] theirs) {
                AsynchronousPeerNode node = nodes.apply(peer);
                int j = whose(node, theirs);
                events.add(new Event(
                        peer,
                        j,
                        node.exchanges(j) - 1,
                        node.versionSentTo(j),
                        node.copyOf(j).version(),
                        node.tick() - met[j],
                        epoch(),
                        null));
                met[j] = node.tick();
                half.absorb(weight, mine, theirs);
            }

            private int whose(AsynchronousPeerNode node, double[] theirs) {
                for (int j = 0; j < n; j++) {
                    if (j != peer && node.copyOf(j) != null && node.copyOf(j).now() == theirs) {
                        return j;
                    }
                }
                throw new AssertionError("peer " + peer + " takes the flow of no edge");
            }

            @Override
            public void step(long tick, Oracle oracle) {
                half.step(tick, oracle);
                events.add(new Event(peer, STEP, tick, tick + 1, -1, 0, epoch(), null));
            }

            @Override
            public void restore(double[] xHat) {
                half.restore(xHat);
                Replica shown = nodes.apply(peer).shown();
                java.util.Arrays.fill(met, shown.version());
                events.add(new Event(
                        peer,
                        RESTORE,
                        0,
                        shown.version(),
                        -1,
                        0,
                        epoch(),
                        shown.now().clone()));
            }

            private int epoch() {
                AsynchronousPeerNode node = nodes.apply(peer);
                return IntStream.range(0, n)
                        .filter(j -> node.copyOf(j) != null)
                        .map(node::epochOf)
                        .min()
                        .orElse(0);
            }

            @Override
            public void prepare(long next, Oracle oracle) {
                half.prepare(next, oracle);
            }

            @Override
            public void finish(long now, Oracle oracle) {
                half.finish(now, oracle);
            }

            @Override
            public double[] model() {
                return half.model();
            }
        };
    }
}
