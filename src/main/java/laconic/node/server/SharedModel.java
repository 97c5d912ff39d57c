package laconic.node.server;

import java.util.Arrays;
import java.util.BitSet;
import laconic.compress.NonFiniteException;
import laconic.math.Ranges;
import laconic.method.ServerMethod;
import laconic.node.Outbox;
import laconic.node.evaluation.HubModel;

/**
 * Brings the workers' replicas up to the server's model before an evaluation, so that a worker can evaluate it without extra traffic. The
 * workers of the next round get that round's increments early, in a {@link Message.Update}.
 */
final class SharedModel implements HubModel {

    private final ServerMethod.ServerHalf half;
    private final RoundPolicy policy;
    private final Round round;
    private final Uplinks uplinks;
    /** False in asynchronous rounds, where workers are in the middle of their steps, and if no stream carries the model. */
    private final boolean canShare;

    private final BitSet holders = new BitSet();

    SharedModel(ServerMethod method, ServerMethod.ServerHalf half, RoundPolicy policy, Round round, Uplinks uplinks) {
        this.half = half;
        this.policy = policy;
        this.round = round;
        this.uplinks = uplinks;
        canShare = !method.modelStreams().isEmpty() && !policy.isAsynchronous();
    }

    @Override
    public Ranges ranges() {
        return half.ranges();
    }

    @Override
    public void share(boolean last, Outbox out) {
        holders.clear();
        if (!canShare) {
            return;
        }
        // The next round carries the model. It is already open if workers left during it.
        int[] workers = round.isOpen() ? round.open().stream().toArray() : policy.next(round.next(), new int[0], half);
        if (last && Arrays.stream(workers).distinct().count() < round.workers()) {
            return; // The last evaluation sends the server's model, so that all scripts end with equal bits.
        }
        try {
            half.publish(round.next(), workers);
        } catch (NonFiniteException e) {
            return; // The evaluation finds that the run has diverged.
        }
        Arrays.stream(workers).forEach(holders::set);
        holders.stream()
                .filter(i -> !round.isMissing(i) && !hasAnswered(i))
                // A single server can send its model with the evaluation request. A hub of slices has no model.
                .filter(i -> policy.isOfSlice() || !uplinks.link(i).needsWholeState())
                .forEach(i -> uplinks.update(i, round.next(), out));
    }

    private boolean hasAnswered(int worker) {
        return uplinks.link(worker).askedRound() == round.next() && (round.hasLeft(worker) || uplinks.counts(worker));
    }

    @Override
    public boolean isHeldBy(int worker) {
        return holders.get(worker)
                && (hasAnswered(worker) || uplinks.link(worker).updateRound() == round.next());
    }
}
