package laconic.report.terminal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.Percentages;
import laconic.node.event.WorkerNames;
import laconic.report.Units;

/** Formats the progress of training loops (step, epoch, throughput) for the terminal. */
public final class LoopText {

    /** The shares of more workers would not fit a line. */
    private static final int SHARES_MAX = 8;

    /** The most workers that a line or a list names. */
    private static final int NAMED_MAX = 3;

    private LoopText() {}

    /** The first of these sentences on slow workers and links, and the number of the others. */
    public static List<String> few(List<String> findings) {
        String rest = (findings.size() - NAMED_MAX) + " more workers or links are slow.";
        return findings.size() <= NAMED_MAX + 1
                ? findings
                : Stream.concat(findings.stream().limit(NAMED_MAX), Stream.of(rest))
                        .toList();
    }

    /** As in "worker 1 and Lima", or "worker 1, worker 2, worker 3 and 9 more". */
    static String listed(List<String> names) {
        return names.size() <= NAMED_MAX
                ? String.join(" and ", names)
                : String.join(", ", names.subList(0, NAMED_MAX)) + " and " + (names.size() - NAMED_MAX) + " more";
    }

    /** The end of a progress line. {@code seconds} has each worker that takes no step. */
    static String still(Map<Integer, Double> seconds, Set<Integer> evaluating) {
        Map<Integer, Double> busy = new TreeMap<>(seconds);
        busy.keySet().retainAll(evaluating);
        Map<Integer, Double> idle = new TreeMap<>(seconds);
        idle.keySet().removeAll(evaluating);
        return since(busy, "been evaluating") + since(idle, "taken no step");
    }

    private static String since(Map<Integer, Double> seconds, String what) {
        if (seconds.size() >= NAMED_MAX) {
            List<String> numbers =
                    seconds.keySet().stream().map(String::valueOf).toList();
            return "  workers " + listed(numbers) + " have " + what + " for "
                    + Units.seconds(Collections.min(seconds.values()));
        }
        return seconds.entrySet().stream()
                .map(each -> "  worker " + each.getKey() + " has " + what + " for " + Units.seconds(each.getValue()))
                .collect(Collectors.joining());
    }

    /** The known speeds, such as {@code 350 tokens/s}, and the workers' shares of the steps. {@code loops} has one line for each worker. */
    public static List<String> speeds(LoopProgress loops, Map<Integer, Double> shares, WorkerNames names) {
        List<String> parts = new ArrayList<>();
        double tokens = loops.sum(Field.TOKENS_PER_S);
        double rate = Double.isNaN(tokens) ? loops.sum(Field.SAMPLES_PER_S) : tokens;
        add(parts, (rate < 100 ? "%.3g " : "%.0f ") + (Double.isNaN(tokens) ? "samples/s" : "tokens/s"), rate);
        add(parts, "trains %.0f%% of the time", 100 * loops.mean(Field.TRAIN_SHARE));
        // A run's first rounds carry almost nothing, and would predict a turn of thousands of steps.
        double turn = loops.turn() > loops.max(Field.STEP) ? Double.NaN : loops.turn();
        add(parts, Math.round(turn) == 1 ? "sync every step" : "sync every %.0f steps", turn);
        add(parts, "peers %.1f%% apart", 100 * loops.max(Field.PEER_DISTANCE_SHARE));
        double sent = loops.max(Field.SENT_MBIT_PER_S);
        add(
                parts,
                sent < 0.001 ? "under 0.001 Mbit/s" : (sent < 0.01 ? "%.3f" : sent < 10 ? "%.2f" : "%.0f") + " Mbit/s",
                sent);
        if (!shares.isEmpty()) {
            parts.add(shares(shares, names));
        }
        return parts;
    }

    private static String shares(Map<Integer, Double> byWorker, WorkerNames names) {
        Map<String, Double> shares = new LinkedHashMap<>(names.sum(byWorker));
        boolean areNamed = !shares.isEmpty();
        if (!areNamed) {
            byWorker.forEach((worker, share) -> shares.put(worker.toString(), share));
        }
        if (shares.size() > SHARES_MAX) {
            return String.format(
                    Locale.ROOT,
                    "steps by %d %s: %.1f%% to %.1f%%",
                    shares.size(),
                    areNamed ? "machines" : "workers",
                    100 * Collections.min(shares.values()),
                    100 * Collections.max(shares.values()));
        }
        return Percentages.of(shares).entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue() + "%")
                .collect(Collectors.joining(" ", areNamed ? "steps by " : "steps by worker ", ""));
    }

    /** Step, epoch and losses, which stay true while the loops stand still. {@code loss} is that of the last evaluation; NaN for none. */
    public static List<String> position(LoopProgress newest, LoopProgress loops, double loss) {
        List<String> parts = new ArrayList<>();
        add(parts, "step %.0f", newest.position(Field.STEP));
        add(parts, "epoch %.2f", newest.position(Field.EPOCH));
        add(parts, "loss %.4g", loops.trainLoss());
        add(parts, "eval %.4g", Double.isNaN(loss) ? loops.mean(Field.VALIDATION_LOSS) : loss);
        return parts;
    }

    private static void add(List<String> parts, String format, double value) {
        if (!Double.isNaN(value)) {
            parts.add(String.format(Locale.ROOT, format, value));
        }
    }
}
