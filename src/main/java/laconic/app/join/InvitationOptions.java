package laconic.app.join;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import laconic.cluster.link.SharedInvitation;
import laconic.cluster.protocol.ClusterException;
import laconic.experiment.BadInputException;
import picocli.CommandLine.Option;

/** The options that name an invitation which was made ahead: a file, or addresses and a shared secret. */
final class InvitationOptions {

    static final String SECRET_VARIABLE = "LACONIC_SECRET";
    static final String ANOTHER_RUN =
            "give all machines a new --run NAME to begin another run, and a new --out if they have that option";

    @Option(
            names = "--invitation",
            paramLabel = "FILE",
            description =
                    "A file of laconic invite. All machines then have the same command, and a standby replaces a lost leader.")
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
            description = "With --invitation or --leaders: tells the runs of one secret apart.")
    private String run = "";

    boolean isGiven() {
        if (file != null && leaders != null) {
            throw new BadInputException(
                    "--leaders contradicts --invitation, whose file names the leaders; give one of them");
        }
        if (file == null && leaders == null && !run.isEmpty()) {
            throw new BadInputException("--run " + run + " needs --invitation FILE or --leaders HOST:PORT,...");
        }
        return file != null || leaders != null;
    }

    static String text(List<String> leaders, String secret) {
        return "# An invitation of Laconic. Whoever has this file can join, lead and stop its runs.\nleaders = "
                + String.join(",", leaders) + "\nsecret = " + secret + "\n";
    }

    SharedInvitation read() throws ClusterException {
        if (file == null) {
            String secret = System.getenv().getOrDefault(SECRET_VARIABLE, "");
            if (secret.isBlank()) {
                throw new BadInputException("--leaders needs the same secret on all machines in " + SECRET_VARIABLE
                        + "; openssl rand -hex 16 makes one");
            }
            return of(leaders, secret);
        }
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
        return of(fields.getProperty("leaders"), fields.getProperty("secret"));
    }

    private SharedInvitation of(String addresses, String secret) throws ClusterException {
        return new SharedInvitation(List.of(addresses.strip().split(" *, *", -1)), secret.strip(), run);
    }
}
