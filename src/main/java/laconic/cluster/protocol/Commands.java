package laconic.cluster.protocol;

/** What each actor of a cluster may be told. The messages that travel between machines are in {@link Control}; the others stand with the actor. */
public final class Commands {

    /** To the actor that tells a client who is there. */
    public interface Contact {}

    /** To a server's actor that looks for the members that it knew. */
    public interface Known {}

    /** To a client that measures links. */
    public interface Link {}

    /** To a member that hosts nodes. */
    public interface Member {}

    /** To the host of one node. */
    public interface Node {}

    /** To a client that has an experiment completed. */
    public interface Resolve {}

    /** To a run, at its server. */
    public interface Run {}

    /** To a client that asks for runs. */
    public interface Runs {}

    /** To a server. */
    public interface Server {}

    /** To what speaks for a run with the members that host its nodes. */
    public interface Deployment {}

    /** To a client that follows a run. */
    public interface Submit {}

    private Commands() {}
}
