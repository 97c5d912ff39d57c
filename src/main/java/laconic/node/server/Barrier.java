package laconic.node.server;

import java.util.BitSet;
import java.util.function.IntToDoubleFunction;
import laconic.method.Responders;
import laconic.method.ServerMethod;

/**
 * The synchronous round policy: a round closes when all reachable sampled workers have answered, or at the deadline with a quorum. Below
 * the quorum the server retries. Answers that arrive after the round has closed are dropped.
 */
public record Barrier(Participation participation, int n) implements RoundPolicy {

    @Override
    public int[] next(long round, int[] answered, ServerMethod.ServerHalf half) {
        // A negative round is a method's initialisation, which takes one uplink of every worker.
        Sampling sampling = round < 0 ? Sampling.everyone(n) : participation.sampling();
        return half.participants(round, sampling.sample(round));
    }

    @Override
    public boolean isAsynchronous() {
        return false;
    }

    @Override
    public long deadline(Round round, double median) {
        return quorum(round) == 0 ? 0 : participation.deadline().after(median);
    }

    @Override
    public Verdict verdict(Round round, boolean late) {
        if (!late && round.waiting().intersects(round.reachable())) {
            return Verdict.WAIT;
        }
        if (round.counted() >= quorum(round)) {
            return Verdict.CLOSE;
        }
        return round.expectsAnswers() ? Verdict.WAIT : Verdict.HOPELESS;
    }

    /** Whether the round would have its quorum if empty answers counted, too. */
    public boolean hasQuorumOfAnswers(Round round) {
        BitSet answered = round.members();
        answered.andNot(round.waiting());
        return answered.cardinality() >= quorum(round);
    }

    /**
     * The fewest uplinks with which this round may close, among the workers that have not left. With partial participation a sample may
     * include workers that are gone for good. So unreachable workers are left out, or the run would wait forever. A round that sampled only
     * such workers may close empty.
     */
    private int quorum(Round round) {
        BitSet expected = round.members();
        if (round.needsEveryone()) {
            return expected.cardinality();
        }
        if (round.number() < 0 || participation.sampling().probability() == 1) {
            int quorum = participation.quorumOf(expected.cardinality());
            return round.remaining().cardinality() < quorum ? quorumAfterLeaving(round, quorum) : quorum;
        }
        BitSet gone = (BitSet) round.waiting().clone();
        gone.andNot(round.reachable());
        expected.andNot(gone);
        return expected.isEmpty() && round.reachesAnybody() ? 0 : participation.quorumOf(expected.cardinality());
    }

    /** Workers that have finished count for the quorum. Else the last ones would wait for workers that are absent. */
    private int quorumAfterLeaving(Round round, int quorum) {
        int remaining = round.remaining().cardinality();
        boolean enough = remaining + round.left().cardinality() >= participation.quorumOf(n);
        return enough && remaining > 0 ? remaining : quorum;
    }

    @Override
    public Responders weigh(int[] workers, int[] members, IntToDoubleFunction responseRate) {
        double[] weights = new double[workers.length];
        double[] inverse = new double[workers.length];
        double p = participation.sampling().probability();
        for (int r = 0; r < workers.length; r++) {
            inverse[r] = 1 / (p * responseRate.applyAsDouble(workers[r]));
            weights[r] = p < 1 ? inverse[r] : 1;
        }
        return new Responders(workers, weights, inverse, members);
    }
}
