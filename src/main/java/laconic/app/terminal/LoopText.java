package laconic.app.terminal;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import laconic.node.LoopProgress;
import laconic.node.LoopProgress.Field;

/** Formats the progress of training loops (step, epoch, throughput) for the terminal. */
public final class LoopText {

    /** The shares of more workers would not fit a line. */
    private static final int SHARES_MAX = 8;

    private LoopText() {}

    /**
     * The known values, such as {@code step 120}, {@code epoch 1.20} and {@code 350 tokens/s}.
     *
     * @param loops one line for each worker
     * @param loss of the last evaluation; NaN for none
     */
    public static List<String> parts(LoopProgress loops, double loss) {
        return parts(loops, loss, loops.shares());
    }

    /** @param shares of the steps by worker, which may include absent workers */
    public static List<String> parts(LoopProgress loops, double loss, Map<Integer, Double> shares) {
        List<String> parts = position(loops, loss);
        double tokens = loops.sum(Field.TOKENS_PER_S);
        double rate = Double.isNaN(tokens) ? loops.sum(Field.SAMPLES_PER_S) : tokens;
        add(parts, (rate < 100 ? "%.3g " : "%.0f ") + (Double.isNaN(tokens) ? "samples/s" : "tokens/s"), rate);
        add(parts, "trains %.0f%% of the time", 100 * loops.mean(Field.TRAIN_SHARE));
        add(parts, Math.round(loops.turn()) == 1 ? "turn %.0f step" : "turn %.0f steps", loops.turn());
        double sent = loops.max(Field.SENT_MBIT_PER_S);
        add(parts, (sent < 10 ? "%.2f" : "%.0f") + " Mbit/s", sent);
        if (!shares.isEmpty() && shares.size() <= SHARES_MAX) {
            parts.add(shares.entrySet().stream()
                    .map(each -> each.getKey() + ": " + Math.round(100 * each.getValue()) + "%")
                    .collect(Collectors.joining(" ", "steps by worker ", "")));
        }
        return parts;
    }

    /** Those of the {@link #parts} that stay true while the loops stand still. */
    static List<String> position(LoopProgress loops, double loss) {
        List<String> parts = new ArrayList<>();
        add(parts, "step %.0f", loops.position(Field.STEP));
        add(parts, "epoch %.2f", loops.position(Field.EPOCH));
        add(parts, "loss %.4g", loops.mean(Field.TRAIN_LOSS));
        add(parts, "eval %.4g", Double.isNaN(loss) ? loops.mean(Field.VALIDATION_LOSS) : loss);
        return parts;
    }

    private static void add(List<String> parts, String format, double value) {
        if (!Double.isNaN(value)) {
            parts.add(String.format(Locale.ROOT, format, value));
        }
    }
}
