package laconic.command.join;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import laconic.command.option.Subcommand;
import laconic.experiment.BadInputException;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.process.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code laconic invite}: writes an invitation before its run. */
@Command(
        name = "invite",
        description =
                "Writes an invitation, with which all machines type the same laconic join, and outlive their leader.")
public final class InviteCommand extends Subcommand {

    @Parameters(
            arity = "1..*",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "The machines that may lead, as the others reach them; usually three. The first one begins.")
    private List<String> leaders;

    @Option(names = "--out", paramLabel = "FILE", description = "The new file; by default invitation.")
    private Path out = Path.of("invitation");

    @Option(
            names = "--token-out",
            paramLabel = "FILE",
            description =
                    "Also writes a token for LACONIC_TOKEN, with which a machine trains, but can neither lead nor use laconic stop.")
    private Path tokenOut;

    @Override
    public Integer call() throws ClusterException {
        String secret = SharedInvitation.newSecret();
        SharedInvitation invitation = new SharedInvitation(leaders, secret, "");
        for (Path each : tokenOut == null ? List.of(out) : List.of(out, tokenOut)) {
            if (Files.exists(each) || out.equals(tokenOut)) {
                throw new BadInputException(each + " would be overwritten, and a run may need it; name a new file");
            }
        }
        write(out, InvitationOptions.text(leaders, secret));
        out().println("Copy " + out + " to each machine, keep it secret, and run there:");
        out().println("  laconic join --invitation " + out + " --members N train.py");
        if (tokenOut != null) {
            write(tokenOut, invitation.token().text() + "\n");
            out().println("A machine that must never lead gets only " + tokenOut + ", and runs:");
            out().println("  " + JoinPlace.TOKEN_VARIABLE + "=$(cat " + tokenOut + ") laconic join train.py");
        }
        if (leaders.size() == 1) {
            out().println("With one address the run has no standby, and waits if that machine is lost.");
        }
        return ExitCodes.DONE;
    }

    private static void write(Path file, String text) {
        try {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new BadInputException(file + " cannot be written (" + e + "); name a file in a writable folder", e);
        }
    }
}
