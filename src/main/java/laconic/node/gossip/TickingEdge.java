package laconic.node.gossip;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import laconic.compress.Payload;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.StateVector;
import laconic.method.GossipMethod;
import laconic.method.topology.Mixing;
import laconic.node.Epoch;
import laconic.node.Message;
import laconic.node.Plan;
import laconic.replica.CatchUp;
import laconic.replica.Increment;
import laconic.replica.Outlet;

/** One peer's end of an edge in synchronous gossip: sends, acknowledges and buffers the increments exchanged with one neighbour. */
final class TickingEdge extends Edge {

    /** A received increment for version {@code from}, or a whole state that replaces all earlier increments. */
    private record Arrival(long from, Increment increment, Payload payload, CatchUp.Snapshot state, long digest) {}

    private static final long NO_DIGEST = 0;
    private static final long NOTHING = -1;

    private final int peer;
    private final ArrayDeque<Arrival> arrived = new ArrayDeque<>();
    /** Unacknowledged increments that replace the whole state, of the ticks at which this edge is active. */
    private final ArrayDeque<CatchUp.Replay> replacing = new ArrayDeque<>();

    /** The edge's weight at each tick of a period; null if the graph has no period. */
    private double[] weights;

    private Mixing mixing;
    private double scale;
    private boolean used;
    private long firstTick;
    private long received;
    private long acknowledged;
    private long sent;
    private Message.Exchange opening;

    /** Whether both ends have fresh copies of each other's vectors before an epoch in which one of them returns. */
    boolean isCopiedAhead;

    private TickingEdge(GossipMethod method, Plan plan, int peer, int neighbour) {
        super(method, plan, neighbour);
        this.peer = peer;
    }

    /** A peer's ends of all its edges, in the order of neighbours. */
    static TickingEdge[] all(GossipMethod method, Plan plan, Mixing mixing, int peer) {
        TickingEdge[] edges = Arrays.stream(mixing.neighbours(peer))
                .mapToObj(neighbour -> new TickingEdge(method, plan, peer, neighbour))
                .toArray(TickingEdge[]::new);
        for (TickingEdge edge : edges) {
            edge.enter(Epoch.first(plan.n()), mixing);
        }
        return edges;
    }

    /** Writes the state. No message may be in flight on this edge. */
    void save(StateWriter out) {
        theirs.save(out);
        out.count(firstTick).number(received).number(sent).flag(used);
    }

    private boolean isTimeVarying() {
        return mixing.period() > 1;
    }

    /** The version after which this end may have to resend increments. */
    long needed(long version) {
        boolean held = acknowledged != NOTHING;
        return suspended || !held && opening == null
                ? version
                : held ? acknowledged : opening.offer().version();
    }

    /**
     * Reads what {@link #save} wrote while all peers were paused at {@code tick}. Increments of ticks at which the edge is inactive may be
     * lost, so they are resent when needed.
     */
    void load(StateReader in, long tick) throws DecodeException {
        theirs.load(in);
        firstTick = in.count();
        received = Math.min(in.number(), theirs.version());
        sent = Math.min(in.number(), deliveredVersion(tick));
        acknowledged = sent;
        used = in.flag();
    }

    /** Marks all increments up to a tick as delivered in both directions. Only for an end that holds no copy of the neighbour's vector. */
    void pauseAt(long tick) {
        theirs.renumber(tick);
        received = tick;
        sent = tick;
        acknowledged = tick;
    }

    /** The version that both ends have received when all peers pause at a tick: that of the edge's last active tick. */
    private long deliveredVersion(long tick) {
        long version = tick;
        while (version > firstTick && weight(version - 1) == 0) {
            version--;
        }
        return version;
    }

    /** Adopts an epoch's weights. If either peer returns in this epoch, the edge forgets its earlier traffic. */
    void enter(Epoch epoch, Mixing mixing) {
        this.epoch = epoch.number();
        this.mixing = mixing;
        scale = epoch.scale();
        weights = mixing.period() == Mixing.ENDLESS ? null : new double[mixing.period()];
        for (int phase = 0; weights != null && phase < weights.length; phase++) {
            weights[phase] = epoch.scale() * mixing.at(phase).weight(peer, neighbour);
        }
        suspended = !epoch.has(neighbour);
        used = false;
        forgetRecalled();
        if (epoch.returning().get(neighbour) || epoch.returning().get(peer)) {
            arrived.clear();
            replacing.clear();
            firstTick = epoch.tick();
            received = isCopiedAhead ? firstTick : NOTHING;
            if (isCopiedAhead) {
                theirs.renumber(firstTick);
            }
            begin(isCopiedAhead, firstTick);
        }
    }

    @Override
    void begin(boolean held, long version) {
        opening = null;
        acknowledged = held ? firstTick : NOTHING;
        sent = acknowledged;
    }

    /** γ-scaled w_ij of a tick; 0 if the edge is inactive then. */
    double weight(long tick) {
        if (weights == null) {
            return scale * mixing.weight(tick, peer, neighbour);
        }
        return weights.length == 1 ? weights[0] : weights[(int) (tick % weights.length)];
    }

    /** The effective weight: 0 for a suspended edge, whose weight returns to both ends' self-weights. */
    double weightInForce(long tick) {
        return suspended ? 0 : weight(tick);
    }

