package laconic.report;

import java.io.IOException;
import java.util.Locale;
import laconic.node.Row;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;

/** Gives a run's log the step and the loss now and then. A week gets about 400 such lines. */
final class ProgressLog {

    private final TextLog log;
    private final Seldom lines;
    private LoopProgress recent = LoopProgress.NONE;

    ProgressLog(TextLog log) {
        this.log = log;
        lines = new Seldom(log.clock());
    }

    void take(LoopProgress reported) throws IOException {
        recent = recent.after(reported);
        if (reported.position(Field.STEP) > 0 && lines.isDue()) {
            add(recent.at(reported));
        }
    }

    /** For a run without training loops. */
    void take(Row row) throws IOException {
        if (lines.isDue()) {
            log.add("round " + row.round() + part("loss %.6g", row.loss()));
        }
    }

    /** Writes a line such as "step 412, epoch 1.37, loss 2.314". {@code now} has one line for each worker. */
    void add(LoopProgress now) throws IOException {
        double step = now.position(Field.STEP);
        if (step > 0) {
            log.add("step " + Math.round(step) + part("epoch %.2f", now.position(Field.EPOCH))
                    + part("loss %.4g", now.trainLoss()));
        }
    }

    private static String part(String format, double value) {
        return Double.isNaN(value) ? "" : ", " + String.format(Locale.ROOT, format, value);
    }
}
