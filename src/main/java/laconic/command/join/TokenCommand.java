package laconic.command.join;

import java.io.IOException;
import laconic.command.option.Subcommand;
import laconic.experiment.BadInputException;
import laconic.job.status.LeaderSearch;
import laconic.network.ClusterException;
import laconic.network.call.Caller;
import laconic.process.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code laconic token}: derives the token for one name from the owner's key. No machine need be running. */
@Command(
        name = "token",
        description = "Prints a token for one machine, which laconic remove can revoke. Only the run's owner may.")
public final class TokenCommand extends Subcommand {

    @Parameters(paramLabel = "NAME", description = "The machine's name in the run.")
    private String name;

    @Mixin
    private RunOptions options;

    @Override
    public Integer call() throws ClusterException, IOException, InterruptedException {
        JoinPlace.checkName("the name", name);
        Caller owner = options.owner("make a token");
        if (isRevoked(owner)) {
            throw new BadInputException("the token of " + name + " is revoked for good; make a token for another name");
        }
        out().println(owner.token().forName(name, owner.key().orElseThrow()).text());
        return ExitCodes.DONE;
    }

    private boolean isRevoked(Caller owner) throws InterruptedException {
        try {
            return new LeaderSearch(owner).status().removed().contains(name);
        } catch (ClusterException e) {
            return false; // Tokens are also made before the run begins.
        }
    }
}
