package laconic.actor.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import laconic.node.Message;
import org.junit.jupiter.api.Test;

class FaultClockTest {

    private static final long SECOND = 1_000_000_000L;

    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private final FaultClock hub = clock();
    private final FaultClock worker = clock();

    private FaultClock clock() {
        return new FaultClock(new FaultClock.FirstSteps(2, number -> loaded));
    }

    @Test
    void theClockStartsWithTheLastWorker() {
        assertThat(worker.isReadingDue(0)).isFalse();
        loaded.complete(null);
        assertThat(worker.isReadingDue(0)).isTrue();
        Message first = worker.reading();

        assertThat(hub.onReadingOfWorker(0, first, 0, 5 * SECOND)).isNegative();
        assertThat(hub.onReadingOfWorker(0, first, 0, 6 * SECOND)).isNegative();
        assertThat(hub.nanos()).isNegative();
        assertThat(hub.onReadingOfWorker(1, first, 0, 30 * SECOND)).isZero();
        assertThat(worker.onReadingOfHub(hub.reading())).isNotNegative();
        assertThat(worker.isReadingDue(0)).isFalse();
    }

    @Test
    void aContinuedRunAndItsSuccessorDoNotBeginAgain() {
        hub.onReadingOfWorker(0, worker.reading(), 100 * SECOND, 105 * SECOND);
        assertThat(hub.onReadingOfWorker(1, worker.reading(), 100 * SECOND, 110 * SECOND))
                .isEqualTo(90 * SECOND);
        worker.onReadingOfHub(hub.reading());
        worker.onNewHub();

        assertThat(worker.isReadingDue(0)).isTrue();
        assertThat(clock().onReadingOfWorker(0, worker.reading(), 0, 0)).isGreaterThanOrEqualTo(90 * SECOND);
    }
}
