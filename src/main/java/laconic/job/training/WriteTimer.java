package laconic.job.training;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Consumer;
import laconic.node.Report;
import laconic.process.Timeouts;

/** Tells another thread whether a write to a run directory hangs. */
public final class WriteTimer {

    /** The slowest disk that counts as healthy. */
    private static final long BYTES_A_SECOND = 1 << 20;

    /** Empty between two writes. */
    private volatile OptionalLong deadline = OptionalLong.empty();

    public boolean isOverdue() {
        return deadline.stream().anyMatch(nanos -> System.nanoTime() - nanos > 0);
    }

    Consumer<Report> around(Consumer<Report> recorder) {
        return report -> {
            long bytes =
                    report instanceof Report.ModelFile model ? model.content().length() : 0;
            begin(
                    report instanceof Report.Finished
                            ? Timeouts.current().checkpoint()
                            : Timeouts.current().disk().plusSeconds(bytes / BYTES_A_SECOND));
            try {
                recorder.accept(report);
            } finally {
                end();
            }
        };
    }

    void begin(Duration timeout) {
        deadline = OptionalLong.of(System.nanoTime() + timeout.toNanos());
    }

    void end() {
        deadline = OptionalLong.empty();
    }
}
