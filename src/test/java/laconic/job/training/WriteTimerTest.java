package laconic.job.training;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import laconic.compress.coding.Chunks;
import laconic.node.Report;
import org.junit.jupiter.api.Test;

class WriteTimerTest {
    private static final Duration PAST = Duration.ofSeconds(-1);
    private static final Report MODEL = new Report.ModelFile(1, Chunks.of(List.of(new byte[1])));

    private final WriteTimer timer = new WriteTimer();

    @Test
    void aWriteIsOverdueOnlyBetweenItsDeadlineAndItsEnd() {
        assertThat(timer.isOverdue()).isFalse();
        timer.begin(Duration.ofHours(1));
        assertThat(timer.isOverdue()).isFalse();
        timer.begin(PAST);
        assertThat(timer.isOverdue()).isTrue();
        timer.end();
        assertThat(timer.isOverdue()).isFalse();
    }

    @Test
    void aWriterThatComputesIsNotOverdue() {
        Duration timeout = Duration.ofMillis(100);
        timer.begin(timeout);
        timer.isOverdue();
        for (long began = System.nanoTime(); System.nanoTime() - began < 2 * timeout.toNanos(); ) {
            Thread.onSpinWait();
        }
        assertThat(timer.isOverdue()).isFalse();
    }

    @Test
    void eachReportGetsANewDeadline() {
        timer.begin(PAST);
        timer.around(report -> assertThat(timer.isOverdue()).isFalse()).accept(MODEL);
    }

    @Test
    void aWriteThatFailsDoesNotHang() {
        Consumer<Report> recorder = timer.around(report -> {
            timer.begin(PAST);
            throw new IllegalStateException("the disk is full");
        });
        assertThatThrownBy(() -> recorder.accept(MODEL)).hasMessage("the disk is full");
        assertThat(timer.isOverdue()).isFalse();
    }
}
