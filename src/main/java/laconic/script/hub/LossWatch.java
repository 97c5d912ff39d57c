package laconic.script.hub;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.RunEvent;
import laconic.script.message.Board;

/**
 * Follows the training loss, and says when it has risen. A rise proves nothing, because some losses rise by design. So it ends no run.
 *
 * <p>A worker whose sizes <b>jump</b> exports the model from before that jump. If a loss rises soon afterwards, the run keeps that model.
 */
final class LossWatch {

    /** A loss has risen if it is so many times the one before a jump. Without a jump, so many times the lowest one and the first one. */
    private static final double RISE = 3;

    private static final double OVER_FIRST = 1.5;

    /** A rise is over when the loss has fallen to this share of its highest value. */
    private static final double FALLEN = 0.5;

    /** Without a jump, a single report may have a single hard batch. */
    private static final int REPORTS = 2;

    /** A jump is in doubt for so many reports. A script may jump again and again, so further jumps can at most double that time. */
    private static final int DOUBT_REPORTS = 6;

    private final Consumer<RunEvent> events;

    /** By worker, the round of its newest jump. */
    private final Map<Integer, Long> jumps = new HashMap<>();

    /** By worker, its newest loss, and its last one before the jump that is in doubt. */
    private final Map<Integer, Double> newest = new HashMap<>();

    private final Map<Integer, Double> beforeJump = new HashMap<>();

    /** The first worker whose jump is in doubt; null for none. */
    private Integer firstInDoubt;

    private int reportsInDoubt;
    private int reportsNeeded;

    /** A clause on the rise that has followed the jump in doubt; null for none. */
    private String riseAfterJump;

    private boolean isRiseTaken;
    private double first = Double.NaN;
    private double lowest = Double.POSITIVE_INFINITY;
    private int highReports;

    /** The highest loss since a rise; NaN while there is none. */
    private double highest = Double.NaN;

    LossWatch(Consumer<RunEvent> events) {
        this.events = events;
    }

    /** @param jump as {@link laconic.script.message.Note.Status#jump} */
    Board.Jumps hear(int worker, long jump) {
        // During a rise the kept model must stay, because the model before a further jump may be spoiled already.
        if (jump != 0 && jump != jumps.getOrDefault(worker, 0L) && !hasRisen()) {
            if (firstInDoubt == null) {
                firstInDoubt = worker;
                beforeJump.clear();
                beforeJump.putAll(newest);
                reportsInDoubt = 0;
                riseAfterJump = null;
                isRiseTaken = false;
            }
            reportsNeeded = Math.min(2 * DOUBT_REPORTS, reportsInDoubt + DOUBT_REPORTS);
        }
        jumps.put(worker, jump);
        return new Board.Jumps(firstInDoubt != null, jump);
    }

    /** The worker that has the model from before the jump that is in doubt; null for none, or if the run has kept that model already. */
    Integer holder() {
        return isRiseTaken ? null : firstInDoubt;
    }

    /** Gives {@link #riseAfterJump} once. */
    String takeRise() {
        String rise = isRiseTaken ? null : riseAfterJump;
        isRiseTaken |= rise != null;
        return rise;
    }

    void onReport(LoopProgress progress) {
        Map<Integer, Double> losses = new TreeMap<>();
        progress.lines().stream()
                .filter(line -> line.get(Field.WINDOW_S) > 0 && Double.isFinite(line.get(Field.TRAIN_LOSS)))
                .forEach(line -> losses.put(line.worker(), line.get(Field.TRAIN_LOSS)));
        newest.putAll(losses);
        losses.forEach(beforeJump::putIfAbsent); // A jump may come before the first report.
        if (!losses.isEmpty()) {
            follow(losses, progress.position(Field.STEP));
        }
        boolean awaitsHub = riseAfterJump != null && !isRiseTaken;
        if (progress.sum(Field.WINDOW_S) > 0 && !awaitsHub && ++reportsInDoubt >= reportsNeeded) {
            firstInDoubt = null;
        }
    }

    private boolean hasRisen() {
        return !Double.isNaN(highest);
    }

    private void follow(Map<Integer, Double> losses, double step) {
        // One worker's accident says nothing of the common model.
        double loss = losses.values().stream().sorted().toList().get((losses.size() - 1) / 2);
        first = Double.isNaN(first) ? loss : first;
        lowest = Math.min(lowest, loss);
        // Ratios mean nothing for a loss that can be negative.
        boolean isHigh = lowest > 0 && loss > RISE * lowest && loss > OVER_FIRST * first;
        highReports = isHigh ? highReports + 1 : 0;
        if (holder() != null && riseAfterJump == null) {
            riseAfterJump = findRiseAfterJump(losses, step);
        }
        if (hasRisen() && loss < FALLEN * highest) {
            events.accept(new RunEvent.Remark(format("The training loss has fallen to %.3g again.", loss)));
            events.accept(new RunEvent.LossAlarm(false));
            highest = Double.NaN;
            first = Math.max(first, loss);
        } else if (hasRisen()) {
            highest = Math.max(highest, loss);
        } else if (highReports >= REPORTS) {
            highest = loss;
            if (firstInDoubt == null || riseAfterJump == null) {
                String words =
                        "The training loss has risen to %.3g at step %.0f. It was %.3g at first, and %.3g at best.";
                events.accept(new RunEvent.LossRise(format(words, loss, step, first, lowest)));
            }
            events.accept(new RunEvent.LossAlarm(true));
        }
    }

    private String findRiseAfterJump(Map<Integer, Double> losses, double step) {
        return losses.keySet().stream()
                .filter(worker -> beforeJump.get(worker) > 0)
                .filter(worker -> losses.get(worker) > RISE * beforeJump.get(worker))
                .findFirst()
                .map(worker -> format(
                        "the training loss of worker %d has risen from %.3g to %.3g by step %.0f",
                        worker, beforeJump.get(worker), losses.get(worker), step))
                .orElse(null);
    }

    private static String format(String words, Object... values) {
        return String.format(Locale.ROOT, words, values);
    }
}
