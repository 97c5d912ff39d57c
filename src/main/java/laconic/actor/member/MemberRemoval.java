package laconic.actor.member;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorSystem;
import akka.actor.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.Cluster;
import akka.cluster.DowningProvider;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import laconic.actor.protocol.Addresses;
import laconic.actor.wire.AkkaInternals;
import laconic.actor.wire.EndpointTransport;
import laconic.actor.wire.LinkFailureDetector;
import laconic.network.routing.Endpoint;
import laconic.network.routing.ServerEndpoint;
import laconic.network.routing.WorkerEndpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;

/**
 * Akka downing provider that removes members which stay unreachable, so that after a partition the side with the server always survives. No
 * member downs itself unless the server has removed it, so losing any number of workers never stops a healthy member. An unreachable server gets a longer time-out, because
 * it may only be paused.
 *
 * <p>With a token the links decide whether a machine is there. The server removes a member as soon as its link has ended, and
 * {@link LinkFailureDetector} keeps a member whose link lasts. Akka sends a removed member nothing, so the server's endpoint tells that member when
 * it is back. The first machine relays the others' heartbeats, so they do not remove each other while it is away.
 *
 * <p>Members that were cut off form a cluster without a server, and rejoin by themselves ({@link ServerWatch}). Akka's own strategies count
 * members, or remove all of them after losses in quick succession. They protect cluster singletons, which Laconic does not have: a run
 * belongs to the server that has its directory.
 */
public final class MemberRemoval extends DowningProvider {

    /** Key of the time for which a member may be unreachable before it is removed. */
    static final String TIMEOUT = "laconic.removal.patience";

    /** Key of that time for a server, if no other server is reachable. */
    static final String TIMEOUT_WITH_SERVER = "laconic.removal.patience-with-server";

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");

    /** Akka calls this constructor by reflection. */
    public MemberRemoval(ActorSystem system) {}

    @Override
    public FiniteDuration downRemovalMargin() {
        return scala.concurrent.duration.Duration.Zero();
    }

    @Override
    public Option<Props> downingActorProps() {
        return Option.apply(Props.create(DowningActor.class, DowningActor::new));
    }

    static boolean isServer(Member member) {
        return member.hasRole(MemberConfig.Role.SERVER.configName());
    }

    /** Tracks for how long each member has been unreachable. */
    static final class Unreachability<M> {

        private final long timeout;
        private final long timeoutWithServer;
        private Map<M, Long> since = Map.of();

        Unreachability(Duration timeout, Duration timeoutWithServer) {
            this.timeout = timeout.toNanos();
            this.timeoutWithServer = timeoutWithServer.toNanos();
        }

        /**
         * Returns the members to remove now.
         *
         * @param now any clock, in nanoseconds
         * @param silent the members that are unreachable now
         * @param servers the servers among them
         * @param serverReachable whether any server is reachable
         */
        List<M> overdue(long now, List<M> silent, Set<M> servers, boolean serverReachable) {
            Map<M, Long> still = new HashMap<>();
            silent.forEach(member -> still.put(member, since.getOrDefault(member, now)));
            since = still;
            return silent.stream()
                    .filter(member -> now - still.get(member)
                            >= (serverReachable || !servers.contains(member) ? timeout : timeoutWithServer))
                    .toList();
        }
    }

    private static final class DowningActor extends AbstractActorWithTimers {

        private static final Duration EVERY = Duration.ofMillis(500);
        private static final long HEARTBEATS_RESUME_NANOS = 10_000_000_000L;

        private final ActorSystem system = getContext().getSystem();
        private final Cluster cluster = Cluster.get(system);
        private final Unreachability<UniqueAddress> unreachability;

        private final Set<UniqueAddress> everConnected = new HashSet<>();
        /** The members that were removed without a connection, and may not know it. */
        private final Set<UniqueAddress> unaware = new HashSet<>();

        private List<UniqueAddress> logged = List.of();

