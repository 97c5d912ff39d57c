package laconic.command.join;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import laconic.command.option.Subcommand;
import laconic.experiment.BadInputException;
import laconic.job.keeper.KeeperClient;
import laconic.network.ClusterException;
import laconic.network.auth.SharedInvitation;
import laconic.network.call.OwnerCall;
import laconic.process.ExitCodes;
import laconic.process.Timeouts;
import laconic.report.terminal.ProgressLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code laconic stop}: stops a run on all its machines, whichever of them leads. */
@Command(name = "stop", description = "Stops the run of an invitation on all machines, with a checkpoint.")
public final class StopCommand extends Subcommand {

    /** A large model's checkpoint and its file take minutes. */
    private static final Duration STOPPING = Duration.ofMinutes(10);

    private static final long RETRY_MILLIS = 1000;

    @Mixin
    private InvitationOptions options;

    @Override
    public Integer call() throws ClusterException, InterruptedException {
        if (!options.isGiven()) {
            throw new BadInputException(
                    "stop needs --invitation FILE or --leaders HOST:PORT,...; any other run stops with Ctrl-C or SIGTERM on its first machine");
        }
        SharedInvitation invitation = options.read();
        Duration timeout = Timeouts.current().reply(); // An election may be going on.
        ProgressLine.notices(false, err())
                .accept("looking for the leader at " + invitation.token().address());
        Map<String, String> obstacles = new LinkedHashMap<>();
        for (long began = System.nanoTime(); System.nanoTime() - began < timeout.toNanos(); ) {
            for (String address : invitation.token().addresses()) {
                try {
                    return stopAt(invitation, address);
                } catch (IOException e) {
                    obstacles.put(address, address + ": " + e.getMessage());
                }
            }
            Thread.sleep(RETRY_MILLIS);
        }
        throw ClusterException.notFinished(
                "no leader has answered within " + timeout.toSeconds() + " s (" + String.join("; ", obstacles.values())
                        + "); if the run has not ended, send SIGTERM to all its machines");
    }

    private int stopAt(SharedInvitation invitation, String address) throws IOException, ClusterException {
        AtomicBoolean lacksBackup = new AtomicBoolean();
        OwnerCall.STOP.make(invitation, address, STOPPING, in -> {
            out().println(in.readUTF());
            lacksBackup.set(in.readBoolean());
        });
        if (lacksBackup.get()) {
            throw ClusterException.notFinished(
                    "the keeper has not got the checkpoint; do not remove the machines, which have the only copy;"
                            + " only a machine that trains, and has the invitation and " + KeeperClient.VARIABLE
                            + ", can send it");
        }
        return ExitCodes.DONE;
    }
}
