package laconic.loop.hub;

import java.util.Locale;
import java.util.function.Consumer;
import laconic.node.LoopProgress;
import laconic.node.LoopProgress.Field;
import laconic.node.RunEvent;

/**
 * Warns when the training loss says that a run has gone bad, and tells when it has recovered. It only warns, because some losses rise by
 * design.
 */
final class LossWatch {

    /** A bad loss is so many times the lowest one, and so many times the first one. */
    private static final double OVER_LOWEST = 3;

    private static final double OVER_FIRST = 1.5;

    /** A single report may have a single hard batch. */
    private static final int REPORTS = 2;

    private final Consumer<RunEvent> events;
    private double first = Double.NaN;
    private double lowest = Double.POSITIVE_INFINITY;
    private int badReports;

    LossWatch(Consumer<RunEvent> events) {
        this.events = events;
    }

    void onReport(LoopProgress progress) {
        double[] losses = progress.lines().stream()
                .filter(line -> line.get(Field.WINDOW_S) > 0)
                .mapToDouble(line -> line.get(Field.TRAIN_LOSS))
                .filter(Double::isFinite)
                .sorted()
                .toArray();
        if (losses.length == 0) {
            return;
        }
        double loss = losses[(losses.length - 1) / 2]; // One worker's accident says nothing of the common model.
        first = Double.isNaN(first) ? loss : first;
        lowest = Math.min(lowest, loss);
        // Ratios mean nothing for a loss that can be negative.
        boolean isBad = lowest > 0 && loss > OVER_LOWEST * lowest && loss > OVER_FIRST * first;
        if (isBad && ++badReports == REPORTS) {
            String words =
                    "The run may have gone bad: its training loss is %.3g at step %.0f. It was %.3g at first, and %.3g at"
                            + " best. Look at the learning rate and the data before you use this model.";
            events.accept(new RunEvent.Warning(
                    String.format(Locale.ROOT, words, loss, progress.position(Field.STEP), first, lowest)));
            events.accept(new RunEvent.LossAlarm(true));
        } else if (!isBad) {
            if (badReports >= REPORTS) {
                events.accept(new RunEvent.Remark(
                        String.format(Locale.ROOT, "The training loss has fallen to %.3g again.", loss)));
                events.accept(new RunEvent.LossAlarm(false));
            }
            badReports = 0;
        }
    }
}
