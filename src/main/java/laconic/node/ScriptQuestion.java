package laconic.node;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What a member is asked before a run: to start a script and complete an experiment with the script's first answer, or to compare a training with
 * its own. The other components may be null.
 *
 * @param worker whose script starts
 * @param ifServed the experiment for a script without a training loop
 */
public record ScriptQuestion(String training, Integer worker, String experiment, String ifServed) {

    private static final String SERVED = "# The experiment for a script that serves its model:\n";

    private static final Pattern FORM =
            Pattern.compile("(?ms)\\? training\n(.*)|(?:for worker (\\d{1,7})\n)?(.*?)(?:^" + SERVED + "(.*))?\\z");

    /** Reads a {@link #text}. */
    public static ScriptQuestion parse(String text) {
        MatchResult it = FORM.matcher(text).results().findFirst().orElseThrow();
        Integer worker = it.group(2) == null ? null : Integer.valueOf(it.group(2));
        String served = it.group(4) == null ? null : it.group(4).replaceAll("(?md)^# ", "");
        return new ScriptQuestion(it.group(1), worker, it.group(1) == null ? it.group(3) : text, served);
    }

    public String text() {
        String served =
                ifServed == null ? "" : ifServed.lines().collect(Collectors.joining("\n# ", SERVED + "# ", "\n"));
        return training != null
                ? "? training\n" + training
                : (worker == null ? "" : "for worker " + worker + "\n") + experiment + served;
    }
}
