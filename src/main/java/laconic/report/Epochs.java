package laconic.report;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.RunEvent;

/** The passes of a run's scripts over their loader, by round. Between two lines of the progress they are estimated. */
final class Epochs {

    /** {@code progress.csv} has nine digits. */
    private static final double ROUNDING = 1e-6;

    /** Empty if the scripts have given Laconic no loader. */
    private final NavigableMap<Double, Double> byRound = new TreeMap<>();

    /** @param lastRound for lines without a round */
    Epochs(LoopProgress progress, long lastRound) {
        for (LoopProgress.Line line : progress.lines()) {
            double round = line.get(Field.ROUND);
            if (!Double.isNaN(line.get(Field.EPOCH))) {
                byRound.merge(Double.isNaN(round) ? lastRound : round, line.get(Field.EPOCH), Math::max);
            }
        }
        double reached = 0;
        for (Map.Entry<Double, Double> each : byRound.entrySet()) { // A worker that returns is behind at first.
            reached = Math.max(reached, each.getValue());
            each.setValue(reached);
        }
    }

    boolean areKnown() {
        return !byRound.isEmpty();
    }

    /** How many epochs the scripts have come through. */
    int whole() {
        return areKnown() ? (int) (byRound.lastEntry().getValue() + ROUNDING) : 0;
    }

    boolean hasWholeOneBeside(List<Absences.Gap> gaps, List<RunEvent.Skipped> skips) {
        BitSet touched = new BitSet();
        gaps.forEach(gap -> touched.set((int) at(gap.from()), (int) at(gap.until()) + 1));
        for (RunEvent.Skipped skip : skips) {
            // A skip that ends with an epoch leaves the next one whole.
            int until = (int) Math.clamp(Math.ceil(skip.untilEpoch() - ROUNDING), 1, whole() + 1);
            touched.set(Math.min((int) (skip.fromEpoch() + ROUNDING), until - 1), until);
        }
        return touched.nextClearBit(0) < whole();
    }

    /** A gap after the last step belongs to the last epoch. */
    private double at(double round) {
        Map.Entry<Double, Double> before = byRound.floorEntry(round);
        Map.Entry<Double, Double> after = byRound.higherEntry(round);
        double last = Math.max(0, byRound.lastEntry().getValue() - ROUNDING);
        if (after == null) {
            return last;
        }
        double from = before == null ? 0 : before.getKey();
        double epoch = before == null ? 0 : before.getValue();
        double share = Math.max(0, round - from) / Math.max(1, after.getKey() - from);
        return Math.min(last, epoch + share * (after.getValue() - epoch));
    }
}
