package laconic.job;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Tells whether a leader can still work. Its disk must take a small write every few seconds, and no write of its results may hang. */
final class Health {

    /** @param hangs false for a disk that answers with an error. The run's own writes then fail, too */
    record Obstacle(String sentence, boolean hangs) {}

    static final Duration INTERVAL = Duration.ofSeconds(2);

    private final Host<?> host;
    private final Steps steps;
    private final ServerPort server;
    private final Duration timeout;

    private CompletableFuture<Optional<Obstacle>> probe = Steps.done(Optional.empty());
    private long probed;
    private boolean isOverdue;
    private OptionalLong awaitedSince = OptionalLong.empty();

    Health(Host<?> host, Steps steps, ServerPort server, Duration timeout) {
        this.host = host;
        this.steps = steps;
        this.server = server;
        this.timeout = timeout;
    }

    /** Call it at each {@link #INTERVAL}. */
    Optional<Obstacle> check() {
        boolean wasOverdue = isOverdue;
        isOverdue = server.isRecordingBlocked() || !probe.isDone() && host.now() - probed >= timeout.toNanos();
        if (wasOverdue && isOverdue) { // A process that was only paused has finished its write by the second check.
            return Optional.of(hanging("its run directory"));
        }
        Optional<Obstacle> last = probe.getNow(Optional.empty());
        if (probe.isDone()) {
            probed = host.now();
            probe = steps.watch(server.probeDisk()).handle((written, failure) -> refusal(failure));
        }
        return last;
    }

    /** After a run has failed: whether the disk has caused that. */
    CompletableFuture<Optional<Obstacle>> checkAtOnce() {
        return steps.call("write to its run directory", timeout, server.probeDisk())
                .handle((written, failure) -> refusal(failure));
    }

    /** A write hangs, and the run waits for it, because no standby is there. */
    void beginWait() {
        awaitedSince = OptionalLong.of(host.now());
    }

    void endWait() {
        awaitedSince = OptionalLong.empty();
    }

    boolean isAwaited() {
        return awaitedSince.isPresent();
    }

    boolean isAwaitedFor(Duration time) {
        return isAwaited() && host.now() - awaitedSince.getAsLong() >= time.toNanos();
    }

    Obstacle hanging(String place) {
        return new Obstacle("a write to " + place + " has taken more than " + timeout.toSeconds() + " s", true);
    }

    private static Optional<Obstacle> refusal(Throwable failure) {
        return Optional.ofNullable(failure)
                .map(each -> new Obstacle(Failure.of(each).getMessage(), false));
    }
}
