package laconic.job.status;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import laconic.network.ClusterException;
import laconic.network.call.Caller;
import laconic.network.call.Poll;
import laconic.network.call.RunCall;

/** Finds the machine that leads a run, for the commands that see and steer that run. */
public record LeaderSearch(Caller caller) {

    /** A request to the leader at an address. */
    @FunctionalInterface
    public interface Request {
        void make(String address) throws IOException;
    }

    private static final long RETRY_MILLIS = 1000;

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

    /**
     * Makes the request until a leader has answered it. An election may be going on.
     *
     * @param timeout counts from the last moment at which a leader was there
     * @param advice ends the sentence if no leader answers
     */
    public void request(Request request, Duration timeout, String advice)
            throws ClusterException, InterruptedException {
        String obstacle;
        long since = System.nanoTime();
        do {
            Poll<RunStatus> poll = poll();
            obstacle = poll.answers().values().stream()
                    .findFirst()
                    .map(status -> "the run waits for " + status.waitsFor())
                    .orElseGet(poll::obstacles);
            Optional<String> leader = leaderIn(poll).map(Map.Entry::getKey);
            long began = System.nanoTime();
            try {
                if (leader.isPresent()) {
                    request.make(leader.get());
                    return;
                }
            } catch (IOException e) {
                obstacle = leader.get() + ": " + e.getMessage();
                boolean hasLasted = System.nanoTime() - began
                        > Duration.ofMillis(RETRY_MILLIS).toNanos();
                since = hasLasted ? System.nanoTime() : since;
            }
            Thread.sleep(RETRY_MILLIS);
        } while (System.nanoTime() - since < timeout.toNanos());
        throw ClusterException.notFinished(
                "no leader has answered within " + timeout.toSeconds() + " s (" + obstacle + ")" + advice);
    }
}
