package laconic.actor.wire;

import akka.cluster.ConfigValidation;
import akka.cluster.Invalid;
import akka.cluster.JoinConfigCompatChecker;
import akka.cluster.Valid$;
import com.typesafe.config.Config;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Refuses a joining member of Laconic's first, incompatible release, with a message that explains how to upgrade. Akka would refuse it
 * anyway, but name only the differing downing provider.
 */
public final class ReleaseChecker extends JoinConfigCompatChecker {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");
    private static final String DOWNING = "akka.cluster.downing-provider-class";
    private static final String FIRST_RELEASE = "akka.cluster.sbr.SplitBrainResolverProvider";

    public static final String TOO_OLD =
            "of release be0df7d, which cannot share a cluster with this one: stop all members of that release,"
                    + " then start this one; it goes on with the runs that their server kept";

    /** Akka calls this constructor by reflection. */
    public ReleaseChecker() {}

    @Override
    public Seq<String> requiredKeys() {
        return CollectionConverters.asScala(List.of(DOWNING)).toList();
    }

    @Override
    public ConfigValidation check(Config other, Config own) {
        if (!other.hasPath(DOWNING) || !other.getString(DOWNING).equals(FIRST_RELEASE)) {
            return Valid$.MODULE$;
        }
        String reason = "refused a member " + TOO_OLD;
        LOG.warn(reason);
        return new Invalid(CollectionConverters.asScala(List.of(reason)).toList());
    }
}
