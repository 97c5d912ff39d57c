package laconic.job.code;

/** Why a file travels. No file travels without a reason. */
public enum Reason {
    SCRIPT("the script"),
    EXPERIMENT("the experiment"),
    MODULE("module"),
    PACKAGING("packaging"),
    NAMED_BY_PACKAGING("named by packaging"),
    NAMED_SETTINGS("named settings"),
    TRACKED_SETTINGS("settings in git"),
    MARKER("marks the project's root"),

    /** The file has none of the other reasons. */
    ASKED("--share");

    private final String words;

    Reason(String words) {
        this.words = words;
    }

    /** For the printed list. */
    public String words() {
        return words;
    }
}
