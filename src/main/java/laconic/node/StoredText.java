package laconic.node;

import java.util.function.IntUnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import laconic.node.Report.Finished.Cause;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.node.event.RunEvent.Batches;
import laconic.node.event.RunEvent.Chosen;
import laconic.node.event.RunEvent.SliceLost;
import laconic.node.event.RunEvent.WentBack;
import laconic.node.event.Validation;

/**
 * The only reader of Laconic's own sentences. Released formats have them in place of records: a run directory, a server's log, and the frames
 * that mixed releases share. So the wordings here cannot change.
 */
public final class StoredText {

    /** Separates who has left from why. */
    public static final String LEFT = " left: ";

    public static final String LOOP_OVER = "its training loop is over";
    public static final String TRAINING_OVER = "the training is over and its model is saved";
    public static final String FIRST_STOPPED = "the first machine was stopped";
    public static final String ONLY_FOR_LOOPS = "a run chooses its settings only for a script";

    /** The end of the sentence with which a machine refuses a former first machine. */
    public static final String FORMER_FIRST = "; --new on the first machine begins another run";

    static final String EARLY = "ended early";

    private static final String NUMBER = "(\\d{1,9})";
    private static final Pattern OF_SLICE = Pattern.compile(SliceLost.SENTENCE.replace("%s", NUMBER));
    private static final Pattern OF_BATCHES =
            Pattern.compile("(" + Batches.REPEATED.replace(" or silent", "(?: or silent)?") + "|" + Batches.MISSED + ")"
                    + NUMBER + "(?: more, and " + NUMBER + ")? so far.");
    private static final Pattern OF_RETURN = Pattern.compile("(?:Peer " + NUMBER + "|(All)|The)[ a-z]+("
            + String.join("|", WentBack.RETURNS) + ")(?:its start|\\w+ checkpoint of round " + NUMBER + ").*");

    private static final Pattern OF_QUESTION = Pattern.compile(
            "(?ms)\\? training\n(.*)|(?:for worker (\\d{1,7})\n)?(.*?)(?:^" + ScriptQuestion.SERVED + "(.*))?\\z");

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
            return new Batches(it.group(1).equals(Batches.MISSED), more, Math.max(more, number.applyAsInt(3)));
        }
        if (it.usePattern(OF_RETURN).matches() && WentBack.RETURNS.contains(it.group(3))) {
            int who = it.group(2) == null
                    ? number.applyAsInt(1)
                    : text.startsWith("All peers") ? WentBack.PEERS : WentBack.WORKERS;
            return new WentBack(
                    who, number.applyAsInt(4), WentBack.After.values()[WentBack.RETURNS.indexOf(it.group(3))]);
        }
        return new RunEvent.Warning(text);
    }

    /** Whether a training loop's warning says that it has lost a state which no other worker could give back. */
    public static boolean isLostState(String warning) {
        return warning.startsWith("Damaged files in ") || warning.endsWith("own part of state= begin anew.");
    }

    public static ScriptQuestion question(String text) {
        MatchResult it = OF_QUESTION.matcher(text).results().findFirst().orElseThrow();
        Integer worker = it.group(2) == null ? null : Integer.valueOf(it.group(2));
        String served = it.group(4) == null ? null : it.group(4).replaceAll("(?md)^# ", "");
        return new ScriptQuestion(it.group(1), worker, it.group(1) == null ? it.group(3) : text, served);
    }

    /** The cause in a run's {@code stop_reason}. */
    public static Cause cause(String reason) {
        if (reason.startsWith(TRAINING_OVER)) {
            return Cause.AFTER_TRAINING;
        }
        if (reason.contains(FORMER_FIRST)) {
            return Cause.FORMER_FIRST;
        }
        if (reason.contains(LEFT) && !reason.startsWith(EARLY)) {
            return reason.matches("(all \\w+ have|worker \\d+ has)" + LEFT + LOOP_OVER)
                    ? Cause.TRAINED
                    : Cause.DESERTED;
        }
        return switch (reason) {
            case Report.Finished.CANCELLED -> Cause.CANCELLED;
            case Report.Finished.NO_CHECKPOINT -> Cause.NO_CHECKPOINT;
            default -> reason.startsWith(EARLY) ? Cause.EARLY : Cause.OTHER;
        };
    }

    /** Whether a node has left because its script has finished training. */
    public static boolean isLoopOver(String reason) {
        return reason.endsWith(LOOP_OVER);
    }

    /** The cause of a dismissal that has only its sentence. */
    public static DismissalCause dismissal(int exitCode, String reason) {
        if (reason.startsWith(FIRST_STOPPED) || reason.startsWith("the server's member was stopped")) {
            return DismissalCause.ofStop(namesCheckpoint(reason));
        }
        return exitCode == 0 || reason.startsWith("the run has ended with exit code ")
                ? DismissalCause.ofEnd(exitCode)
                : DismissalCause.OTHER;
    }

    /** Whether the first machine's words on a stop say that its checkpoint is written. */
    public static boolean namesCheckpoint(String said) {
        return said.matches("(?s).*the checkpoint (of step \\d+ )?is written.*");
    }

    /** Whether a member has refused the automatic settings for a served model. */
    public static boolean isOnlyForLoops(String refusal) {
        return refusal.contains(ONLY_FOR_LOOPS);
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
