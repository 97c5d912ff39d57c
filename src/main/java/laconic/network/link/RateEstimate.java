package laconic.network.link;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.ToDoubleFunction;

/**
 * The rate of one direction of a link, as its {@link RateSample}s show it. As with BBR's delivery rate, any sample may raise the estimate. Only
 * several samples of a full link lower it, and only if no faster sample has come between them.
 */
final class RateEstimate {

    /** So many full samples, of so long together, say what the link can carry. Fewer may be a lost packet or an outage. */
    private static final int SAMPLES = 3;

    private static final double FULL_MILLIS = 2000;

    /** A rate contradicts an upper bound if it is this many times as high. */
    private static final double CONTRADICTS = 1.25;

    /**
     * Once the link has been full, short bursts double the estimate at most once in this time. A shaper lets a short burst pass at any rate.
     * The bursts grow with the estimate, and so meet the true limit before they are far beyond it.
     */
    private static final double DOUBLING_MILLIS = 3000;

    /** A rate that has not grown by much for so long has found TCP's speed, or a processor's. */
    private static final double STEADY_MILLIS = 1500;

    /** The newest full samples that no later sample has contradicted. */
    private final Deque<RateSample> full = new ArrayDeque<>();

    private double rate;
    private long raised;

    /** When the rate has last grown by much. */
    private double grown = Double.POSITIVE_INFINITY;

    /** The upper bound from the last time that the link was full; 0 if it never was. */
    private double limit;

    /** The time-weighted mean of the full samples' rates. */
    private double usual = Double.POSITIVE_INFINITY;

    void onSample(RateSample sample) {
        full.removeIf(each -> sample.least() > CONTRADICTS * each.most());
        if (sample.bytes() >= RateSample.BYTES_MIN && sample.least() > rate) {
            raise(sample);
        }
        if (sample.isFull()) {
            onFull(sample);
        }
    }

    private void raise(RateSample sample) {
        boolean isProof = limit == 0 || sample.millis() >= RateSample.LONG_MILLIS;
        double doublings = Math.clamp((sample.began() - raised) / DOUBLING_MILLIS, 0, 1);
        double before = rate;
        rate = isProof ? sample.least() : Math.min(sample.least(), rate * Math.pow(2, doublings));
        raised = sample.began();
        grown = rate > CONTRADICTS * before ? sample.began() + sample.millis() : grown;
    }

    private void onFull(RateSample sample) {
        double seen = Math.min(sample.most(), rate);
        double weight = Math.min(1, sample.millis() / FULL_MILLIS);
        usual = Double.isFinite(usual) ? usual + weight * (seen - usual) : seen;
        full.add(sample);
        double millis = full.stream().mapToDouble(RateSample::millis).sum();
        while (full.size() > SAMPLES && millis - full.peek().millis() >= FULL_MILLIS) {
            millis -= full.remove().millis();
        }
        if (full.size() >= SAMPLES && millis >= FULL_MILLIS) {
            limit = highest(RateSample::most);
            rate = limit < rate ? highest(RateSample::least) : rate;
        }
    }

    private double highest(ToDoubleFunction<RateSample> bound) {
        return full.stream().mapToDouble(bound).max().orElse(0);
    }

    /** In bits a second; 0 before the first sample. */
    double rate() {
        return rate;
    }

    /** What the link has lately carried while bytes queued. That is less than the rate if the link mostly shares its line with others. */
    double usual() {
        return Math.min(usual, rate);
    }

    /** False while the rate is only a lower bound. */
    boolean isFull() {
        return limit > 0 && rate <= CONTRADICTS * limit;
    }

    /** Whether more of the same traffic would tell little more. */
    boolean isSettled(long now) {
        return isFull() || full.isEmpty() && now - grown > STEADY_MILLIS;
    }
}
