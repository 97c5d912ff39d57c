package laconic.app;

import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code laconic completion}: prints a shell script for tab completion. */
@Command(
        name = "completion",
        description = "Prints shell completions for bash, and for zsh with bashcompinit.",
        mixinStandardHelpOptions = true)
final class CompletionCommand implements Runnable {

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine()
                .getOut()
                .print(AutoComplete.bash("laconic", spec.parent().commandLine()));
    }
}
