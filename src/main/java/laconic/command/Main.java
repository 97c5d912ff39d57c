package laconic.command;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import laconic.command.join.FetchCommand;
import laconic.command.join.InviteCommand;
import laconic.command.join.JoinCommand;
import laconic.command.join.KeeperCommand;
import laconic.command.join.KeptCommand;
import laconic.command.join.LogsCommand;
import laconic.command.join.RemoveCommand;
import laconic.command.join.StatusCommand;
import laconic.command.join.StopCommand;
import laconic.command.join.TokenCommand;
import laconic.command.join.TypedTokens;
import laconic.command.option.ImpliedOverrides;
import laconic.command.rehearsal.ChildJoin;
import laconic.command.rehearsal.TryCommand;
import laconic.experiment.BadInputException;
import laconic.experiment.Settings;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.Failures;
import laconic.network.ClusterException;
import laconic.process.ExitCodes;
import laconic.process.Notice;
import laconic.process.PageKey;
import laconic.process.Timeouts;
import laconic.report.Version;
import laconic.report.terminal.TerminalLog;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;

/** The entry point of the {@code laconic} command: dispatches to subcommands and turns exceptions into messages and exit codes. */
@Command(
        name = "laconic",
        description = "Distributed training with compressed communication.",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Provider.class,
        footer = {
            "",
            "Exit codes: 0 a stop criterion was met; 1 the run diverged, its model lacks rows,",
            "a site or a peer, or a claim, invariant or target failed; --strict adds further cases;",
            "2 bad input; 3 the run could not finish. A training script that fails gives its own."
        })
public final class Main {

    private static final List<Class<?>> COMMANDS = List.of(
            TryCommand.class,
            RunCommand.class,
            ResumeCommand.class,
            SimulateCommand.class,
            JoinCommand.class,
            InviteCommand.class,
            StatusCommand.class,
            LogsCommand.class,
            StopCommand.class,
            TokenCommand.class,
            RemoveCommand.class,
            FetchCommand.class,
            KeeperCommand.class,
            KeptCommand.class,
            NodeCommand.class,
            SubmitCommand.class,
            RunsCommand.class,
            SweepCommand.class,
            ReproduceCommand.class,
            CompareCommand.class,
            DataCommand.class,
            AdviseCommand.class,
            DoctorCommand.class,
            ListCommand.class,
            BenchCommand.class,
            CompletionCommand.class);

    static final class Provider implements IVersionProvider {

        @Override
        public String[] getVersion() {
            String commit = Version.commit();
            return new String[] {"laconic " + Version.text() + (commit.isEmpty() ? "" : " (" + commit + ")")};
        }
    }

    private Main() {}

    public static void main(String[] arguments) {
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        if (arguments.length > 0 && arguments[0].matches("run|resume|join|submit")) {
            TerminalLog.install(err);
        }
        try {
            Timeouts.current();
            Notice.current();
            PageKey.ofProcess();
        } catch (IllegalArgumentException e) {
            err.println("laconic: " + e.getMessage());
            System.exit(ExitCodes.BAD_INPUT);
        }
        ChildJoin.followParent();
        System.exit(execute(new PrintWriter(System.out, true, StandardCharsets.UTF_8), err, arguments));
    }

    static CommandLine commandLine() {
        return commandLine(COMMANDS);
    }

    private static CommandLine commandLine(List<Class<?>> commands) {
        CommandLine line = new CommandLine(new Main());
        commands.forEach(command -> line.addSubcommand(new CommandLine(command)));
        line.getSubcommands().values().stream()
                .filter(each -> each.getCommandName().matches("join|try"))
                .forEach(each -> each.setStopAtPositional(true)); // Later arguments belong to the script.
        return line.setCaseInsensitiveEnumValuesAllowed(true);
    }

    /** Reading the options of all commands would delay each start. Only help, completion and mistakes need them all. */
    private static List<Class<?>> neededFor(String... arguments) {
        for (Class<?> command : COMMANDS) {
            String name = command.getAnnotation(Command.class).name();
            if (arguments.length > 0 && arguments[0].equals(name) && command != CompletionCommand.class) {
                return List.of(command);
            }
        }
        return COMMANDS;
    }

    /** Runs one command and returns its exit code. */
    static int execute(PrintWriter out, PrintWriter err, String... arguments) {
        return execute(commandLine(neededFor(arguments)), out, err, arguments);
    }

    static int execute(CommandLine line, PrintWriter out, PrintWriter err, String... typed) {
        String[] arguments;
        try {
            arguments = TypedTokens.checked(typed, System.getenv());
        } catch (ClusterException | BadInputException e) {
            return Failures.print(e, err);
        }
        RunCommand.findScriptArguments(line, arguments);
        line.setOut(out);
        line.setErr(err);
        line.setParameterExceptionHandler((e, given) -> {
            CommandLine command = e.getCommandLine();
            err.println("laconic: "
                    + (command == line ? unknownCommand(e) : sentence(e.getMessage()) + scriptHint(e, given)) + "; see "
                    + command.getCommandSpec().qualifiedName() + " --help");
            return ExitCodes.BAD_INPUT;
        });
        line.setExecutionExceptionHandler(
                (e, command, result) -> Failures.print(ImpliedOverrides.asTyped(e, command), err));
        try {
            return line.execute(arguments);
        } catch (OutOfMemoryError e) {
            return Failures.print(e, err);
        } finally {
            out.flush();
            err.flush();
        }
    }

    /** Says how to pass the unknown words to a script, for a command that takes no arguments after its script. */
    private static String scriptHint(CommandLine.ParameterException e, String... given) {
        return e instanceof CommandLine.UnmatchedArgumentException unknown
                        && e.getCommandLine().getCommandName().matches("sweep|simulate|submit")
                        && Arrays.stream(given).anyMatch(ExperimentOptions::mayNameScript)
                ? "; if that is for the script, write --set '"
                        + ExperimentOptions.scriptArguments(unknown.getUnmatched()) + "'"
                : "";
    }

    private static String unknownCommand(CommandLine.ParameterException e) {
        String first = e instanceof CommandLine.UnmatchedArgumentException unmatched
                ? unmatched.getUnmatched().get(0)
                : "-";
        return first.startsWith("-")
                ? sentence(e.getMessage())
                : "there is no command " + first + "; the nearest are "
                        + Settings.nearest(
                                first,
                                List.copyOf(e.getCommandLine().getSubcommands().keySet()));
    }

    private static String sentence(String message) {
        return message.replaceAll("\\s+", " ").strip();
    }
}
