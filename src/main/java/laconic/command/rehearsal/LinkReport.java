package laconic.command.rehearsal;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import laconic.experiment.LinkRate;
import laconic.report.Units;
import laconic.report.directory.NumberText;

/** The closing lines of a script's rehearsal: what the links have given. */
final class LinkReport {

    private static final int DIGITS = 3;

    private LinkReport() {}

    static List<String> lines(RunFigures run, LinkRate link) {
        RingAllReduce allReduce = RingAllReduce.beside(run, link);
        double uncompressed = run.steps() * allReduce.bytesPerStep();
        List<String> lines =
                new ArrayList<>(List.of("", "Measured on " + run.machines() + " machines, " + described(link) + ":"));
        lines.add("  sync interval  " + syncInterval(run));
        lines.add("  training       "
                + (Double.isNaN(run.trainShare())
                        ? "unknown, because the run was too short"
                        : Math.round(100 * run.trainShare()) + "% of the time, at " + seconds(run.stepSeconds())
                                + " a step"));
        lines.add("  sent           " + bytes(run.bytes()) + " in " + Units.seconds(run.seconds()));
        lines.add("Computed for uncompressed all-reduce, with the same batches:");
        lines.add("  sent           " + bytes(uncompressed) + ", which is "
                + NumberText.number(uncompressed / run.bytes(), 2) + " times as much");
        if (link.isLimited() && !Double.isNaN(run.stepSeconds())) {
            double step = allReduce.secondsPerStep(run.stepSeconds());
            lines.add("  time           at least " + Units.seconds(run.steps() * step) + ", at " + seconds(step)
                    + " a step");
        }
        return lines;
    }

    private static String syncInterval(RunFigures run) {
        if (Double.isNaN(run.syncSeconds()) || run.syncSteps() > run.steps()) {
            return "unknown, because the run was too short";
        }
        long steps = Math.round(run.syncSteps());
        return steps + (steps == 1 ? " step, or " : " steps, or ") + seconds(run.syncSeconds());
    }

    static String described(LinkRate link) {
        return link.isLimited()
                ? "with links of " + NumberText.quantity(link.bitsPerSecond(), "bit/s")
                : "with unlimited links";
    }

    static String seconds(double seconds) {
        return seconds < 10 ? NumberText.number(seconds, 2) + " s" : Units.seconds(seconds);
    }

    static String bytes(double bytes) {
        return NumberText.quantity(new BigDecimal(bytes, new MathContext(DIGITS)).doubleValue(), "B");
    }
}
