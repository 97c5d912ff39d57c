package laconic.command.join;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import laconic.command.option.Subcommand;
import laconic.experiment.BadInputException;
import laconic.job.status.LeaderSearch;
import laconic.job.status.RunStatus;
import laconic.network.ClusterException;
import laconic.network.call.Caller;
import laconic.network.call.RunCall;
import laconic.process.ExitCodes;
import laconic.process.Timeouts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code laconic remove}: revokes the token for one name. */
@Command(
        name = "remove",
        description = "Revokes a machine's own token, and ends its connections. Only the run's owner may.")
public final class RemoveCommand extends Subcommand {

    @Parameters(paramLabel = "NAME", description = "The name that laconic token has got.")
    private String name;

    @Mixin
    private RunOptions options;

    @Override
    public Integer call() throws ClusterException, IOException, InterruptedException {
        JoinPlace.checkName("the name", name);
        Caller owner = options.owner("remove a machine");
        LeaderSearch search = new LeaderSearch(owner);
        List<RunStatus.Machine> connected = search.status().machines().stream()
                .filter(each -> each.name().equals(name) && each.state() != RunStatus.Presence.LOST)
                .toList();
        if (!connected.isEmpty() && connected.stream().noneMatch(RunStatus.Machine::hasOwnToken)) {
            throw new BadInputException(
                    name
                            + " has the common token or the invitation, which cannot be revoked; only a token of laconic token can");
        }
        Duration reply = Timeouts.current().reply();
        RunCall.Exchange removal = (in, out) -> {
            out.writeUTF(name);
            out.flush();
            in.readBoolean();
        };
        search.request(
                address -> owner.call(RunCall.REMOVE, address, reply, removal),
                reply,
                "; the removal may not be stored, so type this command again");
        out().println("the token of " + name + " is revoked"
                + (connected.isEmpty() ? "; no machine of that name was connected" : ", and its machine is cut off"));
        return ExitCodes.DONE;
    }
}
