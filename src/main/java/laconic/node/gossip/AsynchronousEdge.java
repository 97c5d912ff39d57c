package laconic.node.gossip;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import laconic.compress.Payload;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.Vectors;
import laconic.method.GossipMethod;
import laconic.method.topology.MixingMatrix;
import laconic.node.Message;
import laconic.node.Plan;
import laconic.replica.CatchUp;
import laconic.replica.Increment;
import laconic.replica.Outlet;

/**
 * One peer's end of an edge in asynchronous gossip: runs the numbered exchanges of vectors with one neighbour. Each end sends its current
 * vector as its half of exchange k, once it has completed exchange k − 1 and has a newer vector. With both halves it applies the flow of
 * exchange k exactly once. Both ends compute that flow from the same two versions.
 *
 * <p>An end begins exchange k + 1 only after receiving the neighbour's half of k, so the neighbour lacks at most two halves. After a
 * partition of any length both ends continue where they were. A new process has its own {@link #epoch}. An end that learns of it restarts
 * at exchange 0 with whole vectors, and ignores the earlier process.
 */
final class AsynchronousEdge extends Edge {

    private static final long NOTHING = -1;

    final double weight;
    /** This peer's vector in the last half sent. */
    final double[] mine;

    private long sentVersion;
    private long completed;
    private long lastExchangeTick;
    private Message.AsyncExchange previousHalf;
    private Message.AsyncExchange sentHalf;
    private Message.AsyncExchange receivedHalf;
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

    /** Writes the state. No exchange may be open. */
    void save(StateWriter out) {
        theirs.save(out);
        out.count(epoch).number(sentVersion).count(completed).count(lastExchangeTick);
    }

    void load(StateReader in) throws DecodeException {
        theirs.load(in);
        epoch = in.size();
        sentVersion = in.number();
        completed = in.count();
        lastExchangeTick = in.count();
    }

    /**
     * Resets the edge for a new process at either end. A half that has arrived is still applied to the copy, because neighbours' copies are
     * a peer's checkpoint.
     *
     * @param since the epoch in which that process began
     * @return whether the last flow may have been applied at one end only
     */
    boolean renew(int since, long tick) {
        boolean doubtful = sentHalf != null || receivedHalf == null && completed > 0;
        if (receivedHalf != null) {
            fold();
        }
        epoch = since;
        sentHalf = null;
        receivedHalf = null;
        previousHalf = null;
        takeDeferred();
        forgetRecalled();
        completed = 0;
        lastExchangeTick = tick;
        sentVersion = NOTHING;
        return doubtful;
    }

    /** An approximate bound on the norm of a flow that only one end applied: ‖w_ij (x̂_j − x̂_i)‖. */
    double flowBound() {
        return weight * Math.sqrt(Vectors.squaredDistance(mine, theirs.now()));
    }

    @Override
    void begin(boolean held, long version) {
        sentVersion = held ? version : NOTHING;
        lastExchangeTick = version;
    }

    /** Sets whether the neighbour is lost. Returns true if a lost neighbour has returned. */
    boolean suspend(boolean lost, long tick) {
        boolean back = suspended && !lost;
        lastExchangeTick = back ? tick : lastExchangeTick;
        suspended = lost;
        return back;
    }

    /** The number of completed exchanges plus epoch × 2^32, so that the value never decreases. */
    long completed() {
        return (long) epoch << Integer.SIZE | completed;
    }

    /** Whether no exchange has completed since a process at either end was replaced. */
    boolean isNew() {
        return epoch > 0 && completed == 0;
    }

    /** The version of {@link #mine}. */
    long sentVersion() {
        return sentVersion;
    }

    /** Whether this end has sent its half of the open exchange and awaits the neighbour's. */
    boolean isWaiting() {
        return sentHalf != null;
    }

    /** Whether the neighbour's half of the open exchange has arrived. */
    boolean hasNeighbourHalf() {
        return receivedHalf != null;
    }

    /** Own steps since the last exchange or the neighbour's return; 0 while the neighbour is lost. */
    long lag(long tick) {
        return suspended ? 0 : tick - lastExchangeTick;
    }

    /** Whether the last half sent is at least {@code steps} own steps old. If none was sent, its version counts as −1. */
    boolean isOutdated(long tick, int steps) {
        return tick - sentVersion >= steps;
    }

    /** Creates this end's half of the open exchange from the current vector. */
    Message.AsyncExchange createHalf(Outlet own, long nanos) {
        sentHalf = new Message.AsyncExchange(epoch, completed, own.since(sentVersion), own.digest());
        sentVersion = own.version();
        Vectors.copy(own.now(), mine);
        timeout.onRequest(nanos);
        return sentHalf;
    }

    /** Completes the exchange; false if a half is missing. The caller computes the flow from {@link #mine} and {@link #theirs}. */
    boolean tryComplete(long tick) {
        if (sentHalf == null || receivedHalf == null) {
            return false;
        }
        fold();
        previousHalf = sentHalf;
        sentHalf = null;
        completed++;
        lastExchangeTick = tick;
        return true;
    }

    private void fold() {
        if (receivedHalf.offer() instanceof CatchUp.Replay replay) {
            for (int k = 0; k < payloads.size(); k++) {
                theirs.fold(replay.increments().get(k), payloads.get(k));
            }
        } else {
            theirs.take((CatchUp.Snapshot) receivedHalf.offer());
        }
    }

    /** Clears the exchange that {@link #tryComplete} completed. Returns false if the copy's digest differs from the original's. */
    boolean finishAndVerify() {
        boolean equal = theirs.digest() == receivedHalf.digest();
        receivedHalf = null;
        return equal;
    }

    /** Accepts the neighbour's half. Returns true if it repeats the previous exchange, so that the neighbour lacks this end's half. */
    boolean receive(Message.AsyncExchange meeting) throws DecodeException {
        if (meeting.number() == completed + 1) {
            defer(meeting);
        }
        if (meeting.number() != completed || receivedHalf != null) {
            return meeting.number() == completed - 1 && previousHalf != null;
        }
        List<Payload> decoded = new ArrayList<>();
        if (meeting.offer() instanceof CatchUp.Replay replay) {
            if (replay.from() != theirs.version()) {
                throw new DecodeException("exchange " + completed + " with peer " + neighbour + " goes on from version "
                        + replay.from() + ", not " + theirs.version());
            }
            for (Increment increment : replay.increments()) {
                decoded.add(theirs.decode(increment));
            }
        } else {
            theirs.check(((CatchUp.Snapshot) meeting.offer()).state());
        }
        payloads = decoded;
        receivedHalf = meeting;
        previousHalf = null;
        return false;
    }

    /** The halves that the neighbour may lack, oldest first. */
    List<Message.AsyncExchange> halvesToResend(long nanos) {
        timeout.onRetry(nanos);
        return Stream.of(previousHalf, sentHalf).filter(Objects::nonNull).toList();
    }
}
