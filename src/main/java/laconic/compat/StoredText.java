package laconic.compat;

import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import laconic.node.Report;
import laconic.node.Report.Finished.Cause;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.node.event.RunEvent.Batches;
import laconic.node.event.RunEvent.Chosen;
import laconic.node.event.RunEvent.SliceLost;
import laconic.node.event.RunEvent.WentBack;
import laconic.node.event.Validation;
import laconic.node.event.Wording;

/**
 * The only reader of Laconic's own sentences. Stored formats have them in place of records: a run directory, and the log of an earlier
 * release's server. So the wordings here and in {@link Wording} cannot change.
 */
public final class StoredText {

    private static final String NUMBER = "(\\d{1,9})";
    private static final Pattern OF_SLICE = Pattern.compile(SliceLost.SENTENCE.replace("%s", NUMBER) + ".*");
    private static final Pattern OF_BATCHES = Pattern.compile(("(?:" + Batches.REPEATED + "|(" + Batches.MISSED + "))")
                    .replace(" or silent", "(?: or silent)?")
                    .replace("an absent", "(?:an absent|a lost)")
            + NUMBER + "(?: more, and " + NUMBER + ")? so far.");
    private static final Pattern OF_RETURN = Pattern.compile("(?:Peer " + NUMBER + "|(All)|The)[ a-z]+("
            + String.join("|", WentBack.RETURNS) + ")(?:its start|\\w+ checkpoint of round " + NUMBER + ").*");

    private StoredText() {}

    /** The event of a frame that has a numbered kind and a text. */
    public static RunEvent event(int kind, int code, String text) {
        String[] words = text.split(" ");
        return switch (kind) {
            case 0 -> new RunEvent.Output(text);
            case 1 ->
                text.matches("(?s)(devices = |The |Worker |scale_lr ).*")
                        ? new RunEvent.Remark(text)
                        : new RunEvent.Understood(text);
            case 2 -> warning(text);
            case 3 -> new RunEvent.Exit(code, text);
            case 4 -> new Chosen(choiceIn(text).replace(Chosen.OPENING, ""), text.substring(text.indexOf('\n') + 1));
            default ->
                text.matches("validation \\d{1,18}( (NaN|-?Infinity|-?\\d+\\.\\d+(E-?\\d+)?))+")
                        ? new Validation(
                                Long.parseLong(words[1]),
                                Double.parseDouble(words[2]),
                                words.length > 3 ? Double.parseDouble(words[3]) : Double.NaN)
                        : LoopProgress.parse(text);
        };
    }

    public static RunEvent.Trouble warning(String text) {
        Matcher it = OF_SLICE.matcher(text);
        IntUnaryOperator number = group -> it.group(group) == null ? -1 : Integer.parseInt(it.group(group));
        if (it.matches()) {
            int[] all = IntStream.rangeClosed(1, it.groupCount()).map(number).toArray();
            return new SliceLost(all[0], all[1], all[2], all[3], all[4]);
        }
        if (it.usePattern(OF_BATCHES).matches()) {
            int more = number.applyAsInt(2);
            return new Batches(it.group(1) != null, more, Math.max(more, number.applyAsInt(3)));
        }
        if (it.usePattern(OF_RETURN).matches() && WentBack.RETURNS.contains(it.group(3))) {
            int who = it.group(2) == null
                    ? number.applyAsInt(1)
                    : text.startsWith("All peers") ? WentBack.PEERS : WentBack.WORKERS;
            return new WentBack(
                    who, number.applyAsInt(4), WentBack.After.values()[WentBack.RETURNS.indexOf(it.group(3))]);
        }
        boolean isLostState = text.startsWith("Damaged files in ") || text.endsWith("own part of state= begin anew.");
        return isLostState ? new RunEvent.LostState(text) : new RunEvent.Warning(text);
    }

    /** The cause in a run's {@code stop_reason}, or in the reason of a logged end. */
    public static Cause cause(String reason) {
        if (reason.startsWith(Wording.TRAINING_OVER)) {
            return Cause.AFTER_TRAINING;
        }
        if (reason.contains(Wording.LEFT) && !reason.startsWith(Wording.EARLY)) {
            return reason.matches("(all \\w+ have|worker \\d+ has)" + Wording.LEFT + Wording.LOOP_OVER)
                    ? Cause.TRAINED
                    : Cause.DESERTED;
        }
        return switch (reason) {
            case Report.Finished.CANCELLED -> Cause.CANCELLED;
            case Report.Finished.NO_CHECKPOINT -> Cause.NO_CHECKPOINT;
            case Wording.INTERRUPTED -> Cause.INTERRUPTED;
            default -> reason.startsWith(Wording.EARLY) ? Cause.EARLY : Cause.OTHER;
        };
    }

    /** The cause in the detail of a logged incident. */
    public static Report.Incident.Cause cause(Report.Incident.Kind kind, String detail) {
        if (!kind.isLoss()) {
            return Report.Incident.Cause.OTHER;
        }
        return detail.equals(Wording.REMOVED)
                ? Report.Incident.Cause.REMOVAL
                : Report.Incident.Cause.ofLoss(detail.endsWith(Wording.LOOP_OVER));
    }

    /** The sentence of the choice in an experiment file; empty if there is none. */
    public static String choiceIn(String text) {
        return text.lines()
                .filter(line -> line.startsWith("# " + Chosen.OPENING))
                .findFirst()
                .orElse("# ")
                .substring(2);
    }

    /** An experiment file without the choice at its end. */
    public static String withoutChoice(String text) {
        return text.replaceFirst("(?ms)^# " + Chosen.OPENING + ".*", "");
    }
}
