package laconic.research.bench;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import laconic.node.Report;

/**
 * Times the rounds in the second half of a run; the first half is warm-up. What follows the last round, such as sending the model, is not
 * timed.
 */
final class Stopwatch implements Consumer<Report> {

    private record Reading(long rounds, long nanos, Duration processor) {}

    private final int rounds;
    private final Supplier<Duration> processor;
    private final Runnable mark;
    private Reading first;
    private Reading last;

    /** @param mark runs when the timed rounds begin, and when they end */
    Stopwatch(int rounds, Supplier<Duration> processor, Runnable mark) {
        this.rounds = rounds;
        this.processor = processor;
        this.mark = mark;
    }

    /** A server reports every round, so the last tenth and the evaluation are left out. Peers report only at evaluations. */
    @Override
    public void accept(Report report) {
        long done = report instanceof Report.RoundClosed closed && closed.round() >= rounds / 2
                ? closed.round() + 1
                : report instanceof Report.Evaluated evaluated ? evaluated.row().round() : -1;
        if (first == null && done >= rounds / 2) {
            first = read(done);
        } else if (first != null && last == null && done >= rounds - rounds / 10) {
            last = read(done);
        }
    }

    private Reading read(long done) {
        mark.run();
        return new Reading(done, System.nanoTime(), processor.get());
    }

    /** Milliseconds of a round; NaN if the run has ended early. */
    double wall() {
        return last == null ? Double.NaN : (last.nanos - first.nanos) / 1e6 / (last.rounds - first.rounds);
    }

    /** Milliseconds of processor time for a round; NaN if the run has ended early. */
    double processor() {
        return last == null
                ? Double.NaN
                : last.processor.minus(first.processor).toNanos() / 1e6 / (last.rounds - first.rounds);
    }
}
