package laconic.node;

import java.util.stream.Collectors;

/**
 * What a member is asked before a run: to start a script and complete an experiment with the script's first answer, or to compare a training with
 * its own. The other components may be null. Earlier releases read the {@link #text}, too.
 *
 * @param worker whose script starts
 * @param ifServed the experiment for a script without a training loop
 */
public record ScriptQuestion(String training, Integer worker, String experiment, String ifServed) {

    static final String SERVED = "# The experiment for a script that serves its model:\n";

    public String text() {
        String served =
                ifServed == null ? "" : ifServed.lines().collect(Collectors.joining("\n# ", SERVED + "# ", "\n"));
        return training != null
                ? "? training\n" + training
                : (worker == null ? "" : "for worker " + worker + "\n") + experiment + served;
    }
}
