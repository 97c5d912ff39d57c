package laconic.command.join;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import laconic.command.option.Subcommand;
import laconic.job.Term;
import laconic.job.keeper.KeeperClient;
import laconic.job.status.LeaderSearch;
import laconic.network.ClusterException;
import laconic.network.call.Caller;
import laconic.network.call.RunCall;
import laconic.process.ExitCodes;
import laconic.process.Timeouts;
import laconic.report.terminal.ProgressLine;
import laconic.report.terminal.RemoteProgress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code laconic stop}: stops a run on all its machines, whichever of them leads. */
@Command(name = "stop", description = "Stops a run on all its machines, with a checkpoint. Only its owner may.")
public final class StopCommand extends Subcommand {

    @Option(names = "--force", description = "Stops the run even if no checkpoint can be written.")
    private boolean isForced;

    @Mixin
    private RunOptions options;

    @Override
    public Integer call() throws ClusterException, IOException, InterruptedException {
        Caller owner = options.owner("stop it");
        ProgressLine.notices(false, err())
                .accept("looking for the leader at " + owner.token().address());
        AtomicReference<Term.Stopped> answer = new AtomicReference<>();
        RunCall.Exchange stop = (in, out) -> {
            out.writeBoolean(isForced);
            out.flush();
            showProgress(in);
            answer.set(new Term.Stopped(in.readUTF(), Term.Stopped.Result.valueOf(in.readUTF())));
        };
        new LeaderSearch(owner)
                .request(
                        address -> owner.call(
                                RunCall.STOP, address, Timeouts.current().checkpoint(), stop),
                        Timeouts.current().reply(),
                        "; if the run has not ended, send SIGTERM to all its machines");
        if (answer.get().result() == Term.Stopped.Result.REFUSED) {
            throw ClusterException.notFinished(answer.get().sentence());
        }
        out().println(answer.get().sentence());
        if (answer.get().result() == Term.Stopped.Result.LACKS_BACKUP) {
            throw ClusterException.notFinished(
                    "the keeper has not got the checkpoint; do not remove the machines, which have the only copy;"
                            + " only a machine that trains, and has the invitation and " + KeeperClient.VARIABLE
                            + ", can send it");
        }
        return ExitCodes.DONE;
    }

    /** Repeats the leader's line until its answer begins. A large model's checkpoint and its file take minutes. */
    private void showProgress(DataInputStream in) throws IOException {
        RemoteProgress progress = new RemoteProgress(err(), ProgressLine.onTerminal(), System::nanoTime);
        try {
            while (!in.readBoolean()) {
                Optional.of(in.readUTF()).filter(line -> !line.isEmpty()).ifPresent(progress::show);
            }
        } finally {
            progress.clear();
        }
    }
}
