package laconic.command.option;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import laconic.job.training.Console;
import laconic.job.training.ShowOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The base class of the {@code laconic} subcommands: provides their output streams and returns an exit code. */
@Command(mixinStandardHelpOptions = true)
public abstract class Subcommand implements Callable<Integer> {

    @Spec
    public CommandSpec spec;

    public final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    public final Console console(ShowOptions options) {
        return new Console(out(), err(), options);
    }

    public final PrintWriter err() {
        return spec.commandLine().getErr();
    }
}
