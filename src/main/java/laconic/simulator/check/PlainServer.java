package laconic.simulator.check;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import laconic.compress.coding.DecodeException;
import laconic.method.Responders;
import laconic.method.ServerMethod;
import laconic.node.Gradients;
import laconic.node.Plan;
import laconic.node.server.Sampling;
import laconic.node.server.ServerStreams;
import laconic.node.server.WorkerStreams;
import laconic.replica.CatchUp;
import laconic.replica.Proposal;
import laconic.replica.Replica;
import laconic.replica.Stream;

/**
 * The reference implementation of a run with a server: replays the recorded participation in one loop, without messages or
 * acknowledgements. A run under faults must have ended at the same bits.
 */
public final class PlainServer {

    private static final int ROUNDS_REMEMBERED = 64;
    private static final double LEAST_RATE = 0.1;

    /**
     * A worker's step whose uplink counted.
     *
     * @param round of the worker's own count: the round, or the exchange where there is no barrier
     * @param versions of all streams at which it was taken; null for the newest
     */
    public record Step(int worker, long round, long[] versions) {}

    private final ServerMethod method;
    private final Plan plan;
    private final Sampling sampling;
    private final IntFunction<Gradients> data;
    private final ServerStreams server;
    private final Map<Replica, Map<Long, CatchUp.Snapshot>> history = new HashMap<>();
    private final Worker[] workers;
    private final ServerMethod.ServerHalf half;
    private final boolean[][] answers;
    private final int[] asks;
    private final BitSet lost = new BitSet();
    private int[] asked;

    /**
     * @param sampling who was asked; null for a run without a barrier
     * @param data a worker's gradients
     */
    public PlainServer(ServerMethod method, Plan plan, Sampling sampling, IntFunction<Gradients> data) {
        this.method = method;
        this.plan = plan;
        this.sampling = sampling;
        this.data = data;
        server = new ServerStreams(plan, method.streams());
        half = method.server(server);
        workers = new Worker[plan.n()];
        Arrays.setAll(workers, Worker::new);
        answers = new boolean[plan.n()][ROUNDS_REMEMBERED];
        asks = new int[plan.n()];
        asked = Sampling.everyone(plan.n()).sample(0);
    }

    /** Continues from a worker's replicas, as the server of a slice does that replaces a lost one. */
    void takeOver(List<Replica> replicas) {
        server.adopt(replicas);
    }

    /** The model after the rounds so far, shape (d). */
    public double[] model() {
        return half.model();
    }

    /**
     * Opens a round or update.
     *
     * @param joined those that lose their memory before it closes
     * @param gone those that are lost from this round on, until they count again
     * @return who is asked, ascending, possibly with repeats
     */
    public int[] open(long round, Collection<Integer> joined, Collection<Integer> gone) {
        gone.forEach(lost::set);
        joined.forEach(i -> workers[i] = new Worker(i));
        server.clearCoins();
        if (sampling != null) {
            Sampling rule = round < 0 ? Sampling.everyone(plan.n()) : sampling;
            asked = half.participants(round, rule.sample(round));
        }
        half.open(round, asked);
        if (sampling == null) {
            remember();
        }
        return asked;
    }

    /** The steps of a round with a barrier in which these workers' uplinks count. */
    public static List<Step> steps(long round, int[] responders) {
        return Arrays.stream(responders)
                .distinct()
                .mapToObj(i -> new Step(i, round, null))
                .toList();
    }

    /**
     * Closes the round that is open.
     *
     * @param responders those whose uplinks counted, ascending, possibly with repeats
     * @param steps of each of them, in their order, once
     */
    public void close(long round, int[] responders, List<Step> steps) throws DecodeException {
        for (Step step : steps) {
            workers[step.worker].step(step);
        }
        for (Step step : steps) {
            workers[step.worker].count();
        }
        Arrays.stream(responders).forEach(lost::clear);
        int[] present = IntStream.range(0, plan.n()).filter(i -> !lost.get(i)).toArray();
        boolean allCount = present.length == 0 || plan.lost() == Plan.Lost.STAND_IN;
        int[] members = allCount ? IntStream.range(0, plan.n()).toArray() : present;
        double[] inverse = new double[responders.length];
        double p = sampling == null ? 1 : sampling.probability();
        Arrays.setAll(
                inverse,
                r -> sampling == null ? (double) members.length / responders.length : 1 / (p * rate(responders[r])));
        double[] weights = inverse.clone();
        if (p == 1) {
            Arrays.fill(weights, 1);
        }
        for (int i : Arrays.stream(asked).distinct().filter(i -> !lost.get(i)).toArray()) {
            answers[i][asks[i]++ % ROUNDS_REMEMBERED] =
                    Arrays.stream(responders).anyMatch(each -> each == i);
        }
        half.close(round, new Responders(responders, weights, inverse, members));
        asked = responders;
    }

    /** A worker's response rate: (k + 1) / (m + 1) for k answers in the last m ≤ 64 rounds that asked it while it was not lost. */
    private double rate(int worker) {
        double answered = 1;
        int rounds = Math.min(asks[worker], ROUNDS_REMEMBERED);
        for (int k = 0; k < rounds; k++) {
            answered += answers[worker][k] ? 1 : 0;
        }
        return Math.max(LEAST_RATE, answered / (rounds + 1));
    }

    /** Stores the readers' view of the server's streams, for workers that are behind. */
    private void remember() {
        for (int s = 0; s < method.streams().size(); s++) {
            for (int i = 0; i < plan.n() && method.streams().get(s).way() == Stream.Way.DOWN; i++) {
                Replica copy = server.shared(s, i);
                history.computeIfAbsent(copy, each -> new HashMap<>())
                        .computeIfAbsent(copy.version(), version -> copy.snapshot());
            }
        }
    }

    /** One worker's process: its ends, its locals and its half. */
    private final class Worker {

        private final int number;
        private final WorkerStreams streams;
        private final ServerMethod.WorkerHalf half;
        private final Gradients gradients;

        Worker(int number) {
            this.number = number;
            streams = new WorkerStreams(plan, method.streams(), number);
            half = method.worker(number, streams);
            gradients = data.apply(number);
        }

        void step(Step step) throws DecodeException {
            for (int s = 0; s < streams.ends().size(); s++) {
                Replica end = streams.ends().get(s);
                Replica copy = server.shared(s, number);
                if (end instanceof Proposal) {
                    if (end.version() != copy.version()) {
                        end.restore(copy.snapshot());
                    }
                } else {
                    end.restore(
                            step.versions == null
                                    ? copy.snapshot()
                                    : history.get(copy).get(step.versions[s]));
                }
            }
            streams.setCoins(server.coins());
            gradients.begin(step.round);
            half.step(step.round, gradients.blocking());
            streams.endStep(step.round);
        }

        /** Commits the step: the replicas at both ends advance. */
        void count() throws DecodeException {
            streams.locals()
                    .forEach(local -> local.settle(true)); // A range repeats its step for them, so they come first.
            for (int s = 0; s < streams.ends().size(); s++) {
                if (streams.ends().get(s) instanceof Proposal proposal) {
                    Replica copy = server.shared(s, number);
                    copy.fold(proposal.pending(), copy.decode(proposal.pending()));
                    proposal.settle(true);
                }
            }
            gradients.settle(true);
        }
    }
}
