package laconic.script.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import laconic.node.Plan;
import laconic.process.Timeouts;
import laconic.script.choice.RoundSettings;
import laconic.script.choice.SettingsSchedule;
import laconic.script.message.TimeSpent;

/** Times the rounds of a training loop. The times go to the hub, and they set the time-outs of a stop. */
final class RoundTimes {

    /** If a round is quicker, a requested checkpoint comes one round later, so that all workers hear of it in time. */
    static final long QUICK_ROUND_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Duration LAST_TURN_MAX = Duration.ofMinutes(10);

    /**
     * The last request for steps.
     *
     * @param nanos when it was sent
     * @param roundNanos how long the round before it took
     * @param turnRounds the rounds in which this worker reports every coordinate once
     */
    private record Asked(long nanos, long roundNanos, long turnRounds) {}

    private final int worker;
    private final ModelProcesses machine;
    private final PublishedState published;
    private final AtomicReference<TimeSpent> unreported = new AtomicReference<>(TimeSpent.NONE);
    private volatile Asked asked = new Asked(0, 0, 0);
    private volatile long reportedNanos;

    RoundTimes(int worker, ModelProcesses machine, PublishedState published) {
        this.worker = worker;
        this.machine = machine;
        this.published = published;
    }

    /** @param lastRound null before the loop's first round */
    void onRequest(ScriptRequest.Steps steps, Long lastRound) {
        long now = System.nanoTime();
        asked = new Asked(now, lastRound == null ? QUICK_ROUND_NANOS : now - asked.nanos(), steps.turnRounds());
        JsonNode times = published.times.getAndSet(null);
        if (times != null && reportedNanos != 0) {
            measure(lastRound, times, (now - reportedNanos) / 1e9);
        }
    }

    void onReport() {
        reportedNanos = System.nanoTime();
    }

    /** Records the last round's times. The arrival of the next model ends that round's exchange. */
    private void measure(long round, JsonNode line, double exchange) {
        double trained = line.get("trained").doubleValue();
        double waited = line.get("waited").doubleValue();
        unreported.accumulateAndGet(
                new TimeSpent(1, trained, waited, exchange, PublishedState.figures(line, false)), TimeSpent::plus);
        if (machine.automatic() instanceof SettingsSchedule schedule) {
            double copied = line.get("copied").doubleValue();
            RoundSettings.Times times = new RoundSettings.Times(
                    round, line.get("steps").intValue(), trained, copied, exchange, roundNanos() / 1e9);
            Optional.ofNullable(schedule.onRound(worker, times)).ifPresent(published.notices::add);
        }
    }

    /** The times of the rounds since the last call. */
    TimeSpent take() {
        return unreported.getAndSet(TimeSpent.NONE);
    }

    long roundNanos() {
        return asked.roundNanos();
    }

    int turnRounds() {
        return (int) asked.turnRounds();
    }

    long turnNanos() {
        Asked last = asked;
        return last.turnRounds() * last.roundNanos();
    }

    /** Twice the measured turn, within its limits. */
    Duration lastTurn() {
        return Duration.ofNanos(
                Math.max(Timeouts.current().lastTurn().toNanos(), Math.min(LAST_TURN_MAX.toNanos(), 2 * turnNanos())));
    }

    /** The time-out of a departure or a last checkpoint. */
    long stopNanos() {
        return lastTurn().plus(Timeouts.current().handover()).toNanos()
                + Plan.nanosFor(machine.begun().join().dimension());
    }
}
