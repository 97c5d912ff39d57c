package laconic.command.rehearsal;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import laconic.report.Units;

/**
 * The demonstration's result beside its baselines.
 *
 * @param alone one machine, for the time of Laconic's run
 * @param allReduceInTime all-reduce, for that time
 * @param allReduceToEnd all-reduce, for the batches of Laconic's run
 * @param stepSeconds to which the steps were padded
 * @param measuredSeconds what a machine has taken for a step in Laconic's run, with its waits
 */
record Comparison(
        Outcome laconic,
        Outcome alone,
        Outcome allReduceInTime,
        Outcome allReduceToEnd,
        RingAllReduce allReduce,
        double stepSeconds,
        double measuredSeconds) {

    private static final String ROW = "%-34s%9s%14s%11s";

    /** Steps that take so much longer than their padding spoil the comparison. */
    private static final double SLOWED = 1.5;

    List<String> table() {
        List<String> lines = new ArrayList<>(figures());
        if (measuredSeconds > SLOWED * stepSeconds) {
            lines.add("Laconic's steps took " + LinkReport.seconds(measuredSeconds) + ", not "
                    + LinkReport.seconds(stepSeconds) + ". The usual cause is other load on this computer.");
            lines.add("  The rows with * assume no such load, so this table is unfair to Laconic.");
        }
        return lines;
    }

    private List<String> figures() {
        String step = LinkReport.seconds(stepSeconds);
        return List.of(
                "",
                ROW.formatted("", "test loss", "time ", "sent ").stripTrailing(),
                row("Laconic, " + allReduce.machines() + " machines", laconic, " "),
                row("one machine, same time", alone, "*"),
                row("all-reduce, same time", allReduceInTime, "*"),
                row("all-reduce, same batches", allReduceToEnd, "*"),
                "",
                "Steps were padded to " + step
                        + ", in place of a GPU's work. Figures with * are computed, the others measured.",
                "No bytes include packet headers. Laconic's include the first machine's messages to its own server.",
                "The baselines' losses come from plain PyTorch, with all-reduce as one large batch, and without a crash.",
                "* One machine takes " + step + " a step. Uncompressed all-reduce sends " + allReduce.formula()
                        + " a step,",
                "  and so takes " + LinkReport.seconds(allReduce.secondsPerStep(stepSeconds)) + " a step "
                        + LinkReport.described(allReduce.link()) + ". No time includes the start of the machines.");
    }

    private static String row(String title, Outcome outcome, String mark) {
        return ROW.formatted(
                        title,
                        String.format(Locale.ROOT, "%.3f", outcome.lastLoss()),
                        Units.seconds(outcome.lastSeconds()) + mark,
                        LinkReport.bytes(outcome.bytes()) + mark)
                .stripTrailing();
    }
}
