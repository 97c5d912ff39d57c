package laconic.cluster.member;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorSystem;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.DowningProvider;
import akka.cluster.Member;
import akka.cluster.UniqueAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;

/**
 * Who stays in a cluster after a loss: the side with the server goes on, always. Every member removes whoever is silent for too
 * long, and none ends itself, so that lost workers, however many and however fast, cost a healthy member nothing. Workers are
 * patient with a silent server, which may only pause: if it returns, nothing has happened.
 *
 * <p>Members that were cut off have a cluster of their own without a server, and go back by themselves ({@link ServerWatch}).
 * Akka's own strategies count members instead, or remove all when losses follow each other quickly. They protect singletons,
 * of which there are none here: a run belongs to who has its directory.
 */
public class KeepServer extends DowningProvider {

    /** How long a member that the failure detector calls unreachable may be so. */
    static final String TIMEOUT = "laconic.removal.patience";

    /** Likewise for a server, where no other server is there. */
    static final String TIMEOUT_WITH_SERVER = "laconic.removal.patience-with-server";

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");

    /** Akka looks for this constructor. */
    public KeepServer(ActorSystem system) {}

    @Override
    public FiniteDuration downRemovalMargin() {
        return scala.concurrent.duration.Duration.Zero();
    }

    @Override
    public Option<Props> downingActorProps() {
        return Option.apply(Props.create(Removing.class, Removing::new));
    }

    /** Whether a member is a server. */
    static boolean isServer(Member member) {
        return member.hasRole(MemberConfig.Role.SERVER.configName());
    }

    /**
     * Who has been silent for how long.
     *
     * @param <M> a member
     */
    static final class Unreachability<M> {

        private final long timeout;
        private final long timeoutWithServer;
        private Map<M, Long> since = Map.of();

        Unreachability(Duration timeout, Duration timeoutWithServer) {
            this.timeout = timeout.toNanos();
            this.timeoutWithServer = timeoutWithServer.toNanos();
        }

        /**
         * Whom to remove now.
         *
         * @param now any clock, in nanoseconds
         * @param silent the members that are silent at this moment
         * @param servers those of them that are servers
         * @param served whether a server is there
         */
        List<M> overdue(long now, List<M> silent, Set<M> servers, boolean served) {
            Map<M, Long> still = new HashMap<>();
            silent.forEach(member -> still.put(member, since.getOrDefault(member, now)));
            since = still;
            return silent.stream()
                    .filter(member -> now - still.get(member)
                            >= (served || !servers.contains(member) ? timeout : timeoutWithServer))
                    .toList();
        }
    }

    private static final class Removing extends AbstractActorWithTimers {

        private static final Duration EVERY = Duration.ofMillis(500);

        private final Cluster cluster = Cluster.get(getContext().getSystem());
        private final Unreachability<UniqueAddress> unreachability;
        private List<UniqueAddress> told = List.of();

        Removing() {
            var config = getContext().getSystem().settings().config();
            unreachability = new Unreachability<>(config.getDuration(TIMEOUT), config.getDuration(TIMEOUT_WITH_SERVER));
            getTimers().startTimerWithFixedDelay(EVERY, EVERY, EVERY);
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder().matchEquals(EVERY, tick -> look()).build();
        }

        private void look() {
            ClusterEvent.CurrentClusterState state = cluster.state();
            List<Member> silent =
                    state.getUnreachable().stream().sorted(Member.ordering()).toList();
            Set<UniqueAddress> servers = silent.stream()
                    .filter(KeepServer::isServer)
                    .map(Member::uniqueAddress)
                    .collect(Collectors.toSet());
            boolean served = StreamSupport.stream(state.getMembers().spliterator(), false)
                    .anyMatch(member -> isServer(member) && !servers.contains(member.uniqueAddress()));
            List<UniqueAddress> overdue = unreachability.overdue(
                    System.nanoTime(),
                    silent.stream().map(Member::uniqueAddress).toList(),
                    servers,
                    served);
            // Until all others agree, which may take a while, they are said to be down again and again.
            overdue.forEach(member -> cluster.down(member.address()));
            overdue.stream()
                    .filter(member -> !told.contains(member))
                    .forEach(member -> LOG.warn(
                            "{} missed too many heartbeats and is removed",
                            member.address().hostPort()));
            told = overdue;
        }
    }
}
