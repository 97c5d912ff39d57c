package laconic.job;

import java.util.Optional;

/**
 * Names the shared code that a machine has. The components are a stored format.
 *
 * @param hash of the files and the command
 * @param start when the command with {@code --share-code} was typed, in milliseconds of that machine's clock
 * @param isOrigin whether this machine's command has {@code --share-code}
 */
public record CodeVersion(String hash, long start, boolean isOrigin) {

    /** Whether that version has corrected this one. A folder whose command shares it has the code that its user means now. */
    boolean isCorrectedBy(CodeVersion other) {
        return !isOrigin && start < other.start && !hash.equals(other.hash);
    }

    /** A sentence if this machine must not train under a leader whose code has that hash. */
    public Optional<String> objection(String leaders) {
        if (leaders.equals(hash)) {
            return Optional.empty();
        }
        return Optional.of(
                isOrigin
                        ? "the run's leader has other code than this folder, with the hash " + leaders
                                + "; type laconic stop before a correction, or join with --accept-code in an empty folder"
                        : "the leader shares other code now");
    }
}
