package laconic.job.host;

import java.net.BindException;
import java.net.DatagramSocket;
import java.nio.file.Path;
import java.security.Security;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.actor.member.FormerMembers;
import laconic.actor.rules.Roster;
import laconic.experiment.BadInputException;
import laconic.experiment.FaultsConfig;
import laconic.experiment.Topologies;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.FaultsOption;
import laconic.job.training.GossipOption;
import laconic.job.training.MetricsOption;
import laconic.job.training.ParticipationOption;
import laconic.job.training.RunFolder;
import laconic.job.training.ShowOptions;
import laconic.job.training.Subcommand;
import laconic.job.training.Training;
import laconic.network.auth.Invitation;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.Token;
import laconic.network.routing.ServerEndpoint;
import laconic.network.routing.WorkerEndpoint;
import laconic.network.socket.HostPort;
import laconic.report.terminal.ProgressLine;
import laconic.store.RunRecord;
import laconic.store.WorkerFolders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code laconic join}: forms a cluster for one run when the same command is started on each machine. Each process hosts workers. A
 * process is the {@link Leader} or a {@link Worker} for good, unless an invitation makes it a {@link Machine} that may be both.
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
    JoinPlace place;

    @Option(
            names = "--members",
            paramLabel = "N",
            description =
                    "The number of join commands, this one included: usually one on each machine. With a range such as 2..8, the run"
                            + " begins with two and takes in up to eight. With a token, only the first machine needs this option."
                            + " With an invitation the default is LACONIC_MEMBERS, or the launcher's count.")
    private String typedMembers;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description =
                    "On the first machine: the run directory: new, empty, or of this command's unfinished run; by default runs/NAME-TIMESTAMP.")
    Path out;

    @Option(names = "--strict", description = ShowOptions.STRICT)
    boolean strict;

    @Option(
            names = "--tensorboard",
            description =
                    "On a machine that leads: also writes a TensorBoard event file into the run directory during the run.")
    boolean tensorBoard;

    @Option(
            names = "--new",
            description = "On the first machine: begins a new run even if this command has an unfinished one.")
    private boolean anew;

    @Option(
            names = "--continue",
            description =
                    "With --invite: this machine becomes the first, and continues a run from its checkpoint. That trains a finished run longer,"
                            + " or replaces a lost first machine. In the second case the run waits for one machine less."
                            + " With data=\"own\" the run also takes a site with more rows, and with more --members a new site.")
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

    /** Null without {@code --metrics}. */
    HostPort metricsAddress;

    private Consumer<String> notices;

    @Override
    public Integer call() throws Exception {
        place.check();
        experiment = participation.applyTo(gossip.applyTo(experiment));
        Token token = place.token();
        checkOptions(token != null);
        // Java would remember a name for 30 s, and a replaced pod has a new address.
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "2");
        MemberRange members = typedMembers();
        notices = ProgressLine.notices(false, err());
        JoinFolders.requireForCheckpoints(state());
        metricsAddress = metrics.freeAddress();
        if (metricsAddress != null) {
            notices.accept(MetricsOption.sentence(metricsAddress));
        }
        if (token != null) {
            return joinWith(token, asked(members == null ? new MemberRange(2, 2) : members));
        }
        if (place.hasInvitation()) {
            if (!place.invitation.isTyped()) {
                notices.accept(place.invitation.understood() + " --members " + members + " --name " + place.name());
            }
            return joinWith(place.invitation.read(), checked(withFaults(members), false));
        }
        return place.invite != null ? invite(withFaults(members)) : joinByAddress(withFaults(members));
    }

    private void checkOptions(boolean hasToken) {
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
        if (anew && place.hasInvitation()) {
            throw new BadInputException("--new is not for an invitation, because each restart would begin anew; "
                    + InvitationOptions.ANOTHER_RUN);
        }
        if (from != null && !takesOver) {
            throw new BadInputException("--from " + from + " needs --continue");
        }
        if (typedMembers() == null && !hasToken && !takesOver) {
            throw new BadInputException("--members N is missing: the number of machines that the run waits for");
        }
    }

    boolean trains() {
        return !place.trainsNothing;
    }

    /** Null if neither the option nor the environment has a number. */
    MemberRange typedMembers() {
        return typedMembers == null ? place.members().orElse(null) : MemberRange.parse(typedMembers);
    }

    private JoinTraining asked(MemberRange members) {
        return new JoinTraining(experiment, arguments, allowDifferent, members);
    }

    /** The faults' file is read for a number of workers, which a machine with a token learns late. */
    JoinTraining withFaults(MemberRange members) {
        return asked(members).with(faults.addTo(experiment, () -> {
            if (takesOver) {
                throw new BadInputException(
                        "--faults is not allowed with --continue, because a run keeps its faults; name the run with --from");
            }
            return asked(members).read().workers();
        }));
    }

    /** Refuses a graph that does not fit the members at once. The run makes its graph only after a script has started. */
    private JoinSetup checked(JoinTraining asked, boolean continues) {
        JoinSetup setup = JoinSetup.of(asked, place.name(), continues, notices);
        Topologies.check(setup.experiment());
        return setup;
    }

    private static WorkerFolders state() {
        return JoinMembers.ofEnvironment().recovery().workers();
    }

    private RunChoice choice() {
        return new RunChoice(state(), RunFolder.RUNS, out, anew, takesOver, from);
    }

    private JoinState open(RunChoice.Meant meant) throws Exception {
        JoinState state = JoinState.open(choice(), meant, Clock.systemUTC());
        notices.accept(meant.sentence());
        return state;
    }

    private int joinByAddress(JoinTraining asked) throws Exception {
        ExperimentOptions.refusingCrashes(asked.read()); // Each machine validates its own input.
        JoinMembers members = new JoinMembers(place.server, place.tls, place.plaintext, metricsAddress, notices);
        JoinSetup setup = checked(asked, false);
        // Several processes on one machine may have the server's address. Binding the UDP port elects one of them.
        try (DatagramSocket elected = new DatagramSocket(null)) {
            try {
                elected.bind(members.address());
            } catch (BindException e) {
                return work(
                        new Worker(setup, members, JoinWorkers.Setting.APART, place.server), new CompletableFuture<>());
            }
            try (JoinState state = open(choice().decide(asked))) {
                notices.accept("this machine runs a server at " + members.seed() + ", and looks for its cluster");
                return lead(setup, members, new ServerNetwork.Open(setup), state);
            }
        }
    }

    private int invite(JoinTraining typed) throws Exception {
        RunChoice.Meant meant = choice().decide(typed);
        if (meant.resumed() != null && meant.resumed().record().firstTrains() != trains()) {
            throw new BadInputException(
                    "the run in " + meant.resumed().path() + " has begun " + (trains() ? "with" : "without")
                            + " --no-training; continue it in the same way, or begin another with --new");
        }
        JoinSetup setup = checked(meant.asked(), takesOver);
        refuseOwnCrash(setup);
        setup.check().onToken();
        try (JoinState state = open(meant)) {
            if (!trains()) {
                state.folder().record().markNoTraining();
            }
            Invitation invitation = state.invitation();
            int port = place.listen != null
                    ? place.listen
                    : HostPort.parse(place.invite).port();
            try (ServerEndpoint endpoint = new ServerEndpoint(invitation, port, setup.terms())) {
                ServerNetwork network = new ServerNetwork.Linked(setup, endpoint, trains());
                printCommandOfOthers(setup.asked(), invitation.token(place.invite));
                if (setup.asked().members().grows() && state.folder().record().state() == RunRecord.State.BEGUN) {
                    new FormerMembers(state.server()).awaitAt(endpoint, notices);
                }
                return lead(setup, new JoinMembers(endpoint, metricsAddress), network, state);
            }
        }
    }

    private void printCommandOfOthers(JoinTraining asked, Token token) {
        if (asked.members().max() > 1 || !trains()) {
            asked.options(List.of()).changeOfChoice().ifPresent(notices);
            out().println("On each other machine, run:");
            out().println("  " + asked.commandOfOthers(token));
            out().flush();
        }
    }

    private void refuseOwnCrash(JoinSetup setup) {
        int own = Roster.bounds(
                setup.experiment().workers(), setup.asked().members().max())[1];
        for (FaultsConfig.Crash crash : setup.experiment().faults().crashes()) {
            if (crash.worker() < own && trains() && !takesOver) {
                throw new BadInputException(
                        "faults.crash names worker-" + crash.worker()
                                + ", which runs beside the server; only a worker of another machine can crash, unless laconic invite names standbys");
            }
        }
    }

    private int joinWith(SharedInvitation invitation, JoinSetup setup) throws Exception {
        setup.asked().options(List.of()).changeOfChoice().ifPresent(notices);
        return Machine.join(
                this, setup, invitation.token(), place.mayLead() ? Optional.of(invitation) : Optional.empty());
    }

    /** @param guessed the command with any number of members, so that bad input is refused before a wait */
    private int joinWith(Token token, JoinTraining guessed) throws Exception {
        if (token.hasElection()) {
            return Machine.join(this, JoinSetup.of(guessed, place.name(), false, notices), token, Optional.empty());
        }
        guessed.read();
        try (SingleStart once = new SingleStart(state(), token, place.name(), guessed, notices);
                WorkerEndpoint endpoint = WorkerEndpoint.open(
                        token, place.listen, JoinMembers.ofEnvironment().joinTimeout(), notices)) {
            JoinSetup setup = JoinSetup.agreed(endpoint, typedMembers(), this::withFaults, place.name(), notices);
            var setting = new JoinWorkers.Setting(false, Map.of(), (complete, workers) -> once.admit(complete));
            Worker worker = new Worker(setup, new JoinMembers(endpoint, metricsAddress), setting, token.address());
            once.refusal().thenAccept(worker::dismiss);
            endpoint.onCrash(worker::crash);
            return work(worker, endpoint.refusal());
        }
    }

    private int lead(JoinSetup setup, JoinMembers members, ServerNetwork network, JoinState state) throws Exception {
        notices.accept(JoinLog.open(state()));
        if (setup.asked().members().max() > 1) {
            notices.accept("the run would wait if this machine were gone; with laconic invite, a standby takes over");
        }
        ServerScripts scripts =
                trains() ? new OwnScripts(setup, members) : new RemoteScripts(Optional.empty(), notices);
        Leader leader = new Leader(new Leader.Parts(setup, members, network, scripts, Mandate.PERMANENT), this, state);
        Thread signal = new Thread(leader::onSignal, "laconic-leave");
        Runtime.getRuntime().addShutdownHook(signal);
        try {
            return leader.serve();
        } finally {
            Training.removed(signal);
        }
    }

    private int work(Worker worker, CompletableFuture<String> refusal) throws Exception {
        notices.accept(JoinLog.open(state()));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> worker.leave(true), "laconic-leave"));
        return worker.run(refusal);
    }
}
