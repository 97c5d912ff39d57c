package laconic.app.join;

import java.net.BindException;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.app.terminal.ProgressLine;
import laconic.app.training.ExperimentOptions;
import laconic.app.training.FaultsOption;
import laconic.app.training.GossipOption;
import laconic.app.training.MetricsOption;
import laconic.app.training.ParticipationOption;
import laconic.app.training.RunFolder;
import laconic.app.training.ShowOptions;
import laconic.app.training.Subcommand;
import laconic.cluster.link.HostPort;
import laconic.cluster.link.Invitation;
import laconic.cluster.link.ServerStation;
import laconic.cluster.link.Token;
import laconic.cluster.link.WorkerStation;
import laconic.cluster.member.MemberConfig;
import laconic.cluster.rules.Roster;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.experiment.FaultsConfig;
import laconic.process.Scripts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code laconic join}: forms a cluster for one run when the same command is started on each machine. Each process hosts workers. The
 * process that binds the server's address is the {@link FirstMachine}, and each other one a {@link JoinedMachine}.
 */
@Command(
        name = "join",
        description =
                "Typed on each machine, starts and ends a cluster and its run. After a failure it continues the run.")
public final class JoinCommand extends Subcommand {

    @Mixin
    private ExperimentOptions experiment;

    @Mixin
    private ParticipationOption participation;

    @Mixin
    private GossipOption gossip;

    @Parameters(index = "1..*", paramLabel = "ARGUMENT", description = "Arguments of the script.")
    private List<String> arguments = new ArrayList<>();

    @Mixin
    private FaultsOption faults;

    @Mixin
    private MetricsOption metrics;

    @Mixin
    private JoinPlace place;

