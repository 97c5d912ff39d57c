package laconic.cluster.member;

import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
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
import laconic.cluster.protocol.Addresses;
import laconic.cluster.tls.PortProbe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether a member that hosts nodes has a server. Without one it is not ready, and says so. It waits for the server to come into
 * its cluster, and keeps what it hosts. Where a server is there all the while but does not come, it is in another cluster: it
 * was cut off from this one, or started without knowing it. Then this member has to join anew.
 */
final class ServerWatch extends AbstractBehavior<ServerWatch.Command> {

    /** What it is told. */
    sealed interface Command permits Tick, Probed {}

    private enum Tick implements Command {
        NOW
    }

    /** Whether anybody listens where a server should be. */
    private record Probed(boolean open) implements Command {}

    /** For how long somebody has listened where a server should be, while this member has none. */
    static final class Strangers {

        private static final int HOLDING = 3;
        private final long timeout;
        private boolean there;
        private long since;

        Strangers(long timeout) {
            this.timeout = timeout;
        }

        /**
         * @param holding whether this member would lose what it holds, and so is more patient
         * @return whether they have been there for too long
         */
        boolean are(boolean now, long nanos, boolean holding) {
            since = there ? since : nanos;
            there = now;
            return there && nanos - since >= (holding ? HOLDING : 1) * timeout;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    private static final Duration EVERY = Duration.ofSeconds(1);

    /** Longer than a server needs to find the members that it knew, and to be let in. */
    static final String STRAY_AFTER = "laconic.removal.stray-after";

    private final Cluster cluster;
    private final Set<String> servers = new TreeSet<>();
    private final BooleanSupplier holding;
    private final Runnable strayed;
    private final Strangers strangers;
    private boolean alone;

    private ServerWatch(
            ActorContext<Command> context, Collection<String> seeds, BooleanSupplier holding, Runnable strayed) {
        super(context);
        this.holding = holding;
        this.strayed = strayed;
        servers.addAll(seeds);
        cluster = Cluster.get(Adapter.toClassic(context.getSystem()));
        strangers = new Strangers(
                context.getSystem().settings().config().getDuration(STRAY_AFTER).toNanos());
    }

    /**
     * @param seeds where a server may be, as host:port
     * @param holding whether this member has nodes of a run
     * @param strayed told, once, that this member should join anew
     */
    static Behavior<Command> create(Collection<String> seeds, BooleanSupplier holding, Runnable strayed) {
        return Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(Tick.NOW, EVERY);
            return Behaviors.setup(context -> new ServerWatch(context, seeds, holding, strayed));
        });
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Tick.class, look -> look())
                .onMessage(Probed.class, this::probed)
                .build();
    }

    /** Whether a server can be reached. */
    static boolean served(Cluster cluster) {
        return reachable(cluster.state()).anyMatch(KeepServer::isServer);
    }

    private static Stream<Member> reachable(ClusterEvent.CurrentClusterState state) {
        return StreamSupport.stream(state.getMembers().spliterator(), false)
                .filter(member -> !state.getUnreachable().contains(member));
    }

    private Behavior<Command> look() {
        if (!cluster.selfMember().status().equals(MemberStatus.up())) {
            return this;
        }
        List<Member> there = reachable(cluster.state()).toList();
        List<String> up = there.stream()
                .filter(KeepServer::isServer)
                .map(Addresses::hostPort)
                .toList();
        servers.addAll(up);
        if (up.isEmpty() && !alone) {
            LOG.warn(
                    "no server answers: this member is not ready. It keeps its workers and peers, and retries at {}",
                    servers);
        } else if (!up.isEmpty() && alone) {
            LOG.info("the server {} is there", up.get(0));
        }
        alone = up.isEmpty();
        if (!alone) {
            strangers.are(false, System.nanoTime(), false);
        } else {
            List<String> addresses = List.copyOf(servers);
            List<String> members = there.stream().map(Addresses::hostPort).toList();
            getContext()
                    .pipeToSelf(
                            CompletableFuture.supplyAsync(
                                    () -> stranger(addresses, members),
                                    getContext().getSystem().dispatchers().lookup(DispatcherSelector.blocking())),
                            (open, e) -> new Probed(open != null && open));
        }
        return this;
    }

    /** Whether somebody listens at one of these doors who is none of the members, by whatever name. */
    private static boolean stranger(List<String> addresses, List<String> members) {
        Set<InetSocketAddress> known = members.stream().map(PortProbe::at).collect(Collectors.toSet());
        return addresses.stream()
                .map(PortProbe::at)
                .anyMatch(address -> !known.contains(address) && PortProbe.listens(address));
    }

    private Behavior<Command> probed(Probed probed) {
        if (strangers.are(alone && probed.open, System.nanoTime(), holding.getAsBoolean())) {
            strayed.run();
            return Behaviors.stopped();
        }
        return this;
    }
}
