package laconic.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SharedProgressTest {
    private final SharedProgress progress = new SharedProgress(0);

    private Optional<String> due(String line, int machines, long millis) {
        return progress.due(
                () -> Optional.ofNullable(line),
                machines,
                Duration.ofMillis(millis).toNanos());
    }

    @Test
    void aChangedLineIsSentEveryTwoSeconds() {
        assertThat(due(null, 3, 2000)).isEmpty();
        assertThat(due("step 1", 3, 4000)).contains("step 1");
        assertThat(due("step 2", 3, 5999)).isEmpty();
        assertThat(due("step 2", 3, 6000)).contains("step 2");
        assertThat(due("step 2", 3, 60_000)).isEmpty();
    }

    @Test
    void manyMachinesGetTheLineLessOften() {
        assertThat(due("step 1", 40, 19_999)).isEmpty();
        assertThat(due("step 1", 40, 20_000)).contains("step 1");
    }
}
