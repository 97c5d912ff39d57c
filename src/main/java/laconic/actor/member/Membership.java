package laconic.actor.member;

import akka.actor.CoordinatedShutdown;
import akka.actor.Dropped;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import com.typesafe.config.Config;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import laconic.actor.client.ClientSystem;
import laconic.actor.client.ClusterSubmission;
import laconic.actor.host.CountedMailbox;
import laconic.actor.host.Program;
import laconic.actor.member.JoinDiagnosis.Finding;
import laconic.actor.protocol.Addresses;
import laconic.actor.protocol.Commands;
import laconic.actor.protocol.ContactActor;
import laconic.actor.protocol.Control;
import laconic.actor.protocol.Services;
import laconic.actor.rules.MemberReservations;
import laconic.actor.web.LivePage;
import laconic.actor.wire.ActorSystems;
import laconic.actor.wire.AkkaSettings;
import laconic.actor.wire.DirectPort;
import laconic.actor.wire.Remoting;
import laconic.network.ClusterException;
import laconic.network.routing.ServerEndpoint;
import laconic.network.routing.WorkerEndpoint;
import laconic.process.Timeouts;
import laconic.report.metrics.NodeMetrics;
import laconic.report.metrics.Traffic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One incarnation of a cluster member: an actor system with the actors of its role, until the member leaves or is removed. */
final class Membership {

    /** The time-out of Akka's shutdown. */
    static final long END_SECONDS = Timeouts.current().shutdown().toSeconds();

    static final Control.Dismiss MISSED_END = new Control.Dismiss(
            ClusterException.NOT_FINISHED,
            "this machine has missed the end of the run; the first machine has the run's exit code");

    private static final long POLL_NANOS = 50_000_000L;
    private static final int POLLS_PER_RETRY = 20;
    private static final Set<MemberStatus> STAYING =
            Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");

    private final MemberConfig config;
    private final Program.Assembler assembler;
    private final NodeMetrics metrics;
    private final LivePage page;
    private final CompletableFuture<Control.Dismiss> dismissal;
    /** The seeds, as host:port. If this member is a seed, it appears under its own name. */
    private final List<String> seeds;
    /** The own names of servers that were addressed by an alias. */
    private final Set<String> names = new ConcurrentSkipListSet<>();

    private final JoinDiagnosis diagnosis;
    final ActorSystem<Void> system;
    private final Cluster cluster;
    private final CompletableFuture<Boolean> joined = new CompletableFuture<>();
    /** Done when Akka has ended, or has had {@link Timeouts#shutdown} for it. */
    final CompletableFuture<Void> end;

    private volatile ActorRef<Commands.Server> runner;
    private volatile boolean strayed;

    /** Starts the actors, which look for their cluster. */
    Membership(
            MemberConfig config,
            Program.Assembler assembler,
            NodeMetrics metrics,
            LivePage page,
            CompletableFuture<Control.Dismiss> dismissal)
            throws ClusterException {
        this.dismissal = dismissal;
        this.config = config;
        this.assembler = assembler;
        this.metrics = metrics;
        this.page = page;
        String own = config.host() + ":" + config.port();
        seeds = config.seeds().stream()
                .map(seed -> config.endpoint() == null && HostAliases.isThis(seed, own) ? own : seed)
                .toList();
        boolean ofJoin = config.akka().hasPath(AkkaSettings.ONE_RUN);
        // A server that has reported its own name was able to connect back to this member.
        diagnosis = new JoinDiagnosis(
                config.certificates(), seed -> ofJoin && names.isEmpty() && !HostAliases.isOfThisMachine(seed));
        system = ActorSystems.create(
                guardian(),
                AkkaSettings.member(
                        config.akka(),
                        config.role().configName(),
                        config.host(),
                        config.endpoint() != null && config.port() == 0
                                ? config.endpoint().newPort()
                                : config.port(),
                        remembers() || config.endpoint() != null ? List.of() : seeds),
                config.endpoint());
        cluster = Cluster.get(Adapter.toClassic(system));
        if (config.endpoint() != null && !remembers()) { // Only now does the endpoint carry the system's messages.
            cluster.joinSeedNodes(seeds.stream().map(Addresses::parse).toList());
        }
        end = system.getWhenTerminated().thenAccept(done -> {}).toCompletableFuture();
        if (config.endpoint() instanceof WorkerEndpoint endpoint) {
            endpoint.endOfRun().thenRun(() -> dismissal.complete(MISSED_END));
        }
        CompletableFuture.anyOf(end, dismissal).thenRun(() -> joined.complete(false));
        ActorSystems.onShutdown(system, CoordinatedShutdown.PhaseBeforeServiceUnbind(), "limit", this::limit);
        metrics.mailboxDepth(() -> CountedMailbox.deepest(Adapter.toClassic(system)));
        metrics.members(
                () -> cluster.state().members().size()
                        - cluster.state().getUnreachable().size(),
                () -> cluster.state().getUnreachable().size());
        page.of(cluster);
    }

