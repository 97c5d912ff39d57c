package laconic.command.join;

import java.io.IOException;
import laconic.command.option.Subcommand;
import laconic.job.status.LeaderSearch;
import laconic.job.status.RunStatus;
import laconic.job.status.StatusText;
import laconic.network.ClusterException;
import laconic.network.call.Caller;
import laconic.process.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code laconic status}: prints what a running job does now. */
@Command(name = "status", description = "Shows a run's progress, its machines, its leader, and what limits it.")
public final class StatusCommand extends Subcommand {

    @Mixin
    private RunOptions options;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws ClusterException, IOException, InterruptedException {
        Caller caller = options.caller();
        RunStatus status = new LeaderSearch(caller).status();
        if (json) {
            out().println(status.json());
        } else {
            StatusText.lines(status, RunOptions.page(caller)).forEach(out()::println);
        }
        return ExitCodes.DONE;
    }
}
