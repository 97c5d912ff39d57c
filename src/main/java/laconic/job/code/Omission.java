package laconic.job.code;

/** Why a file or a folder stays, in the order of the printed lines. */
enum Omission {
    DATA("data and other files, which --share PATH sends"),
    ROWS("may hold rows, not settings"),
    UNUSED("code or settings that the script does not seem to use"),
    CREDENTIALS("named like credentials"),
    IGNORED("ignored by .gitignore or git's other lists"),
    WRITTEN("written by the script"),
    LARGE("too large for code"),
    LINK("links to folders, or to what may not travel"),
    NAME("names that other machines would refuse"),
    SPECIAL("special or unreadable files"),
    HIDDEN("hidden"),
    RUN("runs and their state"),
    ENVIRONMENT("virtual environments, builds or bytecode");

    private final String words;

    Omission(String words) {
        this.words = words;
    }

    String words() {
        return words;
    }
}
