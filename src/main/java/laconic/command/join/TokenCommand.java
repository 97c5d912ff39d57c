package laconic.command.join;

import java.io.IOException;
import laconic.command.option.Subcommand;
import laconic.network.ClusterException;
import laconic.network.call.Caller;
import laconic.process.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code laconic token}: derives the token for one name from the owner's key. It asks no machine. */
@Command(
        name = "token",
        description = "Prints a token for one machine, which laconic remove can revoke. Only the run's owner may.")
public final class TokenCommand extends Subcommand {

    @Parameters(paramLabel = "NAME", description = "The machine's name in the run.")
    private String name;

    @Mixin
    private RunOptions options;

    @Override
    public Integer call() throws ClusterException, IOException {
        JoinPlace.checkName("the name", name);
        Caller owner = options.owner("make a token");
        out().println(owner.token().forName(name, owner.key().orElseThrow()).text());
        return ExitCodes.DONE;
    }
}
