package laconic.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The seconds that a training loop spent training, waiting and exchanging over some rounds, with its progress counters.
 *
 * @param train in the script's own code
 * @param waiting in which the loop was paused, copies included
 * @param exchange from the loop's reports until the next models arrived; may overlap with training
 * @param status the values of {@link #SUMS} and {@link #NEWEST} that the loop knows
 */
public record TimeSpent(long rounds, double train, double waiting, double exchange, Map<String, Double> status) {

    public static final TimeSpent NONE = new TimeSpent(0, 0, 0, 0, Map.of());

    /** The status key, at the hub, for the summed seconds of {@link #waiting} in which a loop waited for a slower worker. */
    public static final String HELD = "held";

    /** The status key for the turns that the rounds with steps have made. Earlier releases lack it, so it is not in {@link #bytes}. */
    public static final String TURNS = "turns";

    /** The status keys that are summed over the rounds. The mean loss is {@code loss_sum / loss_steps}. */
    private static final List<String> SUMS = List.of("steps", "samples", "tokens", "loss_sum", "loss_steps");

    /** The status keys of which only the latest value counts. */
    private static final List<String> NEWEST = List.of("step", "epoch", "done", "validation_loss");

    private static final List<String> KEYS =
            Stream.concat(SUMS.stream(), NEWEST.stream()).toList();

    public static final int BYTES = Integer.BYTES + 3 * Float.BYTES + KEYS.size() * Double.BYTES;

    /** Zero time, with the position from a loop's progress line. */
    static TimeSpent at(JsonNode line) {
        return new TimeSpent(0, 0, 0, 0, numbers(line, NEWEST));
    }

    /** Zero time, with one value of the status. */
    public static TimeSpent of(String key, double value) {
        return new TimeSpent(0, 0, 0, 0, Map.of(key, value));
    }

    private static Map<String, Double> numbers(JsonNode line, List<String> keys) {
        return new HashMap<>(keys.stream().filter(line::has).collect(Collectors.toMap(key -> key, key -> line.get(key)
                .doubleValue())));
    }

    /** The summed counters in a loop's progress line for one round. */
    static Map<String, Double> statusOf(JsonNode line) {
        Map<String, Double> status = numbers(line, SUMS);
        status.putAll(numbers(line, List.of(TURNS)));
        if (line.has("loss")) {
            status.put("loss_sum", line.get("loss").doubleValue() * status.get("steps"));
            status.put("loss_steps", status.get("steps"));
        }
        return status;
    }

    /** NaN if unknown. */
    public double get(String key) {
        return status.getOrDefault(key, Double.NaN);
    }

    /** @param later the time of the following rounds */
    public TimeSpent plus(TimeSpent later) {
        Map<String, Double> both = new HashMap<>(status);
        later.status.forEach(
                (key, value) -> both.merge(key, value, NEWEST.contains(key) ? (old, now) -> now : Double::sum));
        return new TimeSpent(
                rounds + later.rounds, train + later.train, waiting + later.waiting, exchange + later.exchange, both);
    }

    public boolean isEmpty() {
        return !(rounds > 0 && train + waiting > 0);
    }

    public byte[] bytes() {
        ByteBuffer out = ByteBuffer.allocate(BYTES)
                .putInt((int) rounds)
                .putFloat((float) train)
                .putFloat((float) waiting)
                .putFloat((float) exchange);
        KEYS.forEach(key -> out.putDouble(get(key)));
        return out.array();
    }

    public static TimeSpent read(ByteBuffer in) {
        TimeSpent spent = new TimeSpent(in.getInt(), in.getFloat(), in.getFloat(), in.getFloat(), new HashMap<>());
        KEYS.forEach(key -> spent.status.put(key, in.getDouble()));
        spent.status.values().removeIf(value -> value.isNaN());
        return spent;
    }
}
