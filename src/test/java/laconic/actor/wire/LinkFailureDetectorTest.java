package laconic.actor.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkFailureDetectorTest {

    private final LinkFailureDetector detector = new LinkFailureDetector(
            ConfigFactory.parseString("acceptable-heartbeat-pause = 10s, heartbeat-interval = 3s"), null);

    @ParameterizedTest
    @CsvSource({"false, 12, true", "false, 14, false", "true, 14, true", "true, 50, true", "true, 53, false"})
    void aLastingLinkOutweighsOverdueHeartbeatsButNotForEver(boolean lasts, int seconds, boolean isAvailable) {
        detector.follow(since -> lasts);
        long before = System.nanoTime();
        detector.heartbeat();
        long now = isAvailable ? before : System.nanoTime();

        assertThat(detector.isAvailableAt(now + TimeUnit.SECONDS.toNanos(seconds)))
                .isEqualTo(isAvailable);
    }
}
