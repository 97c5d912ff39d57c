package laconic.command.join;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import laconic.command.option.Subcommand;
import laconic.experiment.BadInputException;
import laconic.job.setup.JoinMembers;
import laconic.job.status.LeaderSearch;
import laconic.job.status.LogReceiver;
import laconic.job.status.RunStatus;
import laconic.network.ClusterException;
import laconic.network.call.Caller;
import laconic.network.call.RunCall;
import laconic.process.ExitCodes;
import laconic.process.Timeouts;
import laconic.report.terminal.RemoteProgress;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code laconic logs}: prints a file of a running job's directory, from whichever machine leads. */
@Command(name = "logs", description = "Prints a run's log, its logged numbers, or a worker's output.")
public final class LogsCommand extends Subcommand {

    @Mixin
    private RunOptions options;

    @Option(
            names = {"--follow", "-f"},
            description = "Goes on until the run ends or is stopped, also through a takeover.")
    private boolean follows;

    @Option(
            names = "--numbers",
            description = "Prints the numbers of laconic.log in place of the log, as one JSON object per line.")
    private boolean numbers;

    @Option(
            names = "--worker",
            paramLabel = "NAME",
            description =
                    "Prints the output of a script in place of the log: that of a machine's name, a site's name, or a worker's number. Only the owner may. With data=\"own\" that output stays at its site.")
    private String worker;

    @Override
    public Integer call() throws ClusterException, IOException, InterruptedException {
        if (worker != null && (numbers || worker.startsWith("-"))) {
            throw new BadInputException(
                    numbers
                            ? "--worker contradicts --numbers; give one of them"
                            : "--worker " + worker + " is not allowed; laconic status has the machines' names");
        }
        Caller caller = worker == null ? options.caller() : options.owner("read a script's output");
        if (worker == null && !numbers && tellsOfWait(caller) && !follows) {
            return ExitCodes.DONE;
        }
        int number = worker == null ? 0 : numberOf(caller);
        LogReceiver receiver = new LogReceiver(numbers, this::print, note -> err().println("laconic: " + note));
        RunCall call = worker == null ? RunCall.LOG : RunCall.OUTPUT;
        RunCall.Exchange exchange = (in, out) -> {
            out.writeBoolean(follows);
            if (worker == null) {
                out.writeBoolean(numbers);
            } else {
                out.writeInt(number);
            }
            out.flush();
            receiver.read(in);
        };
        Duration reply = Timeouts.current().reply();
        LeaderSearch search = new LeaderSearch(caller);
        LeaderSearch.Request request = address -> caller.call(call, address, reply, exchange);
        try {
            if (follows) {
                search.follow(request, JoinMembers.ofEnvironment().recovery().serverTimeout());
            } else {
                search.request(request, reply, "");
            }
        } catch (ReaderGone e) {
            // As in laconic logs | head.
        }
        return ExitCodes.DONE;
    }

    /** A run with an invitation elects its first leader only when its machines are there. Until then it has no log. */
    private boolean tellsOfWait(Caller caller) throws InterruptedException {
        try {
            RunStatus status = new LeaderSearch(caller).status();
            if (status.beforeElection()) {
                List<String> here =
                        status.machines().stream().map(RunStatus.Machine::name).toList();
                out().println(RemoteProgress.printable("the run has not begun, and waits for " + status.waitsFor()
                        + "; connected: " + String.join(", ", here)));
            }
            return status.beforeElection();
        } catch (ClusterException _) {
            return false; // The request for the log tries longer, and then says why it fails.
        }
    }

    private int numberOf(Caller caller) throws ClusterException, InterruptedException {
        return worker.matches("\\d{1,9}")
                ? Integer.parseInt(worker)
                : new LeaderSearch(caller).status().workerOf(worker);
    }

    private static final class ReaderGone extends RuntimeException {}

    private void print(String line) {
        out().println(line);
        if (out().checkError()) {
            throw new ReaderGone();
        }
    }
}
