package laconic.actor.rules;

import java.util.BitSet;
import java.util.Map;
import laconic.network.routing.MemberNames;
import laconic.node.Report.Finished.Cause;

/** The actions that a {@link Placement} triggers. */
public interface PlacementEffects<M, N> {

    /** Sends or resends a request. */
    void ask(M member, Placement.Request request);

    /** Lets the member drop its nodes of this run. */
    void release(M member);

    /** Makes a member leave the cluster. It is repeated until the member is gone. */
    default void refuse(M member, String reason) {}

    /** Whether a member that is gone has left in order. */
    default boolean hasLeft(M member) {
        return false;
    }

    /** Whether the owner has removed the machine of a member, given as host:port. */
    default boolean isRemoved(String member) {
        return false;
    }

    /** A member, given as host:port, as the user reads it. */
    default String nameOf(String member) {
        return MemberNames.readable(member);
    }

    default Seating seating() {
        return Seating.ANY;
    }

    /** Gives the hub these nodes' addresses. */
    void connect(Map<Integer, N> nodes);

    /** Starts the hub, once all nodes are hosted and have the address table. */
    void begin();

    /** Notifies the hub that only these slots are reachable. */
    void reachable(BitSet slots);

    /** Shows a progress message to the user. */
    void notice(String text);

    /** Ends a run that cannot start or continue. */
    void end(int exitCode, String reason, Cause cause);
}
