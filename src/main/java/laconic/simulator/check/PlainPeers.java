package laconic.simulator.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import laconic.math.Vectors;
import laconic.method.GossipMethod;
import laconic.method.topology.Mixing;
import laconic.node.Epoch;
import laconic.node.Gradients;
import laconic.node.Plan;
import laconic.replica.CatchUp;
import laconic.replica.Outlet;

/**
 * The reference implementation of a gossip run: replays the recorded steps and flows sequentially, without messages, replicas or
 * acknowledgements. A flow uses what both ends showed in that tick, or, where there is no global round, at the versions that its exchange
 * names. A run under faults must have the same models, bit for bit.
 */
public final class PlainPeers {

    private static final long NEVER = -1;

    private final GossipMethod method;
    private final Plan plan;
    private final Mixing mixing;
    private final IntFunction<Gradients> data;
    private final List<Peer> peers = new ArrayList<>();
    private final Map<Integer, Mixing> mixings = new HashMap<>();

    /**
     * @param mixing the mixing weights of the whole graph
     * @param data a peer's gradients
     */
    public PlainPeers(GossipMethod method, Plan plan, Mixing mixing, IntFunction<Gradients> data) {
        this.method = method;
        this.plan = plan;
        this.mixing = mixing;
        this.data = data;
        for (int i = 0; i < plan.n(); i++) {
            peers.add(new Peer(i));
        }
    }

    /** A peer's model x_i at this moment, shape (d); not to be written to. */
    public double[] model(int peer) {
        return peers.get(peer).half.model();
    }

    /** Starts a new process of a peer in the method's initial state. */
    public void boot(int peer) {
        peers.get(peer).boot();
    }

    /**
     * Restores a peer's new process from the vector that its neighbours hold.
     *
     * @return false if the peer has never sent that vector
     */
    public boolean restore(int peer, double[] shown) {
        Peer restored = peers.get(peer);
        boolean known = restored.digests.keySet().stream().anyMatch(step -> restored.hasShown(step, shown));
        restored.own.take(new CatchUp.Snapshot(0, shown, null));
        restored.half.restore(restored.own.now());
        return known;
    }

    /** Tells a peer that the set of participants has changed. */
    public void renew(int peer) {
        peers.get(peer).half.renew();
    }

    public void step(int peer, long tick) {
        peers.get(peer).step(tick);
    }

    /** A peer takes the flow of its edge to another, with the weight that it has in an epoch. */
    public void flow(int peer, int other, long tick, Epoch epoch) {
        double[] mine = peers.get(peer).shown.get(tick);
        double[] theirs = peers.get(other).shown.get(tick);
        peers.get(peer).half.absorb(weight(peer, other, tick, epoch), mine, theirs);
    }

    /**
     * A peer takes the flow of an exchange.
     *
     * @param mine its own vector after that step
     * @param theirs the other's vector after {@code otherStep}
     * @return false where one of the two was never shown
     */
    public boolean flow(int peer, long step, double[] mine, int other, long otherStep, double[] theirs) {
        peers.get(peer).half.absorb(mixing.at(0).weight(peer, other), mine, theirs);
        return peers.get(peer).hasShown(step, mine) && peers.get(other).hasShown(otherStep, theirs);
    }

    /** The mixing weight of another peer, at a tick of an epoch. */
    public double weight(int peer, int other, long tick, Epoch epoch) {
        Mixing among = mixings.computeIfAbsent(epoch.number(), number -> epoch.mixing(mixing));
        return epoch.scale() * among.weight(tick, peer, other);
    }

    private final class Peer {

        private final int number;
        private Gradients gradients;
        private final TreeMap<Long, double[]> shown = new TreeMap<>();
        /** For each step, the digests of all vectors that this peer's processes have sent after that step. */
        private final Map<Long, Set<Long>> digests = new HashMap<>();

        private Outlet own;
        private GossipMethod.PeerHalf half;
        private long last = NEVER;

        Peer(int number) {
            this.number = number;
            boot();
            show(NEVER);
        }

        private void show(long step) {
            shown.put(step, own.now().clone());
            digests.computeIfAbsent(step, any -> new HashSet<>()).add(own.digest());
        }

        boolean hasShown(long step, double[] vector) {
            return digests.getOrDefault(step, Set.of()).contains(Vectors.digest(vector));
        }

        void boot() {
            gradients = data.apply(number);
            own = new Outlet(method.stream(), number, plan.n(), plan.randomness(), plan.wire(), 1);
            half = method.peer(number, () -> own);
        }

        /** Takes a tick's step; versions are ticks. Drops the vectors that all peers have stepped past. */
        void step(long tick) {
            if (own.version() != tick) {
                own.renumber(tick);
            }
            gradients.begin(tick);
            half.step(tick, gradients.blocking());
            half.finish(tick, gradients.blocking());
            gradients.settle(true);
            show(tick);
            last = tick;
            long oldest = peers.stream().mapToLong(each -> each.last).min().orElse(NEVER);
            shown.headMap(oldest).clear();
        }
    }
}
