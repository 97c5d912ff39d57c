package laconic.command.join;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import laconic.experiment.BadInputException;
import laconic.job.Attempts;
import laconic.job.setup.JoinMembers;
import laconic.job.training.ExperimentOptions;
import picocli.CommandLine.Option;

/** The options of {@code laconic join} with which a project travels. */
final class CodeOptions {

    static final String ACCEPT = "--accept-code";
    static final String INSTALL = "--install";
    static final String SHARE = "--share";

    /** The value of {@link #ACCEPT} without a hash. */
    static final String ANY = "any";

    @Option(
            names = "--share-code",
            description =
                    "With --invite or an invitation: offers this folder's code and settings, and this command, to the other machines.")
    boolean shares;

    @Option(
            names = SHARE,
            paramLabel = "PATH",
            description =
                    "With --share-code: also sends this file or folder, of any size, such as the data; repeatable.")
    List<Path> paths = new ArrayList<>();

    @Option(
            names = ACCEPT,
            arity = "0..1",
            fallbackValue = ANY,
            paramLabel = "HASH",
            description =
                    "Fetches the shared code into this folder, and runs it. With HASH only that code. After a stop or an error, the machine waits for corrected code.")
    String accepted;

    @Option(
            names = INSTALL,
            description =
                    "Runs the script in an environment of its own, which uv or pip builds from the uv.lock, requirements.txt or pyproject.toml of this folder.")
    boolean installs;

    @Option(
            names = "--extra",
            paramLabel = "NAME",
            description = "With --install: also installs this extra of the project on this machine; repeatable.")
    List<String> extras = new ArrayList<>();

    /** Without a script, a token may also mean the built-in experiment. */
    Attempts.Code source(boolean hasToken, boolean hasScript) {
        if (accepted != null) {
            return Attempts.Code.SHARED;
        }
        return hasToken && !hasScript ? Attempts.Code.SHARED_IF_ANY : Attempts.Code.OWN;
    }

    /** A warning if one of these options has become an argument of the script. */
    static Optional<String> misplaced(List<String> arguments) {
        return arguments.stream()
                .filter(word ->
                        word.equals("--share-code") || word.matches(SHARE + "(=.*)?") || word.startsWith(ACCEPT))
                .findFirst()
                .map(word -> "warning: " + word + " stands after the script's name, so only the script gets it");
    }

    /** @param file as a machine with a token has typed it; null for none */
    static void requireOwnScript(String file) {
        if (file != null && ExperimentOptions.isScript(file) && !Files.exists(Path.of(file))) {
            throw new BadInputException(
                    file + " does not exist; copy it here, or, if the first machine has --share-code, write " + ACCEPT
                            + " in its place");
        }
    }

    /** @param hasScript whether the command names a script or an experiment */
    void check(JoinPlace place, boolean hasScript) {
        boolean mayLead = place.invite != null || place.hasInvitation();
        if (shares && !mayLead) {
            throw new BadInputException(
                    "--share-code is for a machine that may lead, and needs --invite HOST:PORT, or an invitation");
        }
        if (!paths.isEmpty() && !shares) {
            throw new BadInputException(SHARE + " " + paths.getFirst() + " needs --share-code, with which it travels");
        }
        if (accepted != null && (place.invite != null || place.server != null || shares)) {
            throw new BadInputException(
                    ACCEPT
                            + " is for a machine that fetches the code: it needs a token or an invitation, and no --share-code");
        }
        if (accepted != null && !accepted.equals(ANY) && !accepted.matches("[0-9a-f]{40}")) {
            throw new BadInputException(ACCEPT + " " + accepted
                    + " is no hash; give all 40 digits that laconic fetch prints, or nothing, and name no script");
        }
        if (accepted != null && hasScript) {
            throw new BadInputException(
                    ACCEPT + " takes the script and its arguments from the sharing machine; leave them out here");
        }
        if (!extras.isEmpty() && !installs) {
            throw new BadInputException("--extra " + extras.getFirst() + " needs " + INSTALL);
        }
        if (installs && place.trainsNothing) {
            throw new BadInputException(INSTALL + " contradicts --no-training, which needs no Python");
        }
        if (installs && JoinMembers.stateFolder().isEmpty()) {
            throw new BadInputException(
                    INSTALL + " builds its environment in LACONIC_STATE, which is empty; name a folder");
        }
    }
}
