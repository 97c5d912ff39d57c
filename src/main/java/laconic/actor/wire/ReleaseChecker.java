package laconic.actor.wire;

import akka.cluster.ConfigValidation;
import akka.cluster.Invalid;
import akka.cluster.JoinConfigCompatChecker;
import com.typesafe.config.Config;
import java.util.List;
import laconic.network.Release;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/** Refuses a joining member of another {@link Release}. */
public final class ReleaseChecker extends JoinConfigCompatChecker {

    /** The key of {@link Release#NUMBER}. */
    static final String KEY = "akka.cluster.app-version";

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");

    /** Akka calls this constructor by reflection. */
    public ReleaseChecker() {}

    @Override
    public Seq<String> requiredKeys() {
        return CollectionConverters.asScala(List.of(KEY)).toList();
    }

    @Override
    public ConfigValidation check(Config other, Config own) {
        ConfigValidation result = JoinConfigCompatChecker.fullMatch(requiredKeys(), other, own);
        if (result instanceof Invalid) {
            LOG.warn("refused a member that {}", Release.OTHER);
        }
        return result;
    }
}
