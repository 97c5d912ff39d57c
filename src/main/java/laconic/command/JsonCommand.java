package laconic.command;

import laconic.command.option.Subcommand;
import picocli.CommandLine.Option;

/** A command that can print its result as JSON. */
abstract class JsonCommand extends Subcommand {

    @Option(names = "--json", description = "Prints JSON, one object per line.")
    boolean json;
}
