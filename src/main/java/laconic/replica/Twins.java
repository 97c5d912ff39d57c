package laconic.replica;

import java.util.Arrays;
import laconic.math.Span;
import laconic.math.StateVector;

/**
 * Lets a server's replica of a range share its array with the replica of the worker on the same node.
 *
 * <p>The server changes the range first, while the worker's script may still read the old values. So the server works on a copy. When the
 * worker gets that same increment, it takes the server's array, and adds nothing itself. Only ranges with an answer under way then
 * take memory twice. After any other change the two are apart, until their versions and digests are equal again.
 */
public final class Twins {

    /** The only change of the server's state since the two have shared it. */
    private record Step(long version, Increment increment) {}

    private final Replica server;
    private final Replica worker;
    private final SpareArrays spares;

    /** Null for none, and for several. */
    private Step step;

    private Twins(Replica server, Replica worker, SpareArrays spares) {
        this.server = server;
        this.worker = worker;
        this.spares = spares;
    }

    /** Does nothing unless the replicas are of a range in float32. The worker's earlier twin is on its own from now on. */
    public static void join(Replica server, Replica worker, SpareArrays spares) {
        if (worker.stream().isRange() && worker.state().isPacked()) {
            part(worker);
            server.twins = worker.twins = new Twins(server, worker, spares);
        }
    }

    /** Ends the pair of a replica, if it has one. */
    public static void part(Replica either) {
        Twins twins = either.twins;
        if (twins != null) {
            twins.spares.forget(twins);
            twins.server.twins = twins.worker.twins = null;
        }
    }

    private boolean areOne() {
        return server.state().shares(worker.state());
    }

    /** Returns true if the replica has taken its twin's state, which has this increment already. */
    boolean beforeAdding(Replica replica, Increment increment, Span span) {
        StateVector state = replica.state();
        if (replica == server && areOne()) {
            state.separate(spares.copy(this, state.floatsToRead(), state.length()));
            step = new Step(server.version(), increment);
            return false;
        }
        if (replica == worker && isNext(increment)) {
            float[] former = state.share(server.state());
            if (former != null) {
                spares.put(this, former, span);
            }
            step = null;
            return true;
        }
        beforeOtherChange();
        return false;
    }

    private boolean isNext(Increment increment) {
        return step != null
                && step.version == worker.version()
                && Arrays.equals(step.increment.bytes(), increment.bytes());
    }

    void beforeOtherChange() {
        step = null;
        spares.spoil(this);
    }

    Replica server() {
        return server;
    }

    /** Call it when the worker has got an increment, perhaps an empty one. */
    void rejoinIfEqual(Replica replica) {
        if (replica == worker && !areOne() && worker.isKnownToEqual(server)) {
            server.state().share(worker.state());
            beforeOtherChange();
        }
    }
}
