package laconic.simulator.check;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import laconic.experiment.trial.Trial;
import laconic.method.GossipMethod;
import laconic.method.Oracle;
import laconic.node.Epoch;
import laconic.node.Gradients;
import laconic.node.Node;
import laconic.node.gossip.AsynchronousPeerNode;
import laconic.node.gossip.Peer;
import laconic.node.gossip.PeerNode;
import laconic.replica.Replica;
import laconic.replica.Stream;

/**
 * Checks a simulated gossip run by wrapping its method and recomputing every step and flow with the reference, {@link PlainPeers}. After
 * every step both have the same model, bit for bit. With ticks, a flow is missing only where the edge was suspended; without a global
 * round, both ends of an edge take the same exchanges, each from the same two versions.
 */
final class PeerShadow implements GossipMethod {

    private final GossipMethod method;
    private final Trial trial;
    private final PlainPeers replay;
    private final Node[] peers;
    private final Map<Exchange, List<Long>> exchanges = new HashMap<>();
    private final Consumer<String> violations;
    private final Map<Integer, Epoch> epochs = new HashMap<>();
    private boolean followed = true;

    /**
     * An exchange that one end has taken.
     *
     * @param one the lower of the two peers
     * @param number which counts from the edge's epoch times 2^32 on
     */
    private record Exchange(int one, int other, long number) {

        int epoch() {
            return (int) (number >>> Integer.SIZE);
        }
    }

    /** @param violations receives the description of a violation, once */
    PeerShadow(Trial trial, Consumer<String> violations) {
        this.trial = trial;
        this.violations = violations;
        method = (GossipMethod) trial.method();
        replay = new PlainPeers(method, trial.plan(), trial.mixing(), trial::data);
        peers = new Node[trial.n()];
    }

    /** A process of a peer. */
    Node start(int number, long process, boolean returning, UnaryOperator<Gradients> watch) {
        replay.boot(number);
        peers[number] = trial.peer(this, number, process, returning, watch.apply(trial.data(number)));
        return peers[number];
    }

    /**
     * Compares all models, and searches for exchanges that only one end has applied. Only the last exchange before one of the two processes
     * was lost may be such.
     *
     * @param absent the peers that are lost at the end
     */
    void compare(BitSet absent) {
        for (int i = 0; i < peers.length; i++) {
            compare(i, ((Peer<?>) peers[i]).model(), "at the end");
        }
        Set<List<Integer>> last = new HashSet<>();
        for (Exchange each : exchanges.keySet()) {
            boolean over = each.epoch() < free(each.one).epochOf(each.other)
                    || each.epoch() < free(each.other).epochOf(each.one)
                    || absent.get(each.one)
                    || absent.get(each.other);
            if (!over || !last.add(List.of(each.one, each.other, each.epoch()))) {
                violate("at the end, one end only has taken " + each);
            }
        }
    }

    private PeerNode ticking(int peer) {
        return (PeerNode) peers[peer];
    }

    private AsynchronousPeerNode free(int peer) {
        return (AsynchronousPeerNode) peers[peer];
    }

    private void compare(int i, double[] model, String when) {
        if (followed && !Arrays.equals(model, replay.model(i))) {
            violate(when + ", peer " + i + "'s model differs from the plain method's");
        }
    }

    private void violate(String what) {
        if (followed) {
            violations.accept(what);
        }
        followed = false;
    }

    @Override
    public Stream stream() {
        return method.stream();
    }

    @Override
    public PeerHalf peer(int peer, PeerEnds ends) {
        PeerHalf half = method.peer(peer, ends);
        return trial.experiment().asynchronous() ? new FreeHalf(peer, half) : new TickingHalf(peer, half);
    }

    private int whose(int peer, IntFunction<Replica> copies, double[] theirs) {
        return Arrays.stream(trial.mixing().neighbours(peer))
                .filter(other -> copies.apply(other).now() == theirs)
                .findFirst()
                .orElseThrow();
    }

