package laconic.node.gossip;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.compress.Payload;
import laconic.math.Vectors;
import laconic.method.GossipMethod;
import laconic.node.Message;
import laconic.node.Plan;
import laconic.replica.CatchUp;
import laconic.replica.Increment;
import laconic.replica.Outlet;
import laconic.topology.MixingMatrix;

/**
 * One end of an edge of a gossip graph without a global round. The edge counts exchanges of its own: each end gives its half
 * of exchange k, its vector as it is then, when it has taken exchange k − 1 and has something newer to show. An end that has
 * given and got its half takes the flow of exchange k from these two versions, once; they are the same two at both ends.
 *
 * <p>An end begins exchange k + 1 only when it has the neighbour's half of k, so the neighbour lacks two of its halves at most. However
 * long the two are cut off from each other, they go on where they were. A new process has an {@link #epoch} of its own; whoever
 * hears of it begins anew with exchange 0 and whole vectors, and nothing of the earlier process is taken any more.
 */
final class AsynchronousEdge extends Edge {

    private static final long NOTHING = -1;

    private final double weight;
    private final double[] mine;
    private long shown;
    private long taken;
    private long metAt;
    private Message.Meeting before;
    private Message.Meeting given;
    private Message.Meeting got;
    private List<Payload> payloads = List.of();

    private AsynchronousEdge(GossipMethod method, Plan plan, int neighbour, double weight) {
        super(method, plan, neighbour);
        this.weight = weight;
        mine = theirs.now().clone();
    }

    /** A peer's ends of all its edges, in the order of neighbours. */
    static AsynchronousEdge[] all(GossipMethod method, Plan plan, MixingMatrix mixing, int peer) {
        return Arrays.stream(mixing.neighbours(peer))
                .mapToObj(other -> new AsynchronousEdge(method, plan, other, mixing.weight(peer, other)))
                .toArray(AsynchronousEdge[]::new);
    }

    /** The state of an end with no exchange open. */
    void save(StateWriter out) {
        theirs.save(out);
        out.count(epoch).number(shown).count(taken).count(metAt);
    }

    void load(StateReader in) throws DecodeException {
        theirs.load(in);
        epoch = in.size();
        shown = in.number();
        taken = in.count();
        metAt = in.count();
    }

    /**
     * A new process stands at one of the ends. What has come of the earlier one's vector is folded, for a neighbour's copies are its
     * checkpoint.
     *
     * @param since the epoch in which that process began
     * @return whether the earlier process may have taken a last flow that this end has not, or the other way round
     */
    boolean renew(int since, long tick) {
        boolean doubtful = given != null || got == null && taken > 0;
        if (got != null) {
            fold();
        }
        epoch = since;
        given = null;
        got = null;
        before = null;
        kept();
        forgetRecalled();
        taken = 0;
        metAt = tick;
        shown = NOTHING;
        return doubtful;
    }

    /** How large that flow is at most, about: ‖w_ij (x̂_j − x̂_i)‖. */
    double doubt() {
        return weight * Math.sqrt(Vectors.squaredDistance(mine, theirs.now()));
    }

    @Override
    void begin(boolean held, long version) {
        shown = held ? version : NOTHING;
        metAt = version;
    }

    /** Says whether the neighbour is lost; true if it was and is back. */
    boolean suspend(boolean lost, long tick) {
        boolean back = suspended && !lost;
        metAt = back ? tick : metAt;
        suspended = lost;
        return back;
    }

    /** Exchanges that this end has taken, which only grows: they are counted from the epoch times 2^32 on. */
    long taken() {
        return (long) epoch << Integer.SIZE | taken;
    }

    /** Whether no exchange has been taken since one of the two processes began in the place of another. */
    boolean isNew() {
        return epoch > 0 && taken == 0;
    }

    /** The own vector in the newest half that was given. */
    double[] mine() {
        return mine;
    }

    /** Its version. */
    long shown() {
        return shown;
    }

    double weight() {
        return weight;
    }

    /** Whether the neighbour's half of the open exchange is awaited: this end's own is given. */
    boolean waits() {
        return given != null;
    }

    /** Whether the neighbour's half of the open exchange is here. */
    boolean asked() {
        return got != null;
    }

    /** Own steps since the last exchange, or since the neighbour is there again; 0 while it is lost. */
    long lag(long tick) {
        return suspended ? 0 : tick - metAt;
    }

    /** Whether the newest half that was given is from before the last {@code steps} of its own steps, or there is none. */
    boolean isOutdated(long tick, int steps) {
        return tick - shown >= steps;
    }

    /** This end's half of the open exchange: the vector as it is now. */
    Message.Meeting give(Outlet own, long nanos) {
        given = new Message.Meeting(epoch, taken, own.since(shown), own.digest());
        shown = own.version();
        Vectors.copy(own.now(), mine);
        timeout.ask(nanos);
        return given;
    }

    /** Takes the exchange if both halves are here; false if not. The flow is from {@link #mine} and {@link #theirs}. */
    boolean meets(long tick) {
        if (given == null || got == null) {
            return false;
        }
        fold();
        before = given;
        given = null;
        taken++;
        metAt = tick;
        return true;
    }

    private void fold() {
        if (got.offer() instanceof CatchUp.Replay replay) {
            for (int k = 0; k < payloads.size(); k++) {
                theirs.fold(replay.increments().get(k), payloads.get(k));
            }
        } else {
            theirs.take((CatchUp.Snapshot) got.offer());
        }
    }

    /** Ends the exchange that {@link #meets} has taken; false where the copy differs from the original. */
    boolean agrees() {
        boolean equal = theirs.digest() == got.digest();
        got = null;
        return equal;
    }

    /**
     * Takes the neighbour's half, if it is of the open exchange.
     *
     * @return whether the neighbour gives its half of the exchange before again: it lacks this end's
     */
    boolean take(Message.Meeting meeting) throws DecodeException {
        if (meeting.number() == taken + 1) {
            keep(meeting);
        }
        if (meeting.number() != taken || got != null) {
            return meeting.number() == taken - 1 && before != null;
        }
        List<Payload> decoded = new ArrayList<>();
        if (meeting.offer() instanceof CatchUp.Replay replay) {
            if (replay.from() != theirs.version()) {
                throw new DecodeException("exchange " + taken + " with peer " + neighbour + " goes on from version "
                        + replay.from() + ", not " + theirs.version());
            }
            for (Increment increment : replay.increments()) {
                decoded.add(theirs.decode(increment));
            }
        } else {
            theirs.check(((CatchUp.Snapshot) meeting.offer()).state());
        }
        payloads = decoded;
        got = meeting;
        before = null;
        return false;
    }

    /** The halves that the neighbour may lack, oldest first. */
    List<Message.Meeting> again(long nanos) {
        timeout.askAgain(nanos);
        List<Message.Meeting> halves = new ArrayList<>();
        for (Message.Meeting half : new Message.Meeting[] {before, given}) {
            if (half != null) {
                halves.add(half);
            }
        }
        return halves;
    }
}
