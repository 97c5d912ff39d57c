package laconic.actor.member;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import akka.cluster.ClusterEvent.MemberLeft;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import laconic.actor.host.NodeActor;
import laconic.actor.host.Program;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.Control;
import laconic.actor.protocol.Services;
import laconic.actor.rules.MemberWait;
import laconic.actor.rules.Placement;
import laconic.actor.rules.PlacementEffects;
import laconic.actor.rules.PlacementTerms;
import laconic.actor.rules.Roster;
import laconic.actor.rules.Seating;
import laconic.actor.web.LivePage;
import laconic.actor.wire.AkkaSettings;
import laconic.network.ClusterException;
import laconic.network.frame.NodeKeys;
import laconic.node.Report.Finished.Cause;
import laconic.node.event.Count;
import laconic.process.Work;
import laconic.report.metrics.LiveRun;

/**
 * Server-side actor that deploys one run's nodes on the members, as {@link Placement} decides, and hosts the run's hub. When it stops, the
 * members release their nodes. Exception: the nodes of an unfinished persistent run wait for the server that resumes the run.
 */
final class DeploymentActor extends AbstractBehavior<Commands.Deployment>
        implements PlacementEffects<ActorRef<Commands.Member>, ActorRef<Commands.Node>> {

    /** The members of one kind: all in the cluster, and the reachable ones. */
    private record Members(String kind, Set<ActorRef<Commands.Member>> all, Set<ActorRef<Commands.Member>> up)
            implements Commands.Deployment {}

    private record Leaving(Address member) implements Commands.Deployment {}

    /** The hub's answer to {@link NodeActor.Inquire}. */
    private record HubState(boolean lacksNodes) implements Commands.Deployment {}

    enum Event implements Commands.Deployment {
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
    record Plan(
            PersistentRun run,
            Behavior<Commands.Node> hub,
            NodeKeys keys,
            RunActor.Host host,
            LiveRun live,
            ActorRef<Commands.Run> actor) {}

    private static final Duration TICK = Duration.ofSeconds(1);
    /** If the live page is not shared, a status only checks that a member still hosts its slots, once in this many ticks. */
    private static final int TICKS_WITHOUT_PAGE = 10;

    /** A permanent cluster's time-out suits a submission. A run that has begun waits so many, because a new machine takes minutes. */
    private static final int PERMANENT_WAITS = 10;

    private final ActorRef<Commands.Deployment> self = getContext().getSelf();
    private final Plan plan;
    private final PersistentRun run;
    private final RunActor.Host server;
    private final Program program;
    private final ActorRef<Commands.Node> hub;
    private final Placement<ActorRef<Commands.Member>, ActorRef<Commands.Node>> placement;
    private final Map<String, Members> members = new HashMap<>();
    private final Set<Address> leavers = new HashSet<>();
    private final boolean sharesPage;
    private final boolean givesUp;
    private final MemberWait resumeWait;
    private final MemberWait memberWait;
    /** The most workers that the run has had at once. Places that were never taken are not lost. */
    private int expected;

    private long announcements;
    private long ticks;
    private boolean begun;
    private boolean over;
    /** Whether a node has failed. The run can be resumed with new nodes. */
    private boolean broken;

    private boolean ended;

    private DeploymentActor(ActorContext<Commands.Deployment> context, Plan plan) {
        super(context);
        this.plan = plan;
        run = plan.run();
        server = plan.host();
        program = run.program();
        sharesPage = context.getSystem().settings().config().getBoolean(AkkaSettings.SHARE_PAGE);
        givesUp = context.getSystem().settings().config().hasPath(AkkaSettings.ONE_RUN);
        // A resumed run waits one time-out for the members that it knew, and a second one for any members.
        resumeWait = MemberWait.beforeContinuing(server.membersTimeout().multipliedBy(2), this::notice);
        memberWait = new MemberWait(server.membersTimeout().multipliedBy(givesUp ? 1 : PERMANENT_WAITS), this::notice);
        hub = context.spawn(plan.hub(), "hub", AkkaSettings.HUB_DISPATCHER);
        // By now the file may lack the first machine's member: the old one is removed, and the new one has not joined.
        int known = givesUp ? server.formerHosts() : KnownMembers.hosts(server.states(), program.peerToPeer());
        OptionalInt remaining = server.assembler().remainingMembers();
        PlacementTerms terms = new PlacementTerms(
                program.n(),
                program.peerToPeer(),
                program.survives(),
                Math.min(run.head.membersMin(), remaining.orElse(Integer.MAX_VALUE)),
                run.term(),
                run.resumes(),
                remaining.orElse(known == 0 && givesUp ? run.head.membersMin() : known),
                run.hub().lost(),
                server.membersTimeout(),
                server.assembler().membersMax());
        placement = new Placement<>(terms, order(this::firstMembers), Addresses::name, this, System.nanoTime());
        placement.allow(Work.modelTime());
        subscribe();
    }

    static Behavior<Commands.Deployment> create(Plan plan) {
        return Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Event.TICK, TICK);
            return Behaviors.setup(context -> new DeploymentActor(context, plan));
        });
    }

    /** The order in which members get a new run's workers: the named ones first, then by address. A name may lack the port. */
    static Comparator<ActorRef<?>> order(Supplier<List<String>> first) {
        return Comparator.<ActorRef<?>>comparingInt(member -> {
                    int place = Math.max(
                            first.get().indexOf(Addresses.name(member)),
                            first.get().indexOf(Addresses.hostName(member)));
                    return place < 0 ? Integer.MAX_VALUE : place;
                })
                .thenComparing(Addresses::hostName)
                .thenComparing(Addresses::port);
    }

    private List<String> firstMembers() {
        return run.firstMember().isEmpty() ? server.assembler().firstMembers() : List.of(run.firstMember());
    }

    private void subscribe() {
        ActorRef<Receptionist.Listing> listener = getContext().messageAdapter(Receptionist.Listing.class, listing -> {
            ServiceKey<Commands.Member> kind = listing.isForKey(Services.PEERS) ? Services.PEERS : Services.WORKERS;
            return new Members(kind.id(), listing.getAllServiceInstances(kind), listing.getServiceInstances(kind));
        });
        ActorRef<Receptionist.Command> receptionist = getContext().getSystem().receptionist();
        receptionist.tell(Receptionist.subscribe(Services.WORKERS, listener));
        if (program.peerToPeer()) {
            receptionist.tell(Receptionist.subscribe(Services.PEERS, listener));
        }
        ActorRef<MemberLeft> leaving = getContext()
                .messageAdapter(MemberLeft.class, it -> new Leaving(it.member().address()));
        Cluster.get(getContext().getSystem()).subscriptions().tell(Subscribe.create(leaving, MemberLeft.class));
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
                        it -> areAt(it.member(), it.nodes()),
                        it -> place(() -> placement.hosted(it.member(), it.process(), it.nodes())))
                .onMessage(Control.Held.class, it -> areAt(it.member(), it.nodes()), it -> place(() -> onHeld(it)))
                .onMessage(Control.Begun.class, it -> place(() -> placement.begun(it.member(), it.table())))
                .onMessage(
                        Control.Declined.class,
                        it -> place(() -> placement.declined(it.member(), it.process(), it.reason(), it.cause())))
                .onMessage(Control.Released.class, it -> place(() -> placement.released(it.member(), it.process())))
                .onMessage(Control.Broken.class, it -> {
                    broken = true;
                    end(ClusterException.NOT_FINISHED, "node " + it.node() + " failed: " + it.reason(), Cause.OTHER);
                    return Behaviors.stopped();
                })
                .onMessage(Leaving.class, it -> {
                    leavers.add(it.member);
                    return this;
                })
                .onMessage(HubState.class, this::onHubState)
                .onMessage(Event.class, this::onEvent)
                .onSignal(PostStop.class, stop -> release())
                .build();
    }

    private void onHeld(Control.Held held) {
        if (held.hasFolder()) {
            placement.prefer(held.member());
        }
        placement.held(held.member(), held.process(), held.nodes());
    }

    /** Applies an event to the placement. Stops this actor if the placement has ended the run. */
    private Behavior<Commands.Deployment> place(Runnable event) {
        synchronized (server.claims()) {
            event.run();
            server.claims().reserve(run.session(), placement.taken());
        }
        return ended ? Behaviors.stopped() : this;
    }

    /** Passes members to the placement. Members claimed by another run count as unreachable. */
    private void offer(Members of) {
        placement.members(of.kind, of.all, new HashSet<>(server.claims().free(run.session(), of.up)));
    }

    private Behavior<Commands.Deployment> onEvent(Event event) {
        if (event == Event.OVER) {
            over = true;
            return Behaviors.stopped();
        }
        sendStatus();
        renewWaits();
        if (begun) {
            hub.tell(new NodeActor.Inquire(lacksNodes -> self.tell(new HubState(lacksNodes))));
        } else if (givesUp && run.resumes() && placement.missingMembers() != null) {
            String reason = resumeWait.update(placement.missingMembers(), System.nanoTime(), ZonedDateTime.now());
            if (reason != null) {
                end(ClusterException.NOT_FINISHED, reason, Cause.OTHER);
            }
        }
        return place(() -> {
            members.values().forEach(this::offer);
            placement.tick(System.nanoTime());
        });
    }

    /** The run waits for a machine that receives its files or installs its packages, however long that takes. */
    private void renewWaits() {
        long announced = server.assembler().announcements();
        if (announced != announcements) {
            announcements = announced;
            resumeWait.renew();
            memberWait.renew();
            placement.renewWait(System.nanoTime());
        }
    }

    /** The hub must still run while the newest model is fetched, so the {@link RunActor} stops this actor. */
    private Behavior<Commands.Deployment> onHubState(HubState state) {
        plan.live().lacksNodes(state.lacksNodes);
        String reason = memberWait.update(
                state.lacksNodes ? placement.missing() : null, System.nanoTime(), ZonedDateTime.now());
        if (reason != null) {
            plan.actor().tell(new RunActor.Stalled(reason));
        }
        return this;
    }

    @Override
    public String nameOf(String member) {
        return server.assembler().nameOf(member);
    }

    @Override
    public boolean isRemoved(String member) {
        return server.assembler().isRemoved(member);
    }

    @Override
    public Seating seating() {
        return server.assembler().seating();
    }

    @Override
    public void ask(ActorRef<Commands.Member> member, Placement.Request question) {
        member.tell(
                question instanceof Placement.Host host
                        ? request(host)
                        : question instanceof Placement.Begin begin
                                ? request(member, begin)
                                : new Control.Recall(run.session(), self));
    }

    private Control.Host request(Placement.Host host) {
        return new Control.Host(
                run.session(),
                run.head.experiment(),
                host.slots(),
                keys(host.slots()),
                host.process(),
                host.returning(),
                run.holdsNodes(),
                program.contract(),
                self);
    }

    private Control.Begin request(ActorRef<Commands.Member> member, Placement.Begin begin) {
        Map<ActorRef<Commands.Member>, List<Integer>> blocks =
                placement.tasks().stream().collect(Collectors.toMap(Roster.Task::member, Roster.Task::slots));
        List<Integer> own = blocks.get(member);
        return new Control.Begin(
                run.session(),
                begin.process(),
                begin.table(),
                keys(own),
                program.peerToPeer() ? plan.keys().pairs(own, List.copyOf(blocks.values()), program.n()) : List.of(),
                known(),
                self);
    }

    private List<Long> keys(List<Integer> slots) {
        return slots.stream().map(plan.keys()::applyAsLong).toList();
    }

    /** Whether the actors are the member's own. Otherwise one member could ask for the frames of another's nodes. */
    private static boolean areAt(ActorRef<Commands.Member> member, Map<Integer, ActorRef<Commands.Node>> nodes) {
        return nodes.values().stream()
                .allMatch(node -> node.path().address().equals(member.path().address()));
    }

    /** The nodes that a member's nodes may address: the hub, and with gossip or slices all nodes. */
    private Map<Integer, ActorRef<Commands.Node>> known() {
        Map<Integer, ActorRef<Commands.Node>> known =
                new HashMap<>(program.peerToPeer() ? placement.nodes() : Map.of());
        known.put(program.n(), hub);
        return known;
    }

    @Override
    public void release(ActorRef<Commands.Member> member) {
        member.tell(new Control.End(run.session(), false));
    }

    @Override
    public void refuse(ActorRef<Commands.Member> member, String reason) {
        member.tell(new Control.Dismiss(ClusterException.BAD_INPUT, reason));
    }

    @Override
    public boolean hasLeft(ActorRef<Commands.Member> member) {
        return leavers.remove(member.path().address());
    }

    @Override
    public void connect(Map<Integer, ActorRef<Commands.Node>> nodes) {
        hub.tell(new NodeActor.Connect(Map.copyOf(nodes)));
    }

    @Override
    public void begin() {
        hub.tell(new NodeActor.Begin());
        begun = true;
        int hosts = placement.hosts().size();
        notice("the run has begun on " + Count.of(hosts, "machine"));
        plan.actor().tell(RunActor.Event.BEGUN);
    }

    @Override
    public void reachable(BitSet slots) {
        hub.tell(new NodeActor.Reachable(slots));
        plan.live().reachable(slots);
        server.assembler().onReachable(slots);
        int present = slots.get(0, program.n()).cardinality();
        boolean grows = server.assembler().membersMax() > run.head.membersMin();
        expected = grows ? Math.max(expected, present) : program.n();
        server.runs().lost(program.outline(), expected - present);
    }

    @Override
    public void notice(String text) {
        plan.actor().tell(new RunActor.Notice(text));
    }

    @Override
    public void end(int exitCode, String reason, Cause cause) {
        ended = true;
        over |= !begun && !run.resumes();
        plan.actor().tell(new RunActor.Ended(exitCode, reason, cause));
    }

    private void sendStatus() {
        plan.live()
                .hosted(placement.tasks().stream()
                        .collect(Collectors.toMap(task -> Addresses.name(task.member()), task ->
                                new int[] {task.slots().get(0), task.slots().getLast()})));
        if (!sharesPage && ++ticks % TICKS_WITHOUT_PAGE != 0) {
            return;
        }
        String page = sharesPage ? LivePage.json(plan.live()) : "null";
        String status = page.length() <= Control.EXPERIMENT_MAX ? page : "null";
        placement
                .hosts()
                .forEach((member, process) -> member.tell(new Control.RunStatus(run.session(), process, status, self)));
    }

    private Behavior<Commands.Deployment> release() {
        sendStatus();
        boolean forGood = over || !run.holdsNodes();
        if (forGood || broken) {
            placement.involved().forEach(member -> member.tell(new Control.End(run.session(), forGood)));
        }
        server.claims().reserve(run.session(), Set.of());
        return this;
    }
}
