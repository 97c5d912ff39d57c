package laconic.job.status;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import laconic.network.ClusterException;
import laconic.network.call.Caller;
import laconic.network.call.Poll;
import laconic.network.call.RunCall;
import laconic.process.Timeouts;

/** Finds the machine that leads a run, for the commands that see and steer that run. */
public record LeaderSearch(Caller caller) {

    /** A request to the leader at an address. */
    @FunctionalInterface
    public interface Request {
        void make(String address) throws IOException;
    }

    private static final long RETRY_MILLIS = 1000;

    /** Standbys answer also during an election. If all have been silent for so long, they have ended. */
    private static final Duration GONE = Timeouts.current().reply();

    private Poll<RunStatus> poll() throws ClusterException, InterruptedException {
        Poll<RunStatus> poll =
                Poll.of(caller, RunCall.STATUS, (in, out) -> RunStatus.read(in), status -> status.leader() != null);
        poll.requireAdmission(caller.token());
        return poll;
    }

    private static Optional<Map.Entry<String, RunStatus>> leaderIn(Poll<RunStatus> poll) {
        return poll.answers().entrySet().stream()
                .filter(each -> each.getValue().leader() != null)
                .findFirst();
    }

    /** The leader's status, or else a standby's. */
    public RunStatus status() throws ClusterException, InterruptedException {
        Poll<RunStatus> poll = poll();
        return leaderIn(poll)
                .map(Map.Entry::getValue)
                .or(() -> poll.answers().values().stream().findFirst())
                .orElseThrow(() -> ClusterException.notFinished("no run answers (" + poll.obstacles()
                        + "); the run has ended or is not started, or this computer cannot reach it"));
    }

    /** As {@link #request}, for the leader's status. */
    public RunStatus leadersStatus(Duration timeout, String advice) throws ClusterException, InterruptedException {
        return search(address -> {}, timeout, false, advice);
    }

    /**
     * Makes the request until a leader has answered it. An election may be going on.
     *
     * @param timeout after which no further attempt begins
     * @param advice ends the sentence if no leader answers
     */
    public void request(Request request, Duration timeout, String advice)
            throws ClusterException, InterruptedException {
        search(request, timeout, false, advice);
    }

    /**
     * As {@link #request}, for an answer that lasts as long as the run.
     *
     * @param timeout counts from the last moment at which a leader was there
     */
    public void follow(Request request, Duration timeout) throws ClusterException, InterruptedException {
        search(request, timeout, true, "");
    }

    private RunStatus search(Request request, Duration timeout, boolean follows, String advice)
            throws ClusterException, InterruptedException {
        String obstacle;
        long since = System.nanoTime();
        OptionalLong heardStandby = OptionalLong.empty();
        do {
            Poll<RunStatus> poll = poll();
            obstacle = poll.answers().values().stream()
                    .findFirst()
                    .map(status -> "the run waits for " + status.waitsFor())
                    .orElseGet(poll::obstacles);
            Optional<Map.Entry<String, RunStatus>> leader = leaderIn(poll);
            long began = System.nanoTime();
            if (poll.answers().size() > (leader.isPresent() ? 1 : 0)) {
                heardStandby = OptionalLong.of(began);
            } else if (leader.isEmpty() && heardStandby.isPresent() && isOver(heardStandby.getAsLong(), GONE)) {
                throw ClusterException.notFinished(
                        "the run has ended or has lost all its machines: no standby answers any more (" + obstacle + ")"
                                + advice);
            }
            try {
                if (leader.isPresent()) {
                    request.make(leader.get().getKey());
                    return leader.get().getValue();
                }
            } catch (IOException e) {
                obstacle = leader.get().getKey() + ": " + e.getMessage();
                if (follows && isOver(began, Duration.ofMillis(RETRY_MILLIS))) {
                    since = System.nanoTime();
                    heardStandby = heardStandby.isPresent() ? OptionalLong.of(since) : heardStandby;
                }
            }
            Thread.sleep(RETRY_MILLIS);
        } while (!isOver(since, timeout));
        throw ClusterException.notFinished(
                "no leader has answered within " + timeout.toSeconds() + " s (" + obstacle + ")" + advice);
    }

    private static boolean isOver(long sinceNanos, Duration time) {
        return System.nanoTime() - sinceNanos >= time.toNanos();
    }
}
