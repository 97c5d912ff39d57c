package laconic.actor.protocol;

import akka.actor.typed.ActorRef;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.Map;
import laconic.actor.rules.Hosting;
import laconic.actor.rules.Placement;
import laconic.network.ClusterException;
import laconic.network.Release;
import laconic.node.DismissalCause;
import laconic.node.Report.Finished.Cause;

/**
 * The control messages that clients, servers and members of a cluster exchange to submit, place and end runs. They are sent as CBOR. The
 * list of types is closed: no other class is instantiated from received bytes. Components named {@code stage} are the run's deployment
 * actor.
 *
 * <p>A client sends {@link Find} to any member and receives {@link Found}. It sends {@link Submit} or {@link Resume} to a server and
 * receives {@link Started} or {@link Rejected}. The server sends each member {@link Host} (reply: {@link Hosted} or {@link Declined}), then
 * {@link Begin} (reply: {@link Begun}). Frames follow, and finally {@link End}. A server that resumes a run first sends {@link Recall}
 * (reply: {@link Held}), then {@link Host} for the missing slots. {@link Placement} and {@link Hosting} define the meanings and the
 * retries.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Control.Find.class, name = "find"),
    @JsonSubTypes.Type(value = Control.Found.class, name = "found"),
    @JsonSubTypes.Type(value = Control.Submit.class, name = "submit"),
    @JsonSubTypes.Type(value = Control.Resume.class, name = "resume"),
    @JsonSubTypes.Type(value = Control.ListRuns.class, name = "look"),
    @JsonSubTypes.Type(value = Control.Cancel.class, name = "cancel"),
    @JsonSubTypes.Type(value = Control.Runs.class, name = "runs"),
    @JsonSubTypes.Type(value = Control.Started.class, name = "started"),
    @JsonSubTypes.Type(value = Control.Rejected.class, name = "rejected"),
    @JsonSubTypes.Type(value = Control.Notice.class, name = "notice"),
    @JsonSubTypes.Type(value = Control.Host.class, name = "host"),
    @JsonSubTypes.Type(value = Control.Hosted.class, name = "hosted"),
    @JsonSubTypes.Type(value = Control.Declined.class, name = "declined"),
    @JsonSubTypes.Type(value = Control.Begin.class, name = "begin"),
    @JsonSubTypes.Type(value = Control.Recall.class, name = "recall"),
    @JsonSubTypes.Type(value = Control.Held.class, name = "held"),
    @JsonSubTypes.Type(value = Control.Begun.class, name = "begun"),
    @JsonSubTypes.Type(value = Control.Broken.class, name = "broken"),
    @JsonSubTypes.Type(value = Control.RunStatus.class, name = "news"),
    @JsonSubTypes.Type(value = Control.Released.class, name = "released"),
    @JsonSubTypes.Type(value = Control.End.class, name = "end"),
    @JsonSubTypes.Type(value = Control.Dismiss.class, name = "dismiss"),
    @JsonSubTypes.Type(value = Control.Resolve.class, name = "resolve"),
    @JsonSubTypes.Type(value = Control.Resolved.class, name = "resolved"),
    @JsonSubTypes.Type(value = Control.Echo.class, name = "echo"),
    @JsonSubTypes.Type(value = Control.Echoed.class, name = "echoed")
})
public sealed interface Control {

    /** The longest experiment text, in characters. With this limit every control message fits into an Akka frame. */
    int EXPERIMENT_MAX = 200_000;

    /** Rejects an experiment whose text, with all defaults, exceeds {@link #EXPERIMENT_MAX}. */
    static void checkLength(String experiment) throws ClusterException {
        if (experiment.length() > EXPERIMENT_MAX) {
            throw ClusterException.badInput(
                    "the experiment has " + experiment.length() + " characters; a cluster takes " + EXPERIMENT_MAX);
        }
    }

    /** Client to any member: list the cluster's servers and hosting members. */
    record Find(ActorRef<Found> client) implements Control, Commands.Contact {}

    /**
     * Member to client: the reachable servers, and the {@code hosts}: members that host workers or peers.
     *
     * @param release the member's {@link Release#NUMBER}. Clients of other releases read it, so {@link Find} and this message cannot change
     */
    record Found(List<ActorRef<Commands.Server>> servers, List<ActorRef<Commands.Member>> hosts, int release)
            implements Control, Commands.Submit, Commands.Known {}

    /**
     * Client to server: run this experiment.
     *
     * @param experiment the resolved text
     * @param members how many members are to host nodes; 0 for all that are free, at least one
     * @param tied whether the run ends with the client
     * @param release the client's {@link Release#NUMBER}
     * @param first the member that is to host worker 0, which evaluates a script's model; empty for any
     */
    record Submit(
            String experiment, int members, boolean tied, int release, ActorRef<Commands.Submit> client, String first)
            implements Control, Commands.Server {}

    /**
     * Client to server: send this run's reports, and resume the run if it was interrupted.
     *
     * @param session the run's number
     * @param round the newest round for which the client has a row; -1 for none, or {@link #LONGER}
     */
    record Resume(long session, long round, int release, ActorRef<Commands.Submit> client)
            implements Control, Commands.Server {

        /** As -1, and a run that has ended goes on. */
        public static final long LONGER = -2;
    }

    /** Client to server: list the runs. */
    record ListRuns(ActorRef<Runs> client) implements Control, Commands.Server {}

    /** Client to server: end this run, and list the runs. */
    record Cancel(long session, ActorRef<Runs> client) implements Control, Commands.Server {}

    /** Server to client: the runs, in the order of submission. */
    record Runs(ActorRef<Commands.Server> server, List<Run> runs) implements Control {}

    /**
     * Server to client: the run is accepted. Its reports follow as pieces of frames of this session.
     *
     * @param kept whether the run is persistent: it continues without the client, and outlives the server
     * @param round the reports begin after this round; -1 for all reports
     * @param experiment the resolved text
     * @param run receives the client's flow-control credits; the client watches it
     */
    record Started(long session, boolean kept, long round, String experiment, ActorRef<Commands.Run> run)
            implements Control, Commands.Submit {}

    /** Server to client: the last message about this run. {@code over} is true if no run is left to resume. */
    record Rejected(int exitCode, String reason, boolean over, Cause cause) implements Control, Commands.Submit {

        public Rejected(int exitCode, String reason, boolean over) {
            this(exitCode, reason, over, Cause.OTHER);
        }

        public ClusterException exception() {
            return new ClusterException(exitCode, reason, over, cause);
        }
    }

    /** Server to client: a progress message for the user. */
    record Notice(String text) implements Control, Commands.Submit {}

    /**
     * Server to member: host these slots.
     *
     * @param keys of the slots, in their order ({@link NodeKeys})
     * @param process the number of the slots' new processes
     * @param returning whether the run has begun without these processes
     * @param kept whether the run is persistent, so that the slots wait for a lost server's successor
     * @param contract what the member's own contract must equal
     */
    record Host(
            long session,
            String experiment,
            List<Integer> slots,
            List<Long> keys,
            long process,
            boolean returning,
            boolean kept,
            Map<String, String> contract,
            ActorRef<Commands.Deployment> stage)
            implements Control, Commands.Member {}

    /**
     * Member to server: the slots are hosted.
     *
     * @param process the requested process, as in {@link Declined}
     */
    record Hosted(ActorRef<Commands.Member> member, long process, Map<Integer, ActorRef<Commands.Node>> nodes)
            implements Control, Commands.Deployment {}

    /** Member to server: the slots cannot be hosted here. */
    record Declined(ActorRef<Commands.Member> member, long process, String reason, Cause cause)
            implements Control, Commands.Deployment {}

    /**
     * Server to member: the addresses that the member's nodes send to. Starts these nodes if they have not started.
     *
     * @param process of the member's slots, as in {@link Host}
     * @param table the increasing version of this address table
     * @param keys the keys of {@link Host} again, which show that the server has sent this message
     * @param pairs for each node, the key that this member shares with the node's member
     */
    record Begin(
            long session,
            long process,
            long table,
            List<Long> keys,
            List<Long> pairs,
            Map<Integer, ActorRef<Commands.Node>> nodes,
            ActorRef<Commands.Deployment> stage)
            implements Control, Commands.Member {}

    /** Server to member: report any nodes of this run, and hold them for this server. */
    record Recall(long session, ActorRef<Commands.Deployment> stage) implements Control, Commands.Member {}

    /**
     * Member to server: the nodes that the member holds, possibly none.
     *
     * @param process the nodes' process; arbitrary if there are no nodes
     * @param hasFolder whether a member without nodes has a checkpoint of the run on its disk
     */
    record Held(
            ActorRef<Commands.Member> member,
            long process,
            Map<Integer, ActorRef<Commands.Node>> nodes,
            boolean hasFolder)
            implements Control, Commands.Deployment {}

    /** Member to server: the nodes have this address table and have started. */
    record Begun(ActorRef<Commands.Member> member, long table) implements Control, Commands.Deployment {}

    /** Member to server: a node failed, which fails the run. */
    record Broken(int node, String reason) implements Control, Commands.Deployment {}

    /**
     * Server to member: the run's status, for the member's web page. A member that does not host this process replies {@link Released}.
     *
     * @param run JSON of {@link laconic.report.metrics.LiveRun#view}, at most {@link #EXPERIMENT_MAX} characters
     */
    record RunStatus(long session, long process, String run, ActorRef<Commands.Deployment> stage)
            implements Control, Commands.Member {}

    /** Member to server: this process's nodes are no longer here. */
    record Released(ActorRef<Commands.Member> member, long process) implements Control, Commands.Deployment {}

    /** Server to member: stop this run's nodes. {@code over} is true if the run has ended, so that their checkpoints are not needed. */
    record End(long session, boolean over) implements Control, Commands.Member {}

    /** Server to member: this single-run cluster ends. Only members of {@code laconic join} obey, and show the reason to their user. */
    record Dismiss(int exitCode, String reason, DismissalCause cause) implements Control, Commands.Member {

        /** The run has finished, or nothing is known of its end. */
        public Dismiss(int exitCode, String reason) {
            this(exitCode, reason, exitCode == 0 ? DismissalCause.FINISHED : DismissalCause.OTHER);
        }
    }

    /** Client to member: complete this experiment with the member's description of the model. */
    record Resolve(String experiment, ActorRef<Resolved> client) implements Control, Commands.Member {}

    /** Member to client: the reply to {@link Resolve}. {@code text} is the completed experiment, or one sentence on why that failed. */
    record Resolved(boolean completed, String text) implements Control {
        /** For a question that this member has declined. */
        public ClusterException exception(String member) {
            return ClusterException.badInput("member " + member + " declined: " + text);
        }
    }

    /** The most bytes that an {@link Echo} may ask for. */
    int ECHO_MAX = 1 << 17;

    /**
     * Client to member: reply at once, to measure the link.
     *
     * @param load padding for the request
     * @param answerBytes the size of the reply's padding, at most {@link #ECHO_MAX}
     */
    record Echo(byte[] load, int answerBytes, ActorRef<Echoed> client) implements Control, Commands.Member {}

    /** Member to client: the answer to an {@link Echo}. */
    record Echoed(byte[] load) implements Control {}
}