    /** Opens the direct port, and looks for contact points if there are no seeds. */
    void open() throws ClusterException {
        try {
            if (DirectPort.of(system) == null && config.endpoint() == null) {
                LOG.info("all messages go through Akka: direct = false");
            }
        } catch (UncheckedIOException e) {
            Config settings = system.settings().config();
            throw ActorSystems.cannotListen(
                    "direct connections",
                    AkkaSettings.bindHost(settings),
                    settings.getInt(DirectPort.PORT),
                    e.getCause());
        }
        cluster.registerOnMemberUp(() -> {
            LOG.info(
                    "it has joined{}",
                    config.role() == MemberConfig.Role.SERVER || ServerWatch.hasServer(cluster)
                            ? ""
                            : "; there is no server yet");
            joined.complete(true);
        });
        if (seeds.isEmpty()) {
            Rendezvous.start(system);
        }
    }

    /** Whether this member also joins through the members of its former cluster. */
    private boolean remembers() {
        return config.recovery().states() != null && !config.seeds().isEmpty();
    }

    private Behavior<Void> guardian() {
        return Behaviors.setup(context -> {
            Cluster here = Cluster.get(context.getSystem());
            ActorRef<EventStream.Command> events = context.getSystem().eventStream();
            Behavior<Dropped> dropped = Behaviors.receiveMessage(it -> {
                metrics.dropped(Traffic.Loss.TRANSPORT);
                LOG.info("Akka dropped a message: {}", it.reason());
                return Behaviors.same();
            });
            context.spawn(MembershipListener.create(page), "departures");
            events.tell(new EventStream.Subscribe<>(Dropped.class, context.spawn(dropped, "dropped")));
            Behavior<Control.Dismiss> dismissed = Behaviors.receiveMessage(it -> {
                dismissal.complete(it);
                here.leave(here.selfAddress());
                return Behaviors.same();
            });
            events.tell(new EventStream.Subscribe<>(Control.Dismiss.class, context.spawn(dismissed, "dismissed")));
            ActorRef<Commands.Contact> contact = context.spawn(Behaviors.setup(ContactActor::new), ContactActor.NAME);
            Path states = config.recovery().states();
            int formerHosts = KnownMembers.hosts(states, false); // before this server rewrites the file
            if (remembers()) {
                context.spawn(KnownMembers.create(states, seeds, contact), "known-members");
            }
            Adapter.actorOf(context, FastGossip.props(), "fast-gossip");
            context.spawn(HostAliases.aliasResponder(contact), "other-names");
            context.spawn(HostAliases.seedResolver(seeds, names::add), ClientSystem.ACTOR);
            if (config.role() != MemberConfig.Role.SERVER) {
                ClusterSubmission.Client client =
                        config.endpoint() != null || config.akka().hasPath(AkkaSettings.ONE_RUN)
                                ? new ClusterSubmission.Client(config.certificates(), null, config.endpoint())
                                : null;
                context.spawn(
                        ServerWatch.create(seeds, client, () -> metrics.nodesHosted() > 0, () -> {
                            strayed = true;
                            here.down(here.selfAddress()); // No leader exists that could let this member leave.
                        }),
                        "server-watch");
            }
            if (config.role() == MemberConfig.Role.SERVER && assembler.survey() != null) {
                context.spawn(
                        Behaviors.<SurveyActor.Command>setup(
                                own -> new SurveyActor(own, assembler.survey(), assembler::nameOf)),
                        "survey");
            }
            switch (config.role()) {
                case SERVER ->
                    runner = context.spawn(
                            ServerActor.create(new RunActor.Host(
                                    assembler,
                                    metrics,
                                    metrics.runs(),
                                    page,
                                    new MemberReservations<>(),
                                    config.membersTimeout(),
                                    states,
                                    formerHosts)),
                            "server");
                case WORKER -> context.spawn(member(Services.WORKERS), "worker");
                case PEER -> context.spawn(member(Services.PEERS), "peer");
            }
            return Behaviors.empty();
        });
    }

    private Behavior<Commands.Member> member(ServiceKey<Commands.Member> key) {
        return MemberActor.create(key, assembler, metrics, page, config.recovery());
    }

