package laconic.actor.wire;

import akka.cluster.ConfigValidation;
import akka.cluster.JoinConfigCompatChecker;
import com.typesafe.config.Config;
import java.util.List;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Refuses a joining member whose maximum Akka frame size differs from the cluster's: an oversized frame would be dropped on every retry.
 */
public final class FrameSizeChecker extends JoinConfigCompatChecker {

    /** Akka calls this constructor by reflection. */
    public FrameSizeChecker() {}

    @Override
    public Seq<String> requiredKeys() {
        return CollectionConverters.asScala(List.of("akka.remote.artery.advanced.maximum-frame-size"))
                .toList();
    }

    @Override
    public ConfigValidation check(Config joining, Config cluster) {
        return JoinConfigCompatChecker.fullMatch(requiredKeys(), joining, cluster);
    }
}
