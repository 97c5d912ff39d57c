package laconic.script.message;

import java.util.Map;
import java.util.TreeMap;

/**
 * The seconds that a training loop spent training, waiting and exchanging over some rounds, with its progress counters.
 *
 * @param train in the script's own code
 * @param waiting in which the loop was paused, copies included
 * @param exchange from the loop's reports until the next models arrived; may overlap with training
 * @param status those that the loop knows
 */
public record TimeSpent(long rounds, double train, double waiting, double exchange, Map<Figure, Double> status) {

    public static final TimeSpent NONE = new TimeSpent(0, 0, 0, 0, Map.of());

    /** Those up to {@link #VALIDATION_LOSS} are the loop's position. The others are summed over the rounds. */
    public enum Figure {
        STEP,
        EPOCH,
        DONE,
        /** The resident bytes of the loop's JVM and its scripts. */
        MEMORY,
        VALIDATION_LOSS,
        STEPS,
        SAMPLES,
        TOKENS,
        TURNS,
        LOSS_SUM,
        LOSS_STEPS,
        /** The seconds in which the loop has waited for a slower worker. */
        HELD,
        /** The seconds in which the loop has paused to copy and to merge. */
        COPIED;

        public boolean isPosition() {
            return compareTo(VALIDATION_LOSS) <= 0;
        }
    }

    /** Zero time, with one value of the status. */
    public static TimeSpent of(Figure key, double value) {
        return new TimeSpent(0, 0, 0, 0, Map.of(key, value));
    }

    /** NaN if unknown. */
    public double get(Figure key) {
        return status.getOrDefault(key, Double.NaN);
    }

    public double held() {
        return status.getOrDefault(Figure.HELD, 0.0);
    }

    /** @param later the time of the following rounds */
    public TimeSpent plus(TimeSpent later) {
        Map<Figure, Double> both = new TreeMap<>(status);
        later.status.forEach(
                (key, value) -> both.merge(key, value, key.isPosition() ? (old, now) -> now : Double::sum));
        return new TimeSpent(
                rounds + later.rounds, train + later.train, waiting + later.waiting, exchange + later.exchange, both);
    }

    public boolean isEmpty() {
        return !(rounds > 0 && train + waiting > 0);
    }
}