    /** Waits until this member has joined. Returns false after the time-out, or if the membership has ended. */
    boolean joins(Duration timeout) throws InterruptedException {
        try {
            return joined.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Whether a cluster knows this member. It is admitted when all members agree. */
    boolean isKnown() {
        return cluster.state().getMembers().iterator().hasNext();
    }

    /** Probable reasons why this member has not joined. {@code isLast} is whether it gives up now. */
    List<Finding> obstacles(boolean isLast) {
        if (remembers() && !isKnown() && seeds.equals(List.of(config.host() + ":" + config.port()))) {
            return List.of(Finding.waiting("this server looks for the machines that it had before"));
        }
        if (config.endpoint() != null && !isKnown()) {
            return List.of(Finding.waiting(
                    config.endpoint().isConnected(seeds.get(0))
                            ? "the server has not let this machine in yet"
                            : "the first machine does not answer"));
        }
        String own = Addresses.hostPort(cluster.selfAddress());
        Stream<Finding> found = isKnown()
                ? Stream.of(JoinDiagnosis.unreachable(cluster.state()))
                : !seeds.isEmpty()
                        ? seeds.stream().map(seed -> diagnosis.probe(seed, own, System.nanoTime(), isLast))
                        : Stream.of(Finding.waiting(Rendezvous.found(system)));
        Stream<Finding> further = isLast && names.isEmpty()
                ? JoinDiagnosis.load()
                : names.stream().map(JoinDiagnosis::otherName);
        return Stream.concat(found, further).toList();
    }

    /** Whether this member is in a cluster with a server and, if its file asks for that, takes part in a run. */
    boolean isReady() {
        return cluster.selfMember().status().equals(MemberStatus.up())
                && ServerWatch.hasServer(cluster)
                && (metrics.nodesHosted() > 0
                        || !system.settings().config().getBoolean(AkkaSettings.READY_WHEN_TRAINING));
    }

    /** The members that have registered to host workers, in the {@link DeploymentActor#order} of a new run. */
    List<ActorRef<Commands.Member>> workerMembers(List<String> first) {
        return AskPattern.<Receptionist.Command, Receptionist.Listing>ask(
                        system.receptionist(),
                        answer -> Receptionist.find(Services.WORKERS, answer),
                        Timeouts.current().reply(),
                        system.scheduler())
                .thenApply(found -> found.getServiceInstances(Services.WORKERS).stream()
                        .sorted(DeploymentActor.order(() -> first))
                        .toList())
                .exceptionally(e -> List.of())
                .toCompletableFuture()
                .join();
    }

    /**
     * Dismisses the other members. Each acknowledges by leaving the cluster itself. A member that is removed first could end before it has
     * read the exit code. So only members that have not begun to leave after {@link Timeouts#dismissal} are forced to leave.
     */
    void dismissOthers(Control.Dismiss dismiss) {
        long deadline = System.nanoTime() + Timeouts.current().dismissal().toNanos();
        for (int poll = 0; System.nanoTime() < deadline; poll++) {
            List<Member> staying = others().filter(
                            member -> !cluster.state().getUnreachable().contains(member))
                    .filter(member -> member.hasRole(MemberConfig.Role.WORKER.configName()))
                    .filter(member -> STAYING.contains(member.status()))
                    .toList();
            if (staying.isEmpty()) {
                break;
            }
            if (poll % POLLS_PER_RETRY == 0) {
                staying.forEach(member -> Adapter.toClassic(system)
                        .actorSelection(member.address() + "/user/worker")
                        .tell(dismiss, null));
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        others().forEach(member -> cluster.leave(member.address()));
        // With an election, that tells each machine of the end.
        if (config.endpoint() instanceof ServerEndpoint endpoint && !endpoint.hasElection()) {
            endpoint.announceEnd();
        }
    }

    private Stream<Member> others() {
        return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                .filter(member -> !member.address().equals(cluster.selfAddress()));
    }

    /** Starts leaving the cluster; {@link #end} completes when this member has left. */
    void leave() {
        system.terminate();
        limit();
    }

    void down() {
        if (isKnown()) {
            cluster.down(cluster.selfAddress());
        }
    }

    /** Limits the wait for Akka's shutdown, which can hang. {@link Remoting} removes the known causes. */
    private void limit() {
        end.completeOnTimeout(null, END_SECONDS, TimeUnit.SECONDS);
    }

    /** Whether the membership has ended because the server is in another cluster. */
    boolean strayed() {
        return strayed;
    }

    /** Akka's reason for its end. */
    Object reason() {
        return CoordinatedShutdown.get(Adapter.toClassic(system))
                .getShutdownReason()
                .map(Object.class::cast)
                .orElse("an unknown reason");
    }

    /** The server's actor; null if this member is no server. */
    ActorRef<Commands.Server> runner() {
        return runner;
    }

    int port() {
        return cluster.selfAddress().getPort().orElseThrow();
    }
}
