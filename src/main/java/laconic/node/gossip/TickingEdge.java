package laconic.node.gossip;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.compress.Payload;
import laconic.math.Vectors;
import laconic.method.GossipMethod;
import laconic.node.Epoch;
import laconic.node.Message;
import laconic.node.Plan;
import laconic.replica.CatchUp;
import laconic.replica.Increment;
import laconic.replica.Outlet;
import laconic.topology.Mixing;

/** One end of an edge whose increments go with the ticks of a global round, and what went over it. */
final class TickingEdge extends Edge {

    /**
     * An increment, or a whole state in place of all before it.
     *
     * @param from the version that the increment is for
     */
    private record Arrival(long from, Increment increment, Payload payload, CatchUp.Snapshot state, long digest) {}

    private static final long NO_DIGEST = 0;
    private static final long NOTHING = -1;

    private final int peer;
    private final ArrayDeque<Arrival> arrived = new ArrayDeque<>();
    /** Increments that replace all before them, of ticks at which the two meet, until the neighbour has them. */
    private final ArrayDeque<CatchUp.Replay> replacing = new ArrayDeque<>();

    /** Of one period; null where there is none. */
    private double[] weights;

    private Mixing mixing;
    private double scale;
    private boolean used;
    private long begins;
    private long received;
    private long acknowledged;
    private long sent;
    private Message.Exchange opening;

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

    /** The state of an end over which all that was sent has come. */
    void save(StateWriter out) {
        theirs.save(out);
        out.count(begins).number(received).number(sent).flag(used);
    }

    private boolean changes() {
        return mixing.period() > 1;
    }

    /** The version after which this end may have to show increments again. */
    long needed(long version) {
        boolean held = acknowledged != NOTHING;
        return suspended || !held && opening == null
                ? version
                : held ? acknowledged : opening.offer().version();
    }

    /**
     * Takes over what {@link #save} wrote. Increments of ticks at which the two do not meet may have come, or may be lost: they go again
     * when they are needed.
     *
     * @param tick at which all stand
     */
    void load(StateReader in, long tick) throws DecodeException {
        theirs.load(in);
        begins = in.count();
        received = Math.min(in.number(), theirs.version());
        sent = Math.min(in.number(), shownBy(tick));
        acknowledged = sent;
        used = in.flag();
    }

    /** All that was sent has come, in both directions, and the neighbour's vector itself is not held here. */
    void pauseAt(long tick) {
        theirs.renumber(tick);
        received = tick;
        sent = tick;
        acknowledged = tick;
    }

    /** The version that both ends have seen where all stand at a tick: that of the last one at which they met. */
    private long shownBy(long tick) {
        long version = tick;
        while (version > begins && weight(version - 1) == 0) {
            version--;
        }
        return version;
    }

    /** Takes the weights of an epoch. An end that begins anew has nothing of what went over the edge before. */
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
            begins = epoch.tick();
            received = NOTHING;
            begin(false, begins);
        }
    }

    @Override
    void begin(boolean held, long version) {
        opening = null;
        acknowledged = held ? begins : NOTHING;
        sent = acknowledged;
    }

    /** γ-scaled w_ij of a tick, 0 where the two do not meet. */
    double weight(long tick) {
        if (weights == null) {
            return scale * mixing.weight(tick, peer, neighbour);
        }
        return weights.length == 1 ? weights[0] : weights[(int) (tick % weights.length)];
    }

    /** The weight as it counts now: a suspended edge's is back at both ends' own. */
    double weightInForce(long tick) {
        return suspended ? 0 : weight(tick);
    }

    /** Whether the tick must wait for the neighbour. */
    boolean awaited(long tick) {
        return received <= tick && !suspended && weight(tick) > 0;
    }

    /** Whether the flow of a tick is taken: what came before the edge was suspended still counts. */
    boolean flows(long tick) {
        return received > tick && weight(tick) > 0;
    }

    /**
     * The neighbour is lost. What has come is still folded, for a neighbour's copies are its checkpoint.
     *
     * @return whether one of the two may have taken, or take, a last flow that the other does not
     */
    boolean suspend() {
        boolean doubtful = used && !suspended;
        suspended = true;
        return doubtful;
    }

    /** How large that flow is at most: ‖w_ij (x̂_j − x̂_i)‖. */
    double doubt(long tick, double[] mine) {
        return weight(tick) * Math.sqrt(Vectors.squaredDistance(mine, theirs.now()));
    }

    /**
     * The whole state, for a neighbour that has nothing; null where it has something. It is the state at the edge's first tick,
     * also when it is sent again later: both ends take each flow from the same pair of versions.
     */
    Message.Exchange opening(Outlet own, boolean again) {
        if ((again ? acknowledged : sent) != NOTHING) {
            return null;
        }
        if (opening == null) {
            opening = new Message.Exchange(epoch, own.since(NOTHING), received, own.digest());
        }
        sent = opening.offer().version();
        used = true;
        return opening;
    }

    /** What the neighbour was not sent yet, or has not acknowledged, and needs. */
    List<Message.Exchange> send(Outlet own, boolean again, long nanos) {
        long from = again && acknowledged != NOTHING ? acknowledged : sent;
        used = true;
        sent = own.version();
        if (again) {
            timeout.askAgain(nanos);
        } else {
            timeout.ask(nanos);
        }
        if (!changes() || !own.stream().fold().replaces()) {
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
        if (needed.isEmpty()) { // The neighbour learns what has come, and asks for what has not.
            needed.add(new Message.Exchange(epoch, new CatchUp.Replay(from, List.of()), received, own.digest()));
        }
        return needed;
    }

    /**
     * Takes what is new.
     *
     * @return whether nothing is, and the neighbour lacks something: it asks for it
     */
    boolean take(Message.Exchange exchange) throws DecodeException {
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
            take((CatchUp.Replay) offer, exchange.digest());
        }
        return repeat && exchange.acknowledged() < sent;
    }

    private void take(CatchUp.Replay replay, long digest) throws DecodeException {
        if (received == NOTHING && (replay.from() == begins || isSkipped(begins, replay.from()))) {
            theirs.renumber(begins); // The neighbour has found that this end holds its vector.
            received = begins;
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

    /** Whether nobody needs the increments from one version to another: they are of ticks at which the two do not meet. */
    private boolean isSkipped(long from, long to) {
        boolean skipped = theirs.stream().fold().replaces() && from < to && to - from < mixing.period();
        for (long tick = from; skipped && tick < to; tick++) {
            skipped = weight(tick) == 0;
        }
        return skipped;
    }

    /** Brings the copy to the version of a tick; false where it differs from the original. */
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