    @Option(
            names = "--members",
            paramLabel = "N",
            description =
                    "The number of join commands, this one included: usually one on each machine. With a range such as 2..8, the run"
                            + " begins with two and takes in up to eight. With a token, only the first machine needs this option.")
    private String typedMembers;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description =
                    "On the first machine: the run directory: new, empty, or of this command's unfinished run; by default runs/NAME-TIMESTAMP.")
    private Path out;

    @Option(names = "--strict", description = ShowOptions.STRICT)
    boolean strict;

    @Option(
            names = "--new",
            description = "On the first machine: begins a new run even if this command has an unfinished one.")
    private boolean anew;

    @Option(
            names = "--continue",
            description =
                    "With --invite: this machine becomes the first, and continues a run from its checkpoint. That trains a finished run longer,"
                            + " or replaces a lost first machine. In the second case the run waits for one machine less.")
    private boolean takesOver;

    @Option(
            names = "--from",
            paramLabel = "RUN",
            description =
                    "With --continue: the run, as laconic kept names it. The script may then have other arguments.")
    private String from;

    @Option(
            names = "--allow-different",
            description =
                    "This machine runs its own script and arguments, even if the first machine has others. The run warns of the difference.")
    private boolean allowDifferent;

    /** The range of members. A machine with a token has null until the first machine has told it the range. */
    private MemberRange members;

    private Consumer<String> notices;
    /** Null without {@code --metrics}. */
    private HostPort metricsAddress;

    private TrainingCheck check;
    private JoinMembers settings;
    private ClusterProgram workers;

    @Override
    public Integer call() throws Exception {
        place.check();
        experiment = participation.applyTo(gossip.applyTo(experiment));
        Token token = place.token();
        if (takesOver && (place.invite == null || anew)) {
            throw new BadInputException(
                    anew
                            ? "--continue contradicts --new; give one of them"
                            : "--continue needs --invite HOST:PORT, the address of this machine");
        }
        if (takesOver && !trains()) {
            throw new BadInputException(
                    "--continue contradicts --no-training: only a machine that trains has a checkpoint");
        }
        if (from != null && !takesOver) {
            throw new BadInputException("--from " + from + " needs --continue");
        }
        if (typedMembers == null && token == null && !takesOver) {
            throw new BadInputException("--members N is missing: the number of machines that the run waits for");
        }
        members = typedMembers == null ? null : MemberRange.parse(typedMembers);
        notices = ProgressLine.notices(false, err());
        metricsAddress = metrics.freeAddress();
        if (metricsAddress != null) {
            notices.accept(MetricsOption.sentence(metricsAddress));
        }
        return token != null ? joinWith(token) : place.invite != null ? invite() : joinByAddress();
    }

    boolean trains() {
        return !place.trainsNothing;
    }

    JoinTraining asked() {
        return new JoinTraining(experiment, arguments, allowDifferent, members);
    }

    private RunChoice choice() {
        return new RunChoice(
                JoinMembers.ofEnvironment().recovery().workers(), RunFolder.RUNS, out, anew, takesOver, from);
    }

    private JoinState open(RunChoice.Meant meant) throws Exception {
        JoinState state = JoinState.open(choice(), meant, Clock.systemUTC());
        notices.accept(meant.sentence());
        return state;
    }

    private int joinByAddress() throws Exception {
        takeFaults();
        // Each machine validates its own input.
        Experiment checked = ExperimentOptions.refusingCrashes(asked().read());
        settings = new JoinMembers(place.server, place.tls, place.plaintext, metricsAddress, notices);
        prepareWorkers(checked, settings.worker());
        // Several processes on one machine may have the server's address. Binding the UDP port elects one of them.
        try (DatagramSocket elected = new DatagramSocket(null)) {
            try {
                elected.bind(settings.address());
            } catch (BindException e) {
                return joinedMachine(checked, place.server).run(place.server, new CompletableFuture<>());
            }
            try (JoinState state = open(choice().decide(asked()))) {
                return new FirstMachine(this, settings, workers, null)
                        .serve(checked, members.grows() && JoinTraining.leavesSharesOpen(checked), state);
            }
        }
    }

    private int invite() throws Exception {
        takeFaults();
        RunChoice.Meant meant = choice().decide(asked());
        members = meant.asked().members();
        if (meant.resumed() != null && meant.resumed().record().firstTrains() != trains()) {
            throw new BadInputException(
                    "the run in " + meant.resumed().path() + " has begun " + (trains() ? "with" : "without")
                            + " --no-training; continue it in the same way, or begin another with --new");
        }
        Experiment given = asked().read();
        refuseOwnCrash(given);
        prepareWorkers(given, JoinMembers.ofEnvironment()); // Bad input is refused before the port opens.
        try (JoinState state = open(meant)) {
            if (!trains()) {
                state.folder().record().markNoTraining();
            }
            Invitation invitation = state.invitation();
            HostPort invited = HostPort.parse(place.invite);
            int port = place.listen != null ? place.listen : invited.port();
            try (ServerStation first = new ServerStation(invitation, port, check.terms(experiment.overrides()))) {
                settings = new JoinMembers(first, metricsAddress);
                workers.in(first);
                check.onToken();
                if (members.max() > 1 || !trains()) {
                    asked().options(List.of()).changeOfChoice().ifPresent(notices);
                    out().println("On each other machine, run:");
                    out().println("  " + asked().commandOfOthers(invitation.token(place.invite)));
                    out().flush();
                }
                FirstMachine machine = new FirstMachine(this, settings, workers, first);
                // The automatic settings would give a slice to every worker, also behind a router.
                return JoinTraining.leavesSharesOpen(given)
                        ? machine.serve(asked().sharing(SliceShares.ofFirst(given.workers()), true), true, state)
                        : machine.serve(given, false, state);
            }
        }
    }

    private int joinWith(Token token) throws Exception {
        MemberRange typed = members;
        members = typed == null ? new MemberRange(2, 2) : typed;
        asked().read(); // Bad input is refused before any wait. The number of members may still change it.
        WorkerStation joined = WorkerStation.open(
                token, place.listen, JoinMembers.ofEnvironment().joinTimeout(), notices);
        try {
            TrainingDescription first = TrainingDescription.parse(joined.terms());
            members = first.members();
            if (typed != null && !typed.equals(members)) {
                throw new BadInputException(
                        "--members " + typed + " differs from the first machine's " + members + "; leave it out");
            }
            takeFaults();
            takeSettings(first);
            settings = new JoinMembers(joined, metricsAddress);
            Experiment checked = asked().read();
            prepareWorkers(checked, settings.worker());
            check.require(first);
            workers.in(joined);
            JoinedMachine machine = joinedMachine(checked, token.address());
            joined.onCrash(machine::crash);
            return machine.run(token.address(), joined.refusal());
        } catch (BadInputException e) {
            joined.reportRefusal(e.getMessage());
            throw e;
        } finally {
            joined.close();
        }
    }

    private void takeFaults() {
        experiment = faults.addTo(experiment, () -> {
            if (takesOver) {
                throw new BadInputException(
                        "--faults is not allowed with --continue, because a run keeps its faults; name the run with --from");
            }
            return asked().read().workers();
        });
    }

    private void refuseOwnCrash(Experiment given) {
        int own = Roster.bounds(given.workers(), members.max())[1];
        for (FaultsConfig.Crash crash : given.faults().crashes()) {
            if (crash.worker() < own && trains() && !takesOver) {
                throw new BadInputException("faults.crash names worker-" + crash.worker()
                        + ", which runs beside the server; only a worker of another machine can crash");
            }
        }
    }

    /** This machine's own overrides come last, so that the check finds those that contradict the first machine's. */
    private void takeSettings(TrainingDescription first) {
        List<String> all = new ArrayList<>(SharedSettings.checked(first.overrides()));
        all.removeAll(experiment.overrides());
        if (!all.isEmpty()) {
            notices.accept("settings from the first machine: " + String.join("; ", all));
            all.addAll(experiment.overrides());
            experiment = ExperimentOptions.of(experiment.typed(), all);
        }
    }

    private void prepareWorkers(Experiment checked, MemberConfig config) {
        check = new TrainingCheck(members, checked, scripts(checked, config), allowDifferent, notices);
        Scripts allowed = check.scripts();
        workers = new ClusterProgram(true, false, allowed == null ? null : allowed.departing());
        workers.asWorkersOfJoin(check, asked().command(takesOver));
    }

    /** Allows the experiment's folder, or the script's if it lies elsewhere. For a missing script, {@code LACONIC_SCRIPTS} applies. */
    private static Scripts scripts(Experiment checked, MemberConfig config) {
        Path script = checked.script();
        if (script == null || !Files.exists(script) && config.scripts() != null) {
            return config.scripts();
        }
        Path folder = checked.scripts().directory();
        return Scripts.only(
                String.join(" ", checked.scripts().python()), script.startsWith(folder) ? folder : script.getParent());
    }

    private JoinedMachine joinedMachine(Experiment checked, String server) {
        MemberConfig config = settings.worker().namingServer(server);
        return new JoinedMachine(config, workers, checked.name(), asked()::commandOfTakeover, notices);
    }
}
