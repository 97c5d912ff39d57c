package laconic.report.directory;

import laconic.compat.StoredText;
import laconic.node.event.RunEvent;

/**
 * The two parts of a run directory's {@code experiment.conf}. The newest automatic choice follows the experiment, as a comment and its keys.
 *
 * @param choice the sentence of that comment; empty if the run has chosen nothing
 */
public record ExperimentFile(String experiment, String choice) {

    public static ExperimentFile parse(String text) {
        return new ExperimentFile(StoredText.withoutChoice(text), StoredText.choiceIn(text));
    }

    /** The file's text, with this choice in place of any earlier one. */
    public String textWith(RunEvent.Chosen chosen) {
        return experiment + "# " + chosen.text() + "\n" + chosen.keys();
    }
}
