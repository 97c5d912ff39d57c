package laconic.node.event;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The numbers that one worker's script has logged over some time. A rare number, such as an epoch's accuracy, keeps each of its values.
 * A frequent one keeps its mean.
 *
 * @param values by name, oldest first
 */
public record Logged(Map<String, List<Value>> values) {

    public static final Logged NONE = new Logged(Map.of());

    /** A name with more values than this keeps only their mean. {@code logged_numbers.py} has the same limit. */
    private static final int RARE = 10;

    /** The sum of so many values, of which the last was logged at this step. */
    public record Value(long step, double sum, long count) {

        private Value plus(Value later) {
            return new Value(later.step, sum + later.sum, count + later.count);
        }
    }

    /** What the workers have logged since the last report, as {@code logged.csv} stores it. */
    public record Lines(List<Line> lines) implements RunEvent {}

    /** A worker's numbers of one step. {@code seconds} is the time of the report. */
    public record Line(double seconds, int worker, long step, Map<String, Double> numbers) {}

    public boolean isEmpty() {
        return values.isEmpty();
    }

    public Logged plus(Logged later) {
        Map<String, List<Value>> both = new TreeMap<>(values);
        later.values.forEach((name, more) -> {
            List<Value> all = new ArrayList<>(both.getOrDefault(name, List.of()));
            all.addAll(more);
            Value total = all.stream().reduce(Value::plus).orElseThrow();
            both.put(name, total.count > RARE ? List.of(total) : all);
        });
        return new Logged(both);
    }

    /** One line for each step that has a value. Several values of one step give their mean. */
    public List<Line> lines(double seconds, int worker) {
        SortedMap<Long, Line> lines = new TreeMap<>();
        values.forEach((name, all) -> {
            Map<Long, Value> byStep = new TreeMap<>();
            all.forEach(value -> byStep.merge(value.step, value, Value::plus));
            byStep.forEach((step, value) -> lines.computeIfAbsent(
                            step, absent -> new Line(seconds, worker, step, new TreeMap<>()))
                    .numbers
                    .put(name, value.sum / value.count));
        });
        return List.copyOf(lines.values());
    }
}
