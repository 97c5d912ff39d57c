package laconic.actor.protocol;

/** Marker interfaces for the messages that each kind of cluster actor accepts. {@link Control} has those that cross machines. */
public final class Commands {

    /** To the actor that lists the cluster's members for a client. */
    public interface Contact {}

    /** To the server's actor that searches for previously known members. */
    public interface Known {}

    /** To a member that hosts nodes. */
    public interface Member {}

    /** To the host of one node. */
    public interface Node {}

    /** To a run, at its server. */
    public interface Run {}

    /** To a server. */
    public interface Server {}

    /** To a run's deployment actor, which talks to the members that host the run's nodes. */
    public interface Deployment {}

    /** To a client that follows a run. */
    public interface Submit {}

    private Commands() {}
}
