package laconic.cluster.protocol;

import akka.actor.typed.ActorRef;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import java.util.Map;
import laconic.cluster.rules.Hosting;
import laconic.cluster.rules.Placement;
import laconic.frame.FrameVersions;

/**
 * What the actors of a cluster tell each other about runs, as CBOR. The list of types is closed: nothing else is ever
 * instantiated from what arrives.
 *
 * <p>A run, as messages: client → any member {@link Find}, answered by {@link Found}; client → server {@link Submit}, or {@link Resume} for one that is there; server →
 * client {@link Started}, or {@link Rejected}; server → each member {@link Host}, answered by {@link Hosted} or
 * {@link Declined}; server → each member {@link Begin}, answered by {@link Begun}; then frames; {@link End} at the end.
 * {@link Placement} and {@link Hosting} say what each means, and ask again what was lost. A server that takes a run up asks each member by {@link Recall} first what it still holds, answered by {@link Held},
 * and hands out the rest by {@link Host}.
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

    /** The largest experiment text that is taken, in characters; with it every control message fits Akka's frame. */
    int EXPERIMENT_MAX = 200_000;

    /** The most nodes that a run on a cluster may have: {@link Begin} names them all. */
    int NODES_MAX = 4_000;

    /** Client to any member: who is there? */
    record Find(ActorRef<Found> client) implements Control, Commands.Contact {}

    /**
     * Member to client: these can be reached.
     *
     * @param hosts members that host workers or peers
     */
    record Found(List<ActorRef<Commands.Server>> servers, List<ActorRef<Commands.Member>> hosts)
            implements Control, Commands.Submit, Commands.Resolve, Commands.Link, Commands.Known, Commands.Runs {}

    /**
     * Client to server: run this.
     *
     * @param experiment the resolved text
     * @param members on how many members that host nodes; 0: on all that are free, one at least
     * @param tied whether the run is to end with the client
     * @param wires what the client speaks
     * @param first the member that is to host worker 0, which evaluates a script's model; empty for any
     */
    record Submit(
            String experiment,
            int members,
            boolean tied,
            FrameVersions wires,
            ActorRef<Commands.Submit> client,
            @JsonSetter(nulls = Nulls.AS_EMPTY) String first)
            implements Control, Commands.Server {

        public Submit(
                String experiment, int members, boolean tied, FrameVersions wires, ActorRef<Commands.Submit> client) {
            this(experiment, members, tied, wires, client, "");
        }
    }

    /**
     * Client to server: tell me of this run, and go on with it where it was interrupted.
     *
     * @param session the run's number
     * @param round the newest of which the client has a row; -1 for none
     */
    record Resume(long session, long round, FrameVersions wires, ActorRef<Commands.Submit> client)
            implements Control, Commands.Server {}

    /** Client to server: which runs are there? */
    record ListRuns(ActorRef<Commands.Runs> client) implements Control, Commands.Server {}

    /** Client to server: end this run, and say which are there. */
    record Cancel(long session, ActorRef<Commands.Runs> client) implements Control, Commands.Server {}

    /** Server to client: these, in the order in which they were submitted. */
    record Runs(ActorRef<Commands.Server> server, List<Run> runs) implements Control, Commands.Runs {}

    /**
     * Server to client: the run is here; its reports come as pieces of frames of this session.
     *
     * @param wire the version of the frames to the client
     * @param kept whether the run goes on without the client, and outlives the server
     * @param round the reports are of what came after it; -1 from the beginning
     * @param experiment the resolved text
     * @param run takes the client's credits; watched by the client
     */
    record Started(long session, int wire, boolean kept, long round, String experiment, ActorRef<Commands.Run> run)
            implements Control, Commands.Submit {}

    /**
     * Server to client: you will hear no more of this run.
     *
     * @param over whether there is nothing to go on with
     */
    record Rejected(int exitCode, String reason, boolean over) implements Control, Commands.Submit {}

    /** Server to client: something that a waiting person wants to know. */
    record Notice(String text) implements Control, Commands.Submit {}

    /**
     * Server to member: host these slots.
     *
     * @param keys of the slots, in their order ({@link NodeKeys})
     * @param process the number of the slots' new processes
     * @param returning whether the run has begun without them
     * @param kept whether the run outlives its server, and the slots are to wait for its successor
     * @param contract what the member's own contract must equal
     * @param wires what the run can be spoken in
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
            FrameVersions wires,
            ActorRef<Commands.Deployment> stage)
            implements Control, Commands.Member {}

    /**
     * Member to server: they are there.
     *
     * @param process the one that was asked for, as in {@link Declined}
     * @param wires what the member speaks
     */
    record Hosted(
            ActorRef<Commands.Member> member,
            long process,
            Map<Integer, ActorRef<Commands.Node>> nodes,
            FrameVersions wires)
            implements Control, Commands.Deployment {}

    /** Member to server: they cannot be hosted here. */
    record Declined(ActorRef<Commands.Member> member, long process, String reason)
            implements Control, Commands.Deployment {}

    /**
     * Server to member: where the nodes are that yours send to; begin, if you have not.
     *
     * @param process of the member's slots, as in {@link Host}
     * @param table the number of this state of things, which grows
     * @param wire the version that the run speaks
     */
    record Begin(
            long session,
            long process,
            long table,
            int wire,
            Map<Integer, ActorRef<Commands.Node>> nodes,
            ActorRef<Commands.Deployment> stage)
            implements Control, Commands.Member {}

    /** Server to member: do you hold nodes of this run? Then hold them for this server. */
    record Recall(long session, ActorRef<Commands.Deployment> stage) implements Control, Commands.Member {}

    /**
     * Member to server: these, which may be none.
     *
     * @param process that they are of; any for none
     * @param wires the one version that they speak, or what the member speaks where they have not begun
     */
    record Held(
            ActorRef<Commands.Member> member,
            long process,
            Map<Integer, ActorRef<Commands.Node>> nodes,
            FrameVersions wires)
            implements Control, Commands.Deployment {}

    /** Member to server: they know, and have begun. */
    record Begun(ActorRef<Commands.Member> member, long table) implements Control, Commands.Deployment {}

    /** Member to server: a node failed, which fails the run. */
    record Broken(int node, String reason) implements Control, Commands.Deployment {}

    /**
     * Server to member: what the run looks like, for those who look at the member's page.
     * A member that does not host that process answers {@link Released}.
     *
     * @param run JSON of {@link laconic.metrics.LiveRun#view}, at most {@link #EXPERIMENT_MAX} characters
     */
    record RunStatus(long session, long process, String run, ActorRef<Commands.Deployment> stage)
            implements Control, Commands.Member {}

    /** Member to server: nothing of this process is here any more. */
    record Released(ActorRef<Commands.Member> member, long process) implements Control, Commands.Deployment {}

    /**
     * Server to member: let go of this run's nodes.
     *
     * @param over whether the run has ended, so that nobody needs what they have saved
     */
    record End(long session, boolean over) implements Control, Commands.Member {

        public End(long session) {
            this(session, false);
        }
    }

    /**
     * Server to member: this cluster was for one run, and ends. Only members of {@code laconic join} heed it.
     *
     * @param reason for the member's user
     */
    record Dismiss(int exitCode, String reason) implements Control, Commands.Member {}

    /** Client to member: complete this experiment with what you know of its model. */
    record Resolve(String experiment, ActorRef<Commands.Resolve> client) implements Control, Commands.Member {}

    /**
     * Member to client.
     *
     * @param text the completed experiment, or one sentence that says why there is none
     */
    record Resolved(boolean completed, String text) implements Control, Commands.Resolve {}

    /** The most bytes that an {@link Echo} may ask for. */
    int ECHO_MAX = 1 << 17;

    /**
     * Client to member: answer this at once, for the link is being measured.
     *
     * @param load whatever fills the way there
     * @param answerBytes what is to fill the way back, at most {@link #ECHO_MAX}
     */
    record Echo(byte[] load, int answerBytes, ActorRef<Commands.Link> client) implements Control, Commands.Member {}

    /** Member to client: the answer to an {@link Echo}. */
    record Echoed(byte[] load) implements Control, Commands.Link {}
}
