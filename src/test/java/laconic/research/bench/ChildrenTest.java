package laconic.research.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests that a benchmark does not wait forever for a child process. */
class ChildrenTest {

    @Test
    void aSilentChildIsKilledWithTheProcessThatHoldsItsOutput() throws Exception {
        Process child = new ProcessBuilder("sh", "-c", "sleep 3600 & echo started; wait").start();
        assertThat(child.inputReader().readLine()).isEqualTo("started");

        assertThatThrownBy(() -> Children.await(child, "gloo", Duration.ZERO, child.inputReader()::readLine))
                .isInstanceOf(IOException.class)
                .hasMessage("gloo has not answered within 0 s, and was killed");
    }

    @Test
    void anAnswerInTimeIsReturned() throws Exception {
        Process child = new ProcessBuilder("echo", "6.3").start();

        assertThat(Children.await(child, "gloo", Children.PATIENCE, child.inputReader()::readLine))
                .isEqualTo("6.3");
    }
}
