package laconic.app;

import java.util.stream.Collectors;
import laconic.experiment.Experiment;

/**
 * The text that asks a member to start a script, and to complete an experiment with the script's first answer. A command that leaves the
 * settings open sends two experiments. The second stands in comments, which earlier releases skip.
 *
 * @param ifServed the experiment for a script without a training loop; null if {@code experiment} holds for any script
 */
record ScriptQuestion(String experiment, String ifServed) {

    private static final String SERVED = "# The experiment for a script that serves its model:\n";

    /** @param ifServed may be null */
    static ScriptQuestion of(Experiment experiment, Experiment ifServed) {
        return new ScriptQuestion(experiment.textForScript(), ifServed == null ? null : ifServed.textForScript());
    }

    static ScriptQuestion parse(String text) {
        String[] parts = text.split("(?m)^" + SERVED, 2);
        return new ScriptQuestion(parts[0], parts.length == 1 ? null : parts[1].replaceAll("(?md)^# ", ""));
    }

    String text() {
        return ifServed == null
                ? experiment
                : ifServed.lines().collect(Collectors.joining("\n# ", experiment + SERVED + "# ", "\n"));
    }
}
