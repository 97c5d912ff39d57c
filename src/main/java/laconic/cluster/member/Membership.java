package laconic.cluster.member;

import akka.Done;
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
import java.util.stream.Stream;
import laconic.cluster.client.ClientSystem;
import laconic.cluster.host.CountedMailbox;
import laconic.cluster.host.Program;
import laconic.cluster.protocol.ClusterException;
import laconic.cluster.protocol.Commands;
import laconic.cluster.protocol.ContactActor;
import laconic.cluster.protocol.Control;
import laconic.cluster.protocol.Services;
import laconic.cluster.rules.Claims;
import laconic.cluster.web.LivePage;
import laconic.cluster.wire.ActorSystems;
import laconic.cluster.wire.AkkaSettings;
import laconic.cluster.wire.DirectPort;
import laconic.cluster.wire.Remoting;
import laconic.frame.FrameVersions;
import laconic.metrics.NodeMetrics;
import laconic.metrics.Traffic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One stay of a member in its cluster: an actor system with the actors of the member's role, until the member leaves or is removed. */
final class Membership {

    /** Akka has so long to end. */
    static final int END_SECONDS = 12;

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");

    private final MemberConfig config;
    private final Program.Assembler assembler;
    private final NodeMetrics metrics;
    private final LivePage page;
    private final CompletableFuture<Control.Dismiss> dismissal;
    /** By the name that this member gives itself where it is one of them. */
    private final List<String> seeds;
    /** By which names servers go that were called otherwise. */
    private final Set<String> names = new ConcurrentSkipListSet<>();

