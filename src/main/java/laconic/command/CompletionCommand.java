package laconic.command;

import laconic.command.option.Subcommand;
import laconic.process.ExitCodes;
import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** {@code laconic completion}: prints a shell script for tab completion. */
@Command(name = "completion", description = "Prints shell completions for bash, and for zsh with bashcompinit.")
final class CompletionCommand extends Subcommand {

    @Override
    public Integer call() {
        out().print(AutoComplete.bash("laconic", spec.parent().commandLine()));
        return ExitCodes.DONE;
    }
}
