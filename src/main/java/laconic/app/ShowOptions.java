package laconic.app;

import picocli.CommandLine.Option;

/** The options on what a run says and shows. */
class ShowOptions {

    static final String STRICT = "Exit code 1 if workers or peers were missing at the end, or the loss rose.";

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
    static ShowOptions of(boolean strict) {
        ShowOptions options = new ShowOptions();
        options.strict = strict;
        return options;
    }

    boolean strict() {
        return strict;
    }

    boolean tensorBoard() {
        return tensorBoard;
    }

    boolean json() {
        return json;
    }

    boolean quiet() {
        return quiet || json;
    }

    /** With {@code --json} how far a run is goes to standard error, where it is in nobody's way. */
    boolean hidesProgress() {
        return quiet;
    }
}
