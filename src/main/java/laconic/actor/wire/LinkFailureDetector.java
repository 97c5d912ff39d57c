package laconic.actor.wire;

import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.event.EventStream;
import akka.remote.FailureDetector;
import com.typesafe.config.Config;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import laconic.actor.protocol.Addresses;
import laconic.network.routing.Endpoint;

/**
 * Akka's failure detector for one member in a run with a token. It follows the endpoint's verdict: while the link towards the member lasts,
 * overdue heartbeats do not make that member unreachable. They only wait behind an outage, or behind a model on a slow link.
 */
public final class LinkFailureDetector implements FailureDetector {

    /** A member may also end within a live process. A heartbeat and its answer cross four links, each of which may have an outage. */
    private static final int SILENCES_MAX = 4;

    private final long silenceNanos;

    private volatile LongPredicate isConnectedSince = nanos -> false;
    private volatile OptionalLong lastHeartbeat = OptionalLong.empty();

    /** Akka calls this constructor by reflection. */
    public LinkFailureDetector(Config settings, EventStream events) {
        silenceNanos = settings.getDuration("acceptable-heartbeat-pause")
                .plus(settings.getDuration("heartbeat-interval"))
                .toNanos();
    }

    /** Makes the detectors of the cluster's present members follow this endpoint. Akka makes a detector without telling it its member. */
    public static void connectAll(Cluster cluster, Endpoint endpoint) {
        for (Member member : cluster.state().getMembers()) {
            String name = Addresses.hostPort(member.address());
            if (AkkaInternals.failureDetector(cluster, member.address()) instanceof LinkFailureDetector detector) {
                detector.follow(nanos -> endpoint.isConnectedSince(name, nanos));
            }
        }
    }

    void follow(LongPredicate verdict) {
        isConnectedSince = verdict;
    }

    @Override
    public boolean isAvailable() {
        return isAvailableAt(System.nanoTime());
    }

    boolean isAvailableAt(long now) {
        long heard = lastHeartbeat.orElse(now);
        return now - heard < silenceNanos || now - heard < SILENCES_MAX * silenceNanos && isConnectedSince.test(heard);
    }

    @Override
    public boolean isMonitoring() {
        return lastHeartbeat.isPresent();
    }

    @Override
    public void heartbeat() {
        lastHeartbeat = OptionalLong.of(System.nanoTime());
    }
}
