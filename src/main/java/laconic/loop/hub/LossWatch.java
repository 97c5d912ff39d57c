package laconic.loop.hub;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import laconic.loop.message.Board;
import laconic.node.LoopProgress;
import laconic.node.LoopProgress.Field;
import laconic.node.RunEvent;

/**
 * Finds a run that has gone bad.
 *
 * <p>A bad training loss alone gives a warning, because some losses rise by design. A <b>jump</b> alone is no harm either: all workers may
 * unfreeze a layer. But a bad loss soon after a jump ends the run, with the model and the checkpoint from before that jump.
 */
final class LossWatch {

    /** A bad loss is so many times the lowest one, and so many times the first one. */
    private static final double OVER_LOWEST = 3;

    private static final double OVER_FIRST = 1.5;

    /** A single report may have a single hard batch. */
    private static final int REPORTS = 2;

    /**
     * A jump has done no harm if so many reports follow without a bad loss. Further jumps can at most double the doubt's length, because a
     * script that jumps again and again needs checkpoints, too.
     */
    private static final int SOUND_REPORTS = 6;

    /**
     * A run that has gone bad after a jump.
     *
     * @param worker the first one that has had a jump, and so has the last sound model
     */
    record Harm(int worker, String reason) {}

    private final Consumer<RunEvent> events;

    /** By worker, the round of its newest jump. */
    private final Map<Integer, Long> jumps = new HashMap<>();

    /** The first worker whose jump is in doubt; null for none. */
    private Integer firstInDoubt;

    private int soundReports;
    private int reportsNeeded;
    private Harm harm;
    private double first = Double.NaN;
    private double lowest = Double.POSITIVE_INFINITY;
    private int badReports;

    LossWatch(Consumer<RunEvent> events) {
        this.events = events;
    }

    /** @param jump as {@link laconic.loop.message.Note.Status#jump} */
    Board.Jumps hear(int worker, long jump) {
        if (jump != 0 && jump != jumps.getOrDefault(worker, 0L) && badReports < REPORTS) {
            if (firstInDoubt == null) {
                firstInDoubt = worker;
                soundReports = 0;
            }
            reportsNeeded = Math.min(2 * SOUND_REPORTS, soundReports + SOUND_REPORTS);
        }
        jumps.put(worker, jump);
        return new Board.Jumps(firstInDoubt != null, jump);
    }

    /** Null unless the run must end. */
    Harm harm() {
        return harm;
    }

    void onReport(LoopProgress progress) {
        followLoss(progress);
        boolean hasTrained = progress.sum(Field.WINDOW_S) > 0;
        if (hasTrained && badReports == 0 && harm == null && ++soundReports >= reportsNeeded) {
            firstInDoubt = null;
        }
    }

    private void followLoss(LoopProgress progress) {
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
            raiseAlarm(loss, progress.position(Field.STEP));
        } else if (!isBad) {
            if (badReports >= REPORTS) {
                events.accept(new RunEvent.Remark(
                        String.format(Locale.ROOT, "The training loss has fallen to %.3g again.", loss)));
                events.accept(new RunEvent.LossAlarm(false));
            }
            badReports = 0;
        }
    }

    private void raiseAlarm(double loss, double step) {
        String figures = String.format(
                Locale.ROOT,
                "training loss is %.3g at step %.0f. It was %.3g at first, and %.3g at best. Look at the learning rate and the data",
                loss,
                step,
                first,
                lowest);
        if (firstInDoubt == null) {
            events.accept(
                    new RunEvent.Warning("The run may have gone bad: its " + figures + " before you use this model."));
        } else {
            harm = new Harm(
                    firstInDoubt,
                    "the workers' updates have jumped, and the " + figures
                            + ". The run keeps the model and the checkpoint from before the jump. If the jump is meant, write screen=False");
        }
        events.accept(new RunEvent.LossAlarm(true));
    }
}
