package laconic.node.server;

import java.util.Arrays;
import java.util.function.IntToDoubleFunction;
import laconic.method.Responders;
import laconic.method.ServerMethod;

/**
 * The asynchronous round policy: a round closes as soon as {@code size} answers have arrived, and only their senders get a new downlink.
 * Each worker has one exchange open at a time and works at its own pace, so no answer is dropped for being slow.
 *
 * <p>Each round moves the model by a whole step, so a small buffer needs a smaller step size than a {@link Barrier}. Downlinks and uplinks
 * carry the number of the worker's exchange; the method gets the number of the round. A method's initialisation round waits for all
 * workers.
 *
 * @param size 1 … n
 */
public record BufferedRounds(int size) implements RoundPolicy {

    @Override
    public int[] next(long round, int[] answered, ServerMethod.ServerHalf half) {
        return answered;
    }

    @Override
    public boolean isAsynchronous() {
        return true;
    }

    @Override
    public long deadline(Round round, double median) {
        return NEVER;
    }

    @Override
    public Verdict verdict(Round round, boolean late) {
        boolean start = round.number() < 0;
        boolean pending = start ? round.expectsAnswers() : round.waiting().intersects(round.reachable());
        if (pending && (start || round.counted() < size)) {
            return Verdict.WAIT;
        }
        if (round.counted() > 0) {
            return Verdict.CLOSE;
        }
        return pending || round.waiting().equals(round.open()) ? Verdict.WAIT : Verdict.HOPELESS;
    }

    @Override
    public Responders weigh(int[] workers, int[] members, IntToDoubleFunction responseRate) {
        double[] weights = new double[workers.length];
        double[] inverse = new double[workers.length];
        Arrays.fill(weights, 1);
        Arrays.fill(inverse, (double) members.length / workers.length);
        return new Responders(workers, weights, inverse, members);
    }
}
