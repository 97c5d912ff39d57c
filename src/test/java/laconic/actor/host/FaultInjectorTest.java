package laconic.actor.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import laconic.experiment.Experiment;
import laconic.node.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the fault {@code bandwidth} in a run without a token. Node 2 is the server. */
class FaultInjectorTest {

    private static final long SECOND = 1_000_000_000L;

    /** It has 3200 bits. */
    private static final Message MESSAGE = new Message.RecallReply(0, 1, 0, new double[50]);

    private static FaultInjector injector(int node, String way) {
        String text =
                "workers = 2, problem { type = mean-estimation, dimension = 5 }, method { type = gd, step = 0.5 },"
                        + " faults.bandwidth = [{ nodes = [worker-0], rate = 3.2 kbit, way = " + way
                        + ", at = 10s, back = 20s }]";
        Experiment experiment = Experiment.parse(text, "a test", Path.of(""), List.of());
        return new InjectedFaults(experiment.faults(), 1).of(node, 2, 0);
    }

    @Test
    void theEndOfALimitLetsWaitingMessagesPass() {
        FaultInjector injector = injector(0, "out");

        assertThat(LongStream.of(19, 19, 19, 20).map(now -> injector.transferNanos(2, MESSAGE, now * SECOND)))
                .containsExactly(SECOND, SECOND, SECOND, 0L);
    }

    @ParameterizedTest
    @CsvSource({"out, 0, 2, 1", "in, 0, 2, 0", "in, 2, 0, 1", "out, 2, 0, 0", "both, 2, 1, 0", "both, 1, 2, 0"})
    void messagesWaitForEachOtherOnlyOnALimitedLinkAndWhileTheLimitLasts(String way, int from, int to, int seconds) {
        FaultInjector injector = injector(from, way);

        assertThat(LongStream.of(9, 10, 10, 20).map(now -> injector.transferNanos(to, MESSAGE, now * SECOND)))
                .containsExactly(0L, seconds * SECOND, 2 * seconds * SECOND, 0L);
    }
}
