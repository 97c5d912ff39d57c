package laconic.report;

import java.util.EnumMap;
import java.util.TreeSet;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;

/**
 * Keeps the times of {@code progress.csv} ascending. A hub that returns to a checkpoint also returns to that checkpoint's time. And a server
 * sends a client that reconnects some reports again.
 */
final class ProgressClock {

    /** The file has nine digits. */
    private static final double ROUNDING = 1e-8;

    private final TreeSet<Double> stored = new TreeSet<>();
    private double last;
    private double offset;

    ProgressClock(LoopProgress earlier) {
        earlier.lines().forEach(line -> stored.add(line.get(Field.TIME_S)));
        last = stored.isEmpty() ? 0 : stored.last();
    }

    /** The lines to append for one report; none if the file has them. */
    LoopProgress follow(LoopProgress report) {
        double time = report.max(Field.TIME_S);
        if (Double.isNaN(time)
                || !stored.subSet(time * (1 - ROUNDING), true, time * (1 + ROUNDING), true)
                        .isEmpty()) {
            return LoopProgress.NONE;
        }
        if (time + offset < last) {
            offset = last + Math.max(1, report.max(Field.WINDOW_S)) - time;
            stored.clear();
        }
        last = time + offset;
        return new LoopProgress(report.lines().stream()
                .map(line -> new LoopProgress.Line(new EnumMap<>(line.values()))
                        .set(Field.TIME_S, line.get(Field.TIME_S) + offset))
                .toList());
    }
}
