package laconic.script.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the time-outs for idle, busy and slow script processes. */
class WatchdogTest {

    /** A process that never replies, with an activity count that the test sets. */
    private static final class Silent implements ProcessSource {

        private final int signsMax;
        private int signs;

        private Silent(int signsMax) {
            this.signsMax = signsMax;
        }

        @Override
        public long activityCounter() {
            signs = Math.min(signs + 1, signsMax);
            return signs;
        }

        @Override
        public boolean isAlive() {
            return true;
        }

        @Override
        public Path folder() {
            throw new AssertionError();
        }

        @Override
        public SocketChannel connect(Path own, Watchdog timeout) {
            throw new AssertionError();
        }

        @Override
        public String describeExit() {
            throw new AssertionError();
        }

        @Override
        public List<String> output() {
            throw new AssertionError();
        }

        @Override
        public boolean end(boolean atOnce) {
            throw new AssertionError();
        }

        @Override
        public String toString() {
            return "it";
        }
    }

    @Test
    void whoDoesNothingIsGivenUpBeforeWhoIsBusy() throws IOException {
        try (Watchdog timeout = new Watchdog(Duration.ofMillis(16))) {
            Silent stuck = new Silent(20);
            Silent busy = new Silent(Integer.MAX_VALUE);
            assertThatThrownBy(() -> wait(timeout, stuck)).hasMessage("it did nothing for 1 s");
            assertThatThrownBy(() -> wait(timeout, busy)).hasMessage("it was busy for 1 s and said nothing");
            assertThat(busy.signs).isEqualTo(8 * 15);
        }
    }

    @Test
    void aLoopThatSpinsInAStepGetsOnlyItsLimit() throws IOException {
        try (Watchdog timeout = new Watchdog(Duration.ofMillis(16))) {
            Silent spinning = new Silent(Integer.MAX_VALUE);
            timeout.onTraining(true);
            assertThatThrownBy(() -> wait(timeout, spinning)).hasMessage("it was busy for 1 s and said nothing");
            assertThat(spinning.signs).isEqualTo(8);
        }
    }

    private static void wait(Watchdog timeout, ProcessSource origin) throws IOException, ProcessGoneException {
        Pipe pipe = Pipe.open();
        pipe.source().configureBlocking(false);
        timeout.await(pipe.source(), SelectionKey.OP_READ, origin);
    }

    @Test
    void whoAnswersSlowlyIsWaitedForLonger() throws IOException {
        try (Watchdog timeout = new Watchdog(Duration.ofSeconds(10))) {
            assertThat(timeout.limitMillis()).isEqualTo(10_000);
            for (int k = 0; k < 100; k++) {
                timeout.recordReplyTime(500);
            }
            assertThat(timeout.limitMillis()).isEqualTo(10_000);
            for (int k = 0; k < 16; k++) {
                timeout.recordReplyTime(3_000);
            }
            assertThat(timeout.limitMillis()).isEqualTo(30_000);
        }
    }
}
