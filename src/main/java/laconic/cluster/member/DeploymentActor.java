package laconic.cluster.member;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import java.time.Duration;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import laconic.cluster.host.NodeActor;
import laconic.cluster.host.Program;
import laconic.cluster.protocol.Addresses;
import laconic.cluster.protocol.ClusterException;
import laconic.cluster.protocol.Commands;
import laconic.cluster.protocol.Control;
import laconic.cluster.protocol.Services;
import laconic.cluster.rules.Placement;
import laconic.cluster.web.LivePage;
import laconic.cluster.wire.AkkaSettings;
import laconic.frame.FrameCodec;
import laconic.frame.FrameVersions;
import laconic.frame.NodeKeys;
import laconic.metrics.LiveRun;

/**
 * Server-side actor that deploys one run's nodes on the members, as {@link Placement} decides, and hosts the run's hub. When it stops, the
 * members release their nodes. Exception: the nodes of an unfinished persistent run wait for the server that resumes the run.
 */
final class DeploymentActor extends AbstractBehavior<Commands.Deployment>
        implements Placement.Effects<ActorRef<Commands.Member>, ActorRef<Commands.Node>> {

    /** The members of one kind: all in the cluster, and the reachable ones. */
    private record Members(String kind, Set<ActorRef<Commands.Member>> all, Set<ActorRef<Commands.Member>> up)
            implements Commands.Deployment {}

    enum Tell implements Commands.Deployment {
        /** Time to send the run's status to the members, and to retry requests. */
        TICK,
        /** The run has ended. */
        OVER
    }

    /**
     * The run to deploy.
     *
     * @param hub behaviour of the hub's actor
     * @param live the run's state for the live page
     * @param actor the {@link RunActor}, which is notified of progress
     */
    record Play(
            PersistentRun run,
            Behavior<Commands.Node> hub,
            Speech speech,
            RunActor.Host host,
            LiveRun live,
            ActorRef<Commands.Run> actor) {}

    /** The run's frame encoding. The hub's {@code codec} is set to the newest wire version that all members support. */
    record Speech(FrameCodec codec, NodeKeys keys, FrameVersions wires) {}

    private static final Duration TICK = Duration.ofSeconds(1);
    /** Without a shared page, a status only checks that a member still hosts its slots. It is then sent once in this many ticks. */
    private static final int TICKS_WITHOUT_PAGE = 10;

    private static final Comparator<ActorRef<?>> BY_ADDRESS =
            Comparator.<ActorRef<?>, String>comparing(Addresses::hostName).thenComparing(Addresses::port);

    private final Play play;
    private final Program program;
    private final ActorRef<Commands.Node> hub;
    private final Placement<ActorRef<Commands.Member>, ActorRef<Commands.Node>> placement;
    private final Map<String, Members> members = new HashMap<>();
    private final boolean sharesPage;
    private final boolean givesUp;
    private final long created = System.nanoTime();
    private long ticks;
    private boolean begun;
    private boolean over;
    /** Whether a node has failed. The run can be resumed with new nodes. */
    private boolean broken;

    private boolean ended;

    private DeploymentActor(ActorContext<Commands.Deployment> context, Play play) {
        super(context);
        this.play = play;
        program = play.run().program();
        sharesPage = context.getSystem().settings().config().getBoolean(AkkaSettings.SHARE_PAGE);
        givesUp = context.getSystem().settings().config().hasPath(AkkaSettings.ONE_RUN);
        hub = context.spawn(play.hub(), "hub", AkkaSettings.HUB_DISPATCHER);
        Placement.Terms terms = new Placement.Terms(
                program.n(),
                program.gossip(),
                program.survives(),
                play.run().members(),
                play.run().term(),
                play.run().resumes(),
                KnownMembers.hosts(play.host().states(), program.gossip()),
                play.run().hub().lost(),
                play.speech().wires(),
                play.host().membersTimeout());
        Comparator<ActorRef<?>> order = Comparator.<ActorRef<?>, Boolean>comparing(
                        member -> !Addresses.name(member).equals(firstMember()))
                .thenComparing(BY_ADDRESS);
        placement = new Placement<>(terms, order, Addresses::name, this, System.nanoTime());
        subscribe();
    }

    static Behavior<Commands.Deployment> create(Play play) {
        return Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Tell.TICK, TICK);
            return Behaviors.setup(context -> new DeploymentActor(context, play));
        });
    }

    private String firstMember() {
        return play.run().firstMember().isEmpty()
                ? play.host().assembler().firstMember()
                : play.run().firstMember();
    }

    private void subscribe() {
        ActorRef<Receptionist.Listing> listener = getContext().messageAdapter(Receptionist.Listing.class, listing -> {
            ServiceKey<Commands.Member> kind = listing.isForKey(Services.PEERS) ? Services.PEERS : Services.WORKERS;
            return new Members(kind.id(), listing.getAllServiceInstances(kind), listing.getServiceInstances(kind));
        });
        ActorRef<Receptionist.Command> receptionist = getContext().getSystem().receptionist();
        receptionist.tell(Receptionist.subscribe(Services.WORKERS, listener));
        if (program.gossip()) {
            receptionist.tell(Receptionist.subscribe(Services.PEERS, listener));
        }
    }

    @Override
    public Receive<Commands.Deployment> createReceive() {
        return newReceiveBuilder()
                .onMessage(Members.class, it -> {
                    members.put(it.kind, it);
                    return place(() -> offer(it));
                })
                .onMessage(
                        Control.Hosted.class,
                        it -> place(() -> placement.hosted(it.member(), it.process(), it.nodes(), it.wires())))
                .onMessage(
                        Control.Held.class,
                        it -> place(() -> placement.held(it.member(), it.process(), it.nodes(), it.wires())))
                .onMessage(Control.Begun.class, it -> place(() -> placement.begun(it.member(), it.table())))
                .onMessage(
                        Control.Declined.class,
                        it -> place(() -> placement.declined(it.member(), it.process(), it.reason())))
                .onMessage(Control.Released.class, it -> place(() -> placement.released(it.member(), it.process())))
                .onMessage(Control.Broken.class, it -> {
                    broken = true;
                    end(ClusterException.NOT_FINISHED, "node " + it.node() + " failed: " + it.reason());
                    return Behaviors.stopped();
                })
                .onMessage(Tell.class, this::told)
                .onSignal(PostStop.class, stop -> release())
                .build();
    }

    /** Applies an event to the placement. Stops this actor if the placement has ended the run. */
    private Behavior<Commands.Deployment> place(Runnable event) {
        synchronized (play.host().claims()) {
            event.run();
            play.host().claims().take(play.run().session(), placement.taken());
        }
        return ended ? Behaviors.stopped() : this;
    }

    /** Passes members to the placement. Members claimed by another run count as unreachable. */
    private void offer(Members of) {
        placement.members(of.kind, of.all, play.host().claims().free(play.run().session(), of.up));
    }

    private Behavior<Commands.Deployment> told(Tell told) {
        if (told == Tell.OVER) {
            over = true;
            return Behaviors.stopped();
        }
        sendStatus();
        // A server waits one time-out for the members that it knew, and a second one for any members.
        Duration timeout = play.host().membersTimeout().multipliedBy(2);
        if (givesUp && !begun && play.run().resumes() && System.nanoTime() - created > timeout.toNanos()) {
            end(
                    ClusterException.NOT_FINISHED,
                    "its " + play.run().members() + " members have not come back within " + timeout.toSeconds() + " s");
        }
        return place(() -> {
            members.values().forEach(this::offer);
            placement.tick(System.nanoTime());
        });
    }

    @Override
    public void ask(ActorRef<Commands.Member> member, Placement.Question question) {
        member.tell(
                question instanceof Placement.Host host
                        ? request(host)
                        : question instanceof Placement.Begin begin
                                ? new Control.Begin(
                                        play.run().session(),
                                        begin.process(),
                                        begin.table(),
                                        placement.wires().newest(),
                                        known(),
                                        getContext().getSelf())
                                : new Control.Recall(
                                        play.run().session(), getContext().getSelf()));
    }

    private Control.Host request(Placement.Host host) {
        return new Control.Host(
                play.run().session(),
                play.run().experiment(),
                host.slots(),
                host.slots().stream().map(play.speech().keys()::applyAsLong).toList(),
                host.process(),
                host.returning(),
                play.run().holdsNodes(),
                program.contract(),
                placement.wires(),
                getContext().getSelf());
    }

    /** The nodes that a member's nodes may address: the hub, and in gossip all peers. */
    private Map<Integer, ActorRef<Commands.Node>> known() {
        Map<Integer, ActorRef<Commands.Node>> known = new HashMap<>(program.gossip() ? placement.nodes() : Map.of());
        known.put(program.n(), hub);
        return known;
    }

    @Override
    public void release(ActorRef<Commands.Member> member) {
        member.tell(new Control.End(play.run().session()));
    }

    @Override
    public void connect(Map<Integer, ActorRef<Commands.Node>> nodes) {
        play.speech().codec().speak(placement.wires().newest());
        hub.tell(new NodeActor.Connect(Map.copyOf(nodes)));
    }

    @Override
    public void begin() {
        hub.tell(new NodeActor.Begin());
        begun = true;
        String where = placement.hosts().keySet().stream().map(Addresses::name).collect(Collectors.joining(", "));
        notice("a run of " + program.n() + " nodes has begun on " + where);
        play.actor().tell(RunActor.Tell.BEGUN);
    }

    @Override
    public void reachable(BitSet slots) {
        hub.tell(new NodeActor.Reachable(slots));
        play.live().reachable(slots);
    }

    @Override
    public void notice(String text) {
        play.actor().tell(new RunActor.Notice(text));
    }

    @Override
    public void end(int exitCode, String reason) {
        ended = true;
        over |= !begun && !play.run().resumes();
        play.actor().tell(new RunActor.Ended(exitCode, reason));
    }

    private void sendStatus() {
        play.live()
                .hosted(placement.tasks().stream()
                        .collect(Collectors.toMap(task -> Addresses.name(task.member()), task -> new int[] {
                            task.slots().get(0), task.slots().get(task.slots().size() - 1)
                        })));
        if (!sharesPage && ++ticks % TICKS_WITHOUT_PAGE != 0) {
            return;
        }
        String run = sharesPage ? LivePage.json(play.live()) : "null";
        String told = run.length() <= Control.EXPERIMENT_MAX ? run : "null";
        placement
                .hosts()
                .forEach((member, process) -> member.tell(new Control.RunStatus(
                        play.run().session(), process, told, getContext().getSelf())));
    }

    private Behavior<Commands.Deployment> release() {
        sendStatus();
        boolean forGood = over || !play.run().holdsNodes();
        if (forGood || broken) {
            placement
                    .involved()
                    .forEach(member -> member.tell(new Control.End(play.run().session(), forGood)));
        }
        play.host().claims().take(play.run().session(), Set.of());
        return this;
    }
}
