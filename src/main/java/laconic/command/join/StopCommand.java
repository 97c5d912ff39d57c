package laconic.command.join;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import laconic.command.option.Subcommand;
import laconic.job.keeper.KeeperClient;
import laconic.job.status.LeaderSearch;
import laconic.network.ClusterException;
import laconic.network.call.Caller;
import laconic.network.call.RunCall;
import laconic.process.ExitCodes;
import laconic.process.Timeouts;
import laconic.report.terminal.ProgressLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code laconic stop}: stops a run on all its machines, whichever of them leads. */
@Command(name = "stop", description = "Stops a run on all its machines, with a checkpoint. Only its owner may.")
public final class StopCommand extends Subcommand {

    /** A large model's checkpoint and its file take minutes. */
    private static final Duration STOPPING = Duration.ofMinutes(10);

    @Mixin
    private RunOptions options;

    @Override
    public Integer call() throws ClusterException, IOException, InterruptedException {
        Caller owner = options.owner("stop it");
        ProgressLine.notices(false, err())
                .accept("looking for the leader at " + owner.token().address());
        AtomicBoolean lacksBackup = new AtomicBoolean();
        RunCall.Exchange stop = (in, out) -> {
            out().println(in.readUTF());
            lacksBackup.set(in.readBoolean());
        };
        new LeaderSearch(owner)
                .request(
                        address -> owner.call(RunCall.STOP, address, STOPPING, stop),
                        Timeouts.current().reply(),
                        "; if the run has not ended, send SIGTERM to all its machines");
        if (lacksBackup.get()) {
            throw ClusterException.notFinished(
                    "the keeper has not got the checkpoint; do not remove the machines, which have the only copy;"
                            + " only a machine that trains, and has the invitation and " + KeeperClient.VARIABLE
                            + ", can send it");
        }
        return ExitCodes.DONE;
    }
}