    /** Whether the tick must wait for the neighbour. */
    boolean isAwaited(long tick) {
        return received <= tick && !suspended && weight(tick) > 0;
    }

    /** Whether the flow of a tick is applied. Increments that arrived before a suspension still count. */
    boolean hasFlow(long tick) {
        return received > tick && weight(tick) > 0;
    }

    /**
     * Marks the neighbour as lost, and returns whether the last flow may be applied at one end only. Received increments are still applied
     * to the copy, because neighbours' copies are a peer's checkpoint.
     */
    boolean suspend() {
        boolean doubtful = used && !suspended;
        suspended = true;
        return doubtful;
    }

    /** A bound on the norm of a flow that only one end applied: ‖w_ij (x̂_j − x̂_i)‖. */
    double flowBound(long tick, StateVector mine) {
        return weight(tick) * Math.sqrt(mine.squaredDistance(theirs.state()));
    }

    /**
     * The whole state, for a neighbour without a copy; otherwise null. A retry also sends the state of the edge's first tick, so that both
     * ends compute each flow from the same pair of versions.
     */
    Message.Exchange opening(Outlet own, boolean isRetry) {
        if ((isRetry ? acknowledged : sent) != NOTHING) {
            return null;
        }
        if (opening == null) {
            opening = new Message.Exchange(epoch, own.since(NOTHING), received, own.digest());
        }
        sent = opening.offer().version();
        used = true;
        return opening;
    }

    /** The messages that the neighbour needs: unsent increments or, in a retry, all unacknowledged ones. */
    List<Message.Exchange> send(Outlet own, boolean isRetry, long nanos) {
        long from = isRetry && acknowledged != NOTHING ? acknowledged : sent;
        used = true;
        sent = own.version();
        if (isRetry) {
            timeout.onRetry(nanos);
        } else {
            timeout.onRequest(nanos);
        }
        if (!isTimeVarying() || !own.stream().fold().replaces()) {
            return List.of(new Message.Exchange(epoch, own.replay(from), received, own.digest()));
        }
        long newest = own.version() - 1;
        if (newest >= from
                && weight(newest) > 0
                && (replacing.isEmpty() || replacing.getLast().from() < newest)) {
            replacing.add(own.replay(newest));
        }
        replacing.removeIf(each -> each.version() <= acknowledged);
        List<Message.Exchange> needed = new ArrayList<>();
        for (CatchUp.Replay one : replacing) {
            if (one.from() >= from) {
                long digest = one.version() == own.version() ? own.digest() : NO_DIGEST;
                needed.add(new Message.Exchange(epoch, one, received, digest));
            }
        }
        if (needed.isEmpty()) { // A bare acknowledgement, which also requests what is missing.
            needed.add(new Message.Exchange(epoch, new CatchUp.Replay(from, List.of()), received, own.digest()));
        }
        return needed;
    }

    /** Buffers new increments. Returns true for a duplicate whose sender lacks increments, which amounts to a request to resend. */
    boolean receive(Message.Exchange exchange) throws DecodeException {
        acknowledged = Math.max(acknowledged, exchange.acknowledged());
        if (acknowledged != NOTHING) {
            opening = null;
        }
        CatchUp offer = exchange.offer();
        boolean repeat = offer.version() <= received;
        if (offer instanceof CatchUp.Snapshot state) {
            if (!repeat) {
                theirs.check(state.state());
                arrived.add(new Arrival(state.version(), null, null, state, exchange.digest()));
                received = state.version();
            }
        } else {
            receive((CatchUp.Replay) offer, exchange.digest());
        }
        return repeat && exchange.acknowledged() < sent;
    }

    private void receive(CatchUp.Replay replay, long digest) throws DecodeException {
        if (received == NOTHING && (replay.from() == firstTick || isSkipped(firstTick, replay.from()))) {
            theirs.renumber(firstTick); // The neighbour has found that this end has a copy of its vector.
            received = firstTick;
        }
        if (received != NOTHING && isSkipped(received, replay.from())) {
            received = replay.from();
        }
        for (long k = received - replay.from();
                k >= 0 && k < replay.increments().size();
                k++) {
            Increment increment = replay.increments().get((int) k);
            boolean last = k == replay.increments().size() - 1;
            arrived.add(new Arrival(received, increment, theirs.decode(increment), null, last ? digest : NO_DIGEST));
            received++;
        }
    }

    /** Whether the increments between two versions can be skipped: each replaces the state, and the edge is inactive at their ticks. */
    private boolean isSkipped(long from, long to) {
        boolean skipped = theirs.stream().fold().replaces() && from < to && to - from < mixing.period();
        for (long tick = from; skipped && tick < to; tick++) {
            skipped = weight(tick) == 0;
        }
        return skipped;
    }

    /** Advances the copy through a tick. Returns false if its digest differs from the original's. */
    boolean fold(long tick) {
        boolean equal = true;
        while (theirs.version() <= tick) {
            Arrival next = arrived.remove();
            if (next.state != null) {
                theirs.take(next.state);
            } else {
                if (theirs.stream().fold().replaces()) {
                    theirs.renumber(next.from);
                }
                theirs.fold(next.increment, next.payload);
            }
            equal &= next.digest == NO_DIGEST || next.digest == theirs.digest();
        }
        return equal;
    }
}