    /** A peer's epoch. All peers must agree on the epoch that a number stands for. */
    private Epoch epoch(int peer) {
        Epoch epoch = ticking(peer).epoch();
        if (!epochs.computeIfAbsent(epoch.number(), number -> epoch).equals(epoch)) {
            violate("peer " + peer + " is in another epoch " + epoch.number() + " than its neighbours");
        }
        return epoch;
    }

    /** One peer's half, whose steps are computed a second time. */
    private abstract class Half implements PeerHalf {

        final int peer;
        final PeerHalf half;

        Half(int peer, PeerHalf half) {
            this.peer = peer;
            this.half = half;
        }

        @Override
        public void step(long tick, Oracle oracle) {
            half.step(tick, oracle);
        }

        @Override
        public final void prepare(long next, Oracle oracle) {
            half.prepare(next, oracle);
        }

        @Override
        public final void finish(long tick, Oracle oracle) {
            half.finish(tick, oracle);
            if (followed) {
                replay.step(peer, tick);
                compare(peer, half.model(), "in step " + tick);
            }
        }

        @Override
        public final double[] model() {
            return half.model();
        }

        @Override
        public final void restore(double[] xHat) {
            half.restore(xHat);
            if (followed
                    && !replay.restore(peer, ((Peer<?>) peers[peer]).shown().now())) {
                violate("peer " + peer + " returns with a vector that it has never shown");
            }
        }

        @Override
        public final void renew() {
            half.renew();
            replay.renew(peer);
        }
    }

    private final class TickingHalf extends Half {

        private final BitSet taken = new BitSet();
        private long tick = -1;
        private Epoch since;

        TickingHalf(int peer, PeerHalf half) {
            super(peer, half);
        }

        @Override
        public void step(long now, Oracle oracle) {
            super.step(now, oracle); // The real step comes first, because it may wait for its gradient.
            Epoch epoch = epoch(peer);
            if (tick >= 0 && since == epoch) {
                checkFlows(epoch);
            }
            taken.clear();
            tick = now;
            since = epoch;
        }

        /** The last tick took the flow of every edge, but for those that are suspended. */
        private void checkFlows(Epoch epoch) {
            for (int other : trial.mixing().neighbours(peer)) {
                boolean due = !ticking(peer).isSuspended(other) && replay.weight(peer, other, tick, epoch) > 0;
                if (due && !taken.get(other)) {
                    violate("peer " + peer + " took no flow from peer " + other + " in tick " + tick);
                }
            }
        }

        @Override
        public void absorb(double weight, double[] mine, double[] theirs) {
            int other = whose(peer, ticking(peer)::copyOf, theirs);
            if (taken.get(other)) {
                violate("peer " + peer + " took the flow from peer " + other + " twice in tick " + tick);
            }
            taken.set(other);
            half.absorb(weight, mine, theirs);
            if (followed) {
                replay.flow(peer, other, tick, epoch(peer));
            }
        }
    }

    /** The half of an asynchronous peer: after step t it sends version t + 1. */
    private final class FreeHalf extends Half {

        FreeHalf(int peer, PeerHalf half) {
            super(peer, half);
        }

        @Override
        public void absorb(double weight, double[] mine, double[] theirs) {
            AsynchronousPeerNode node = free(peer);
            int other = whose(peer, node::copyOf, theirs);
            long shown = node.versionSentTo(other);
            long seen = node.copyOf(other).version();
            Exchange edge = new Exchange(Math.min(peer, other), Math.max(peer, other), node.exchanges(other));
            List<Long> versions = peer < other ? List.of(shown, seen) : List.of(seen, shown);
            List<Long> atOtherEnd = exchanges.remove(edge);
            if (atOtherEnd == null) {
                exchanges.put(edge, versions);
            } else if (!atOtherEnd.equals(versions)) {
                violate("the two ends take " + edge + " from versions " + atOtherEnd + " and " + versions);
            }
            half.absorb(weight, mine, theirs);
            if (followed && !replay.flow(peer, shown - 1, mine, other, seen - 1, theirs)) {
                violate("peer " + peer + " takes a flow from what peer " + other + " or itself has never shown");
            }
        }
    }
}
