package laconic.node.slice;

import java.util.function.IntToDoubleFunction;
import laconic.method.Responders;
import laconic.method.ServerMethod;
import laconic.node.server.Barrier;
import laconic.node.server.Round;
import laconic.node.server.RoundPolicy;

/**
 * Decides when the server of one model slice closes a round, and keeps that slice in step with the others. Each slice has its own
 * {@link Barrier}, but a worker's gradient needs all slices in the same round. So a slice must not stay in a round that another has closed.
 */
record SliceBarrier(Barrier barrier, SliceSetup setup, SliceServer server) implements RoundPolicy {

    @Override
    public int[] next(long round, int[] answered, ServerMethod.ServerHalf half) {
        return barrier.next(round, answered, half);
    }

    @Override
    public boolean isAsynchronous() {
        return false;
    }

    @Override
    public boolean isOfSlice() {
        return true;
    }

    @Override
    public boolean returnsInBackground() {
        return setup.returnsInBackground();
    }

    @Override
    public long deadline(Round round, double median) {
        return server.isHalted() ? NEVER : barrier.deadline(round, median);
    }

    @Override
    public Verdict verdict(Round round, boolean late) {
        if (server.isFrozen()) {
            return Verdict.WAIT;
        }
        boolean overtaken = server.isOvertaken();
        if (server.isHalted()) {
            return overtaken ? Verdict.CLOSE : Verdict.WAIT;
        }
        Verdict verdict = barrier.verdict(round, late);
        boolean allAnswered = !round.waiting().intersects(round.reachable());
        boolean hasFailed = server.hasFailure(round.number());
        if (verdict == Verdict.WAIT && hasFailed && allAnswered && barrier.hasQuorumOfAnswers(round) && !overtaken) {
            // Only absent workers are awaited, which may never come. A failed script starts again in the next round.
            return round.counted() > 0 ? Verdict.CLOSE : Verdict.HOPELESS;
        }
        // A worker that skips a round does not count, but has not failed. All may skip, because a slice's move ends
        // their steps.
        boolean skipped =
                (verdict == Verdict.HOPELESS || allAnswered && barrier.hasQuorumOfAnswers(round)) && !hasFailed;
        return skipped || overtaken && (late || allAnswered) ? Verdict.CLOSE : verdict;
    }

    @Override
    public Responders weigh(int[] workers, int[] members, IntToDoubleFunction responseRate) {
        return barrier.weigh(workers, members, responseRate).withEffectiveWorkers(server.owner.effectiveWorkers());
    }

    @Override
    public boolean fetchesInPlace() {
        return setup.fetchesInPlace() && setup.waitsForAll(); // Rounds with a deadline could outrun a fetch.
    }
}
