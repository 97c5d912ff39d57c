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
        Duration reply = Timeouts.current().reply();
        RunStatus status = search.leadersStatus(reply, "; nothing is removed");
        List<RunStatus.Machine> named = status.machines().stream()
                .filter(each -> each.name().equals(name))
                .toList();
        List<RunStatus.Machine> connected = named.stream()
                .filter(each -> each.state() != RunStatus.Presence.LOST)
                .toList();
        if (!connected.isEmpty() && connected.stream().noneMatch(RunStatus.Machine::hasOwnToken)) {
            throw new BadInputException(name
                    + " has the common token or the invitation, which cannot be revoked; only a token of laconic token can;"
                    + " to exclude that machine, stop the run, and go on with --continue, which makes a new token");
        }
        RunCall.Exchange removal = (in, out) -> {
            out.writeUTF(name);
            out.flush();
            if (!in.readBoolean()) {
                throw new IOException("the leader's disk, too many of the machines, or the keeper have not stored it");
            }
        };
        search.request(
                address -> owner.call(RunCall.REMOVE, address, reply, removal),
                reply,
                "; the removal may not be stored, so type this command again");
        if (named.isEmpty() && !status.removed().contains(name)) {
            err().println("warning: no machine named " + name + " is connected, so check the spelling; "
                    + candidates(status));
        }
        out().println("the token of " + name + " is revoked"
                + (connected.isEmpty() ? "" : ", and its machine is cut off"));
        return ExitCodes.DONE;
    }

    private static String candidates(RunStatus status) {
        List<String> names = status.machines().stream()
                .filter(RunStatus.Machine::hasOwnToken)
                .map(RunStatus.Machine::name)
                .toList();
        return names.isEmpty()
                ? "no connected machine has a token of its own"
                : "these machines have tokens of their own: " + String.join(", ", names);
    }
}
