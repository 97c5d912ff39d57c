package laconic.job.code;

/** Why a file or a folder does not travel. */
enum Omission {
    KEY("keys, credentials or tokens"),
    OWN_DATA("neither code nor settings"),
    LARGE("larger than " + Listing.size(Project.MAX_FILE_BYTES)),
    LINK("links to anything but a shared file"),
    NAME("names that other machines would refuse"),
    SPECIAL("special or unreadable files"),
    IGNORED("ignored by .gitignore"),
    HIDDEN("hidden"),
    RUN("runs and their state"),
    ENVIRONMENT("virtual environments or bytecode");

    private final String words;

    Omission(String words) {
        this.words = words;
    }

    String words() {
        return words;
    }
}
