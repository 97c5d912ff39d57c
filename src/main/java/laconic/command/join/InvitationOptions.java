package laconic.command.join;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import laconic.command.launcher.Launcher;
import laconic.command.launcher.Variables;
import laconic.experiment.BadInputException;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import picocli.CommandLine.Option;

/**
 * The options that name an invitation which was made ahead: a file, or addresses and a shared secret. An option wins over Laconic's variable
 * of the same name, and that wins over a {@link Launcher}.
 */
final class InvitationOptions {

    static final String SECRET_VARIABLE = "LACONIC_SECRET";

    private static final String LEADERS_VARIABLE = "LACONIC_LEADERS";

    /** Tests replace it. */
    Variables variables = new Variables(System.getenv());

    @Option(
            names = "--invitation",
            paramLabel = "FILE",
            description =
                    "A file of laconic invite. All machines then have the same command, and a standby replaces a lost leader."
                            + " Commands other than join also take a first machine's run directory, or its checkpoint/invitation.")
    private Path file;

    @Option(
            names = "--leaders",
            paramLabel = "HOST:PORT,...",
            description =
                    "As --invitation, without a file: the machines that may lead. LACONIC_SECRET has the secret of all machines.")
    private String leaders;

    @Option(
            names = "--run",
            paramLabel = "NAME",
            description =
                    "With an invitation: tells the runs of one secret apart; by default LACONIC_RUN, or the launcher's job.")
    private String run;

    /** Whether the options or the environment name an invitation. */
    boolean isGiven() {
        return isTyped() || variables.has(LEADERS_VARIABLE) || launcher().isPresent();
    }

    boolean isTyped() {
        if (file != null && leaders != null) {
            throw new BadInputException(
                    "--leaders contradicts --invitation, whose file names the leaders; give one of them");
        }
        return file != null || leaders != null;
    }

    /** For a command that has no invitation. */
    void refuseRun() {
        if (run != null && !run.isEmpty()) {
            throw new BadInputException("--run " + run + " needs --invitation FILE or --leaders HOST:PORT,...");
        }
    }

    /** Empty if the user has named the leaders: such a run may span several jobs. */
    Optional<Launcher> launcher() {
        return isTyped() || variables.has(LEADERS_VARIABLE) ? Optional.empty() : Launcher.of(variables);
    }

    private String leaders() {
        return Optional.ofNullable(leaders)
                .or(() -> variables.find(LEADERS_VARIABLE))
                .orElseGet(() -> String.join(",", launcher().orElseThrow().leaders(run())));
    }

    Optional<Path> file() {
        return Optional.ofNullable(file);
    }

    String run() {
        return Optional.ofNullable(run)
                .or(() -> variables.find("LACONIC_RUN"))
                .or(() -> launcher().map(Launcher::run))
                .orElse("");
    }

    /** What names the leaders, without a file. */
    private String source() {
        return launcher()
                .map(each -> "a run under " + each.title())
                .orElse(leaders != null ? "--leaders" : "a run with " + LEADERS_VARIABLE);
    }

    /** Says which options the environment stands for. */
    String understood() {
        return "this is " + source() + ", as with --leaders " + leaders() + (run().isEmpty() ? "" : " --run " + run());
    }

    static String text(List<String> leaders, String secret) {
        return "# An invitation of Laconic. Whoever has this file can join, lead and stop its runs.\nleaders = "
                + String.join(",", leaders) + "\nsecret = " + secret + "\n";
    }

    SharedInvitation read() throws ClusterException {
        return file == null
                ? of(leaders(), variables.find(SECRET_VARIABLE).orElseThrow(this::missingSecret), run())
                : read(file, run());
    }

    /** The texts that must not reach a machine with a token. */
    List<String> secrets() {
        return Stream.concat(
                        variables.find(SECRET_VARIABLE).stream(),
                        file().map(each -> fields(each).getProperty("secret")).stream())
                .map(String::strip)
                .toList();
    }

    static SharedInvitation read(Path file, String run) throws ClusterException {
        Properties fields = fields(file);
        return of(fields.getProperty("leaders"), fields.getProperty("secret"), run);
    }

    private static Properties fields(Path file) {
        Properties fields = new Properties();
        try (Reader in = Files.newBufferedReader(file)) {
            fields.load(in);
        } catch (IOException | IllegalArgumentException e) {
            throw new BadInputException("--invitation " + file + " cannot be read; give a file of laconic invite", e);
        }
        if (!fields.containsKey("leaders") || !fields.containsKey("secret")) {
            throw new BadInputException("--invitation " + file
                    + " lacks its leaders or its secret; give a file of laconic invite, or put a token into "
                    + JoinPlace.TOKEN_VARIABLE);
        }
        return fields;
    }

    private BadInputException missingSecret() {
        String advice = variables.has("KUBERNETES_SERVICE_HOST")
                ? "put the output of openssl rand -hex 16 into a Secret, and name that with valueFrom.secretKeyRef in the pod's env"
                : "openssl rand -hex 16 makes one";
        return new BadInputException(source() + " needs the same secret on all machines in " + SECRET_VARIABLE + "; "
                + launcher().map(Launcher::secretAdvice).orElse(advice));
    }

    private static SharedInvitation of(String addresses, String secret, String run) throws ClusterException {
        return new SharedInvitation(List.of(addresses.strip().split(" *, *", -1)), secret.strip(), run);
    }
}
