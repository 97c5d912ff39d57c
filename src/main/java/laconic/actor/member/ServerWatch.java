package laconic.actor.member;

import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import com.typesafe.config.Config;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import laconic.actor.client.ClusterSubmission;
import laconic.actor.client.ExclusionProbe;
import laconic.actor.protocol.Addresses;
import laconic.actor.wire.AkkaSettings;
import laconic.actor.wire.EndpointTransport;
import laconic.network.tls.PortProbe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks on a worker or peer member that a server is reachable, and makes the member rejoin if the server is in another cluster. Without a
 * server the member logs a warning, retains its nodes, and waits. A server that listens for long without joining is in another cluster: it
 * was cut off from this one, or started without knowing it. A member of {@code laconic join} does not wait so long, but asks the server.
 */
final class ServerWatch extends AbstractBehavior<ServerWatch.Command> {

    sealed interface Command permits Tick, Probed, Answered {}

    private record Tick() implements Command {}

    /** Whether a non-member accepts connections at a server's address. */
    private record Probed(boolean open) implements Command {}

    /** Whether the server's cluster goes on without this member. */
    private record Answered(boolean excluded) implements Command {}

    /** Measures for how long a non-member has listened at a server's address while this member has no server. */
    static final class ForeignListener {

        private static final int HOLDING = 3;
        private final long timeout;
        private boolean present;
        private long since;

        ForeignListener(long timeout) {
            this.timeout = timeout;
        }

        /**
         * Records whether a non-member listens {@code now}. Returns whether one has listened for too long.
         *
         * @param holding whether this member hosts nodes; rejoining would lose them, so the time-out is longer
         */
        boolean isOverdue(boolean now, long nanos, boolean holding) {
            since = present ? since : nanos;
            present = now;
            return present && nanos - since >= (holding ? HOLDING : 1) * timeout;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    private static final Logger NOTICES = LoggerFactory.getLogger("laconic.notice");
    private static final Duration EVERY = Duration.ofSeconds(1);

    /** Key of the time-out. It must exceed the time that a server needs to find its known members and be admitted. */
    static final String STRAY_AFTER = "laconic.removal.stray-after";

    private final Cluster cluster;
    private final Set<String> servers = new TreeSet<>();
    private final String seed;
    /** The address that the user knows; null except in {@code laconic join}. */
    private final String firstMachine;

    private final BooleanSupplier holding;
    private final Runnable strayed;
    private final ForeignListener foreignListener;
    /** The client that asks the server whether it has removed this member; null if the server is not asked. */
    private final ClusterSubmission.Client client;

    private boolean alone;
    private boolean asking;

    private ServerWatch(
            ActorContext<Command> context,
            Collection<String> seeds,
            ClusterSubmission.Client client,
            BooleanSupplier holding,
            Runnable strayed) {
        super(context);
        this.client = client;
        this.holding = holding;
        this.strayed = strayed;
        servers.addAll(seeds);
        seed = seeds.stream().findFirst().orElse("");
        cluster = Cluster.get(context.getSystem());
        Config settings = context.getSystem().settings().config();
        firstMachine = settings.hasPath(AkkaSettings.SERVER_NAME) ? settings.getString(AkkaSettings.SERVER_NAME) : null;
        foreignListener = new ForeignListener(settings.getDuration(STRAY_AFTER).toNanos());
    }

    /**
     * @param seeds where a server may be, as host:port
     * @param client with which to ask the only seed whether it has removed this member; null for not asking
     * @param holding whether this member hosts nodes of a run
     * @param strayed called once, when this member should rejoin
     */
    static Behavior<Command> create(
            Collection<String> seeds, ClusterSubmission.Client client, BooleanSupplier holding, Runnable strayed) {
        return Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(new Tick(), EVERY);
            return Behaviors.setup(context -> new ServerWatch(context, seeds, client, holding, strayed));
        });
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Tick.class, check -> check())
                .onMessage(Probed.class, this::probed)
                .onMessage(Answered.class, this::answered)
                .build();
    }

    /** Whether a server is reachable. */
    static boolean hasServer(Cluster cluster) {
        return reachable(cluster.state()).anyMatch(MemberRemoval::isServer);
    }

    private static Stream<Member> reachable(ClusterEvent.CurrentClusterState state) {
        return StreamSupport.stream(state.getMembers().spliterator(), false)
                .filter(member -> !state.getUnreachable().contains(member));
    }

    private Behavior<Command> check() {
        if (!cluster.selfMember().status().equals(MemberStatus.up())) {
            return this;
        }
        List<Member> present = reachable(cluster.state()).toList();
        List<String> up = present.stream()
                .filter(MemberRemoval::isServer)
                .map(Addresses::hostPort)
                .toList();
        servers.addAll(up);
        EndpointTransport transport = EndpointTransport.of(getContext().getSystem());
        boolean isNews = transport == null || !transport.endpoint().hasElection(); // Else the election says who leads.
        if (up.isEmpty() && !alone && isNews) {
            LOG.warn("{}", absence(firstMachine == null ? servers : List.of(firstMachine + ", the first machine")));
        } else if (!up.isEmpty() && alone && isNews) {
            NOTICES.info("the server {} is there", firstMachine == null ? up.get(0) : firstMachine);
        }
        alone = up.isEmpty();
        if (!alone) {
            foreignListener.isOverdue(false, System.nanoTime(), false);
        } else {
            List<String> addresses = List.copyOf(servers);
            List<String> members = present.stream().map(Addresses::hostPort).toList();
            getContext()
                    .pipeToSelf(
                            CompletableFuture.supplyAsync(
                                    () -> transport == null
                                            ? hasForeignListener(addresses, members)
                                            : addresses.stream().anyMatch(transport.endpoint()::isConnected),
                                    getContext().getSystem().dispatchers().lookup(DispatcherSelector.blocking())),
                            (open, e) -> new Probed(open != null && open));
        }
        return this;
    }

    /** @param servers empty if the member has found its cluster by discovery, and has seen no server yet */
    static String absence(Collection<String> servers) {
        return servers.isEmpty()
                ? "the cluster has no server yet: this machine waits for one to join"
                : "no server answers: this machine retries at " + String.join(", ", servers)
                        + ". Its workers wait; they restart if the run goes on without them";
    }

    /** Whether one of the addresses accepts connections but is no member's, under any name. */
    private static boolean hasForeignListener(List<String> addresses, List<String> members) {
        Set<InetSocketAddress> known = members.stream().map(PortProbe::at).collect(Collectors.toSet());
        return addresses.stream()
                .map(PortProbe::at)
                .anyMatch(address -> !known.contains(address) && PortProbe.isListening(address));
    }

    private Behavior<Command> probed(Probed probed) {
        if (foreignListener.isOverdue(alone && probed.open, System.nanoTime(), holding.getAsBoolean())) {
            return stray();
        }
        if (alone && probed.open && client != null && !asking) {
            asking = true;
            String self = Addresses.hostPort(cluster.selfAddress());
            getContext()
                    .pipeToSelf(
                            CompletableFuture.supplyAsync(
                                    () -> ExclusionProbe.isExcluded(seed, self, client),
                                    task -> new Thread(task, "laconic-probe").start()),
                            (excluded, e) -> new Answered(excluded != null && excluded));
        }
        return this;
    }

    private Behavior<Command> answered(Answered answered) {
        asking = false;
        return answered.excluded && !hasServer(cluster) ? stray() : this;
    }

    private Behavior<Command> stray() {
        strayed.run();
        return Behaviors.stopped();
    }
}