        DowningActor() {
            var config = system.settings().config();
            unreachability = new Unreachability<>(config.getDuration(TIMEOUT), config.getDuration(TIMEOUT_WITH_SERVER));

            getTimers().startTimerWithFixedDelay(EVERY, EVERY, EVERY);
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .matchEquals(EVERY, tick -> {
                        EndpointTransport transport = EndpointTransport.of(Adapter.toTyped(system));
                        Endpoint endpoint = transport == null ? null : transport.endpoint();
                        if (endpoint != null) {
                            LinkFailureDetector.connectAll(cluster, endpoint);
                        }
                        if (endpoint != null && isServer(cluster.selfMember())) {
                            removeDisconnected(endpoint);
                        }

                        if (endpoint instanceof WorkerEndpoint worker) {
                            worker.takeSurvivors().ifPresent(this::removeAllBut);
                            if (worker.takeRemoval(incarnation(cluster.selfUniqueAddress()))) {
                                cluster.down(cluster.selfAddress());
                            }
                        }
                        downOverdue(endpoint);
                    })
                    .build();
        }

        /** A new leader's server can join only when the lost members are removed. Its joining removes the former server. */
        private void removeAllBut(Set<String> endpoints) {
            for (Member member : cluster.state().getMembers()) {
                if (!isServer(member)
                        && !endpoints.contains(member.address().host().get())) {
                    LOG.info("{} has not reached the new leader and is removed", Addresses.hostPort(member.address()));
                    removeNow(member.uniqueAddress());
                }
            }
        }

        private void removeNow(UniqueAddress member) {
            AkkaInternals.quarantine(system, member);
            cluster.down(member.address());
        }

        private void removeDisconnected(Endpoint endpoint) {
            List<UniqueAddress> up = StreamSupport.stream(
                            cluster.state().getMembers().spliterator(), false)
                    .filter(member -> member.status() == MemberStatus.up())
                    .map(Member::uniqueAddress)
                    .toList();
            List<UniqueAddress> connected = up.stream()
                    .filter(member -> endpoint.isConnected(Addresses.hostPort(member.address())))
                    .toList();
            everConnected.retainAll(up);
            everConnected.addAll(connected);
            List<UniqueAddress> gone = everConnected.stream()
                    .filter(member -> !connected.contains(member))
                    .toList();
            for (UniqueAddress member : gone) {
                LOG.info("{} has lost its link and is removed", Addresses.hostPort(member.address()));
                everConnected.remove(member);
                unaware.add(member);
                removeNow(member);
            }
            if (endpoint instanceof ServerEndpoint server) {
                unaware.removeIf(
                        member -> server.tellRemoved(member.address().host().get(), incarnation(member)));
            }
        }

        private static String incarnation(UniqueAddress member) {
            return Long.toString(member.longUid());
        }

        private void downOverdue(Endpoint endpoint) {
            boolean hearsAll = endpoint == null || endpoint.hasRelaySince(System.nanoTime() - HEARTBEATS_RESUME_NANOS);
            List<Member> silent = cluster.state().getUnreachable().stream()
                    .filter(member -> hearsAll || member.address().host().contains(endpoint.serverName()))
                    .sorted(Member.ordering())
                    .toList();
            Set<UniqueAddress> servers = silent.stream()
                    .filter(MemberRemoval::isServer)
                    .map(Member::uniqueAddress)
                    .collect(Collectors.toSet());
            List<UniqueAddress> overdue = unreachability.overdue(
                    System.nanoTime(),
                    silent.stream().map(Member::uniqueAddress).toList(),
                    servers,
                    ServerWatch.hasServer(cluster));
            // Downing is repeated until all other members agree, which may take a while.
            overdue.forEach(member -> cluster.down(member.address()));
            overdue.stream()
                    .filter(member -> !logged.contains(member))
                    .forEach(member -> LOG.info(
                            "{} missed too many heartbeats and is removed", Addresses.hostPort(member.address())));
            logged = overdue;
        }
    }
}