    private final ActorSystem<Void> system;
    private final Cluster cluster;
    private final CompletableFuture<Boolean> joined = new CompletableFuture<>();
    private final CompletableFuture<Void> end;
    private volatile ActorRef<Commands.Server> runner;
    private volatile boolean strayed;
    private Rendezvous rendezvous;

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
                .map(seed -> HostAliases.isThis(seed, own) ? own : seed)
                .toList();
        system = ActorSystems.create(
                guardian(),
                AkkaSettings.member(
                        config.akka(),
                        config.role().configName(),
                        config.host(),
                        config.port(),
                        remembers() ? List.of() : seeds));
        cluster = Cluster.get(Adapter.toClassic(system));
        end = system.getWhenTerminated().thenAccept(done -> {}).toCompletableFuture();
        CompletableFuture.anyOf(end, dismissal).thenRun(() -> joined.complete(false));
        CoordinatedShutdown.get(Adapter.toClassic(system))
                .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "limit", () -> {
                    limit();
                    return CompletableFuture.completedFuture(Done.getInstance());
                });
        metrics.mailboxDepth(() -> CountedMailbox.deepest(Adapter.toClassic(system)));
        metrics.members(
                () -> cluster.state().members().size()
                        - cluster.state().getUnreachable().size(),
                () -> cluster.state().getUnreachable().size());
        page.of(cluster);
    }

    /** Takes large messages, and looks for contact points where there are no seeds. */
    void open() throws ClusterException {
        try {
            DirectPort.of(system);
        } catch (UncheckedIOException e) {
            Config settings = system.settings().config();
            throw ActorSystems.cannotListen(
                    "large messages", AkkaSettings.bindHost(settings), settings.getInt(DirectPort.PORT), e.getCause());
        }
        cluster.registerOnMemberUp(() -> {
            LOG.info(
                    "it has joined; members: {}{}",
                    Math.max(1, cluster.state().members().size()),
                    config.role() == MemberConfig.Role.SERVER || ServerWatch.served(cluster)
                            ? ""
                            : ", and no server yet");
            joined.complete(true);
        });
        rendezvous = seeds.isEmpty() ? Rendezvous.start(system) : null;
    }

    /** Whether it joins through those that it knew before, too. */
    private boolean remembers() {
        return config.recovery().states() != null && !config.seeds().isEmpty();
    }

    private Behavior<Void> guardian() {
        return Behaviors.setup(context -> {
            Behavior<Dropped> dropped = Behaviors.receiveMessage(it -> {
                metrics.dropped(Traffic.Loss.TRANSPORT);
                LOG.warn("Akka dropped a message: {}", it.reason());
                return Behaviors.same();
            });
            context.spawn(MembershipListener.create(page), "departures");
            context.getSystem()
                    .eventStream()
                    .tell(new EventStream.Subscribe<>(Dropped.class, context.spawn(dropped, "dropped")));
            Behavior<Control.Dismiss> dismissed = Behaviors.receiveMessage(it -> {
                dismissal.complete(it);
                return Behaviors.same();
            });
            context.getSystem()
                    .eventStream()
                    .tell(new EventStream.Subscribe<>(Control.Dismiss.class, context.spawn(dismissed, "dismissed")));
            ActorRef<Commands.Contact> contact = context.spawn(ContactActor.create(), ContactActor.NAME);
            FrameVersions wires =
                    AkkaSettings.versions(context.getSystem().settings().config());
            Path states = config.recovery().states();
            if (remembers()) {
                context.spawn(KnownMembers.create(states, seeds, contact), "known-members");
            }
            Adapter.actorOf(context, FastGossip.props(), "fast-gossip");
            context.spawn(HostAliases.called(contact), "other-names");
            context.spawn(HostAliases.calling(seeds, names::add), ClientSystem.ACTOR);
            if (config.role() != MemberConfig.Role.SERVER) {
                Cluster here = Cluster.get(Adapter.toClassic(context.getSystem()));
                context.spawn(
                        ServerWatch.create(seeds, () -> metrics.nodesHosted() > 0, () -> {
                            strayed = true;
                            here.down(here.selfAddress()); // Nobody is there who would let it leave in order.
                        }),
                        "server-watch");
            }
            switch (config.role()) {
                case SERVER ->
                    runner = context.spawn(
                            ServerActor.create(new RunActor.Host(
                                    assembler,
                                    metrics,
                                    metrics.runs(),
                                    page,
                                    new Claims<>(),
                                    config.membersTimeout(),
                                    wires,
                                    states)),
                            "server");
                case WORKER -> context.spawn(member(Services.WORKERS, wires), "worker");
                case PEER -> context.spawn(member(Services.PEERS, wires), "peer");
            }
            return Behaviors.empty();
        });
    }

    private Behavior<Commands.Member> member(ServiceKey<Commands.Member> key, FrameVersions wires) {
        return MemberActor.create(key, assembler, metrics, page, wires, config.recovery());
    }

    /** Waits until it is in the cluster; false if that takes longer, or it has ended instead. */
    boolean joins(Duration timeout) throws InterruptedException {
        try {
            return joined.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Whether a cluster has taken note of this member, which it lets in as soon as all others agree. */
    boolean isKnown() {
        return cluster.state().getMembers().iterator().hasNext();
    }

    /** What keeps it out of its cluster, as far as this member can find out. */
    List<String> obstacles() {
        if (remembers() && !isKnown() && seeds.equals(List.of(config.host() + ":" + config.port()))) {
            return List.of("this server looks for its former members before it begins a cluster");
        }
        Stream<String> found = isKnown()
                ? Stream.of(JoinDiagnosis.unreachable(cluster.state()))
                : rendezvous == null ? JoinDiagnosis.at(seeds, config.certificates()) : Stream.of(rendezvous.found());
        return Stream.concat(
                        found,
                        names.isEmpty() ? JoinDiagnosis.load() : names.stream().map(JoinDiagnosis::otherName))
                .toList();
    }

    /** Whether it is in a cluster that has a server, and takes part in a run where its file asks for that. */
    boolean isReady() {
        return cluster.selfMember().status().equals(MemberStatus.up())
                && ServerWatch.served(cluster)
                && (metrics.nodesHosted() > 0
                        || !system.settings().config().getBoolean(AkkaSettings.READY_WHEN_TRAINING));
    }

    /** How many members have registered to host workers. */
    int workerMembers() {
        return AskPattern.<Receptionist.Command, Receptionist.Listing>ask(
                        system.receptionist(),
                        answer -> Receptionist.find(Services.WORKERS, answer),
                        Duration.ofSeconds(END_SECONDS),
                        system.scheduler())
                .thenApply(found -> found.getServiceInstances(Services.WORKERS).size())
                .exceptionally(e -> 0)
                .toCompletableFuture()
                .join();
    }

    /** Tells the other members why, and has them leave the cluster. */
    void dismissOthers(Control.Dismiss why) {
        cluster.state().getMembers().forEach(member -> {
            if (!member.address().equals(cluster.selfAddress())) {
                Adapter.toClassic(system)
                        .actorSelection(member.address() + "/user/worker")
                        .tell(why, null);
                cluster.leave(member.address());
            }
        });
    }

    /** Leaves the cluster; {@link #end} tells when it has. */
    void leave() {
        system.terminate();
        limit();
    }

    /** Akka waits without a limit for whatever keeps it from ending; {@link Remoting} takes away what is known to. */
    private void limit() {
        end.completeOnTimeout(null, END_SECONDS, TimeUnit.SECONDS);
    }

    /** Done when Akka has ended, or has had {@value #END_SECONDS} seconds for it. */
    CompletableFuture<Void> end() {
        return end;
    }

    /** Whether it has ended because there is a server that its cluster does not know. */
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

    ActorSystem<Void> system() {
        return system;
    }

    /** The server's actor; null in others. */
    ActorRef<Commands.Server> runner() {
        return runner;
    }

    int port() {
        return cluster.selfAddress().getPort().orElseThrow();
    }
}
