package laconic.job.training;

import picocli.CommandLine.Option;

/** The command-line options that control what a run prints. */
public class ShowOptions {

    public static final String STRICT =
            "Exit code 1 also if any worker was missing at the end, any failure cost work, or the loss rose.";

    @Option(names = "--quiet", description = "Prints only warnings and the path of the report.")
    private boolean quiet;

    @Option(
            names = "--tensorboard",
            description = "Also writes a TensorBoard event file into the run directory during the run.")
    private boolean tensorBoard;

    @Option(names = "--json", description = "Prints JSON, one object per line.")
    private boolean json;

    @Option(names = "--strict", description = STRICT)
    private boolean strict;

    /** For a command that has only {@code --strict}. */
    public static ShowOptions of(boolean strict) {
        ShowOptions options = new ShowOptions();
        options.strict = strict;
        return options;
    }

    public ShowOptions withTensorBoard(boolean isWanted) {
        tensorBoard = isWanted;
        return this;
    }

    public boolean strict() {
        return strict;
    }

    boolean tensorBoard() {
        return tensorBoard;
    }

    public boolean json() {
        return json;
    }

    public boolean quiet() {
        return quiet || json;
    }

    /** {@code --json} does not hide progress, because progress then goes to standard error. */
    boolean hidesProgress() {
        return quiet;
    }
}
