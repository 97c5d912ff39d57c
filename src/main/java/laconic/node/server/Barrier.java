package laconic.node.server;

import java.util.BitSet;
import java.util.function.IntToDoubleFunction;
import laconic.method.Responders;
import laconic.method.ServerMethod;

/**
 * Everybody who was asked is waited for: a round is over when all who are reachable have answered, or at the deadline with a quorum;
 * below it the round is asked again. What comes later is dropped.
 */
public record Barrier(Participation participation, int n) implements RoundPolicy {

    @Override
    public int[] next(long round, int[] answered, ServerMethod.ServerHalf half) {
        // A dense start is one uplink of every worker (algorithms: "initialisation is a round").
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
        return round.awaits() ? Verdict.WAIT : Verdict.HOPELESS;
    }

    /**
     * The least number of uplinks with which this round may close, among the workers that have not left. A draw among many may meet
     * others that are gone for good: they count as not having answered, or the run would wait for them for ever. A draw of nobody
     * else may close empty.
     */
    private int quorum(Round round) {
        BitSet there = round.members();
        if (round.needsEveryone()) {
            return there.cardinality();
        }
        if (round.number() < 0 || participation.sampling().probability() == 1) {
            return participation.quorumOf(there.cardinality());
        }
        BitSet gone = (BitSet) round.waiting().clone();
        gone.andNot(round.reachable());
        there.andNot(gone);
        return there.isEmpty() && round.reachesAnybody() ? 0 : participation.quorumOf(there.cardinality());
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
