package laconic.command.join;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import laconic.actor.rules.Roster;
import laconic.command.option.FaultsOption;
import laconic.command.option.GossipOption;
import laconic.command.option.ImpliedOverrides;
import laconic.command.option.MethodOption;
import laconic.command.option.MetricsOption;
import laconic.command.option.ParticipationOption;
import laconic.command.option.Subcommand;
import laconic.experiment.BadInputException;
import laconic.experiment.FaultsConfig;
import laconic.experiment.Topologies;
import laconic.job.Attempts;
import laconic.job.AttemptsPort;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.Job;
import laconic.job.MemberRange;
import laconic.job.code.LocalAttempts;
import laconic.job.code.MachineCode;
import laconic.job.code.Meter;
import laconic.job.code.Offer;
import laconic.job.machine.Joining;
import laconic.job.machine.Signals;
import laconic.job.resume.FirstInvitation;
import laconic.job.resume.JoinState;
import laconic.job.resume.RunChoice;
import laconic.job.setup.JoinFolders;
import laconic.job.setup.JoinMembers;
import laconic.job.setup.JoinSetup;
import laconic.job.setup.JoinTraining;
import laconic.job.setup.ScriptSetting;
import laconic.job.status.Contact;
import laconic.job.training.Console;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.Failures;
import laconic.job.training.RunFolder;
import laconic.job.training.ShowOptions;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.Token;
import laconic.network.call.Caller;
import laconic.network.routing.WorkerEndpoint;
import laconic.network.socket.HostPort;
import laconic.report.terminal.ProgressLine;
import laconic.report.terminal.WorkLine;
import laconic.script.process.doctor.PythonChecks;
import laconic.store.WorkerFolders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code laconic join}: forms a cluster for one run when the same command is started on each machine. The options say how the machines find
 * each other. Every process then is a {@link Machine}.
 */
@Command(
        name = "join",
        description =
                "Typed on each machine, starts and ends a cluster and its run. After a failure it continues the run.")
public final class JoinCommand extends Subcommand {

    @Mixin
    private ExperimentOptions experiment;

    @Mixin
    private MethodOption method;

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

    @Mixin
    private CodeOptions code;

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
                    "On the first machine: the run directory: new, empty, or of this command's unfinished run; by default runs/NAME-TIMESTAMP. On the others: the folder for their copy of the model.")
    private Path out;

    @Option(names = "--strict", description = ShowOptions.STRICT)
    private boolean strict;

    @Option(
            names = "--tensorboard",
            description =
                    "On a machine that leads: also writes a TensorBoard event file into the run directory during the run.")
    private boolean tensorBoard;

    @Option(
            names = "--new",
            description = "On the first machine: begins a new run even if this command has an unfinished one.")
    private boolean anew;

    @Option(
            names = "--continue",
            description =
                    "With --invite: this machine becomes the first, and continues a run from its checkpoint. That trains a finished run longer,"
                            + " or replaces a lost first machine. In the second case the run waits for one machine less."
                            + " With data=\"own\" the run also takes a site with more rows, and with more --members a new site."
                            + " With a new invitation, give it to all machines: the first leader continues the run, with standbys.")
    private boolean continues;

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
    private HostPort metricsAddress;

    private Consumer<String> notices;

    /** The fields from here on belong to one attempt. */
    private Optional<Offer> received = Optional.empty();

    private Optional<Path> python = Optional.empty();
    private MachineCode ownCode;
    private Signals signals;

    @Override
    public Integer call() throws Exception {
        try (WorkLine.Display _ = WorkLine.start(err())) {
            return attempts();
        }
    }

    private int attempts() throws Exception {
        TypedTokens.refuseAmong(arguments);
        place.check();
        code.check(place, experiment.named());
        ExperimentOptions typed = experiment;
        experiment = withOptions(typed);
        Token token = place.token();
        if (token != null) {
            CodeOptions.requireOwnScript(experiment.file());
        }
        // Java would remember a name for 30 s, and a replaced pod has a new address.
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "2");
        notices = ProgressLine.notices(false, err());
        Attempts.Code source = code.source(token != null, experiment.named());
        if (source == Attempts.Code.OWN && !code.installs) {
            return attempt(token).exitCode();
        }
        if (source == Attempts.Code.OWN) {
            checkBeforeInstalling(token != null);
        }
        Optional<Caller> caller = token != null
                ? Optional.of(Caller.of(token, Optional.empty()))
                : place.hasInvitation() ? Optional.of(Caller.of(place.invitation.read())) : Optional.empty();
        caller.ifPresent(
                each -> publishContact(each.token(), place.invitation.file().orElse(null), null));
        Consent consent = new Consent(code.accepted, notices);
        return LocalAttempts.run(
                new LocalAttempts.Request(
                        source, code.installs, code.extras, caller, place.name(), consent::require, err()),
                (offer, installed) -> {
                    received = offer;
                    python = installed;
                    offer.ifPresent(each -> adopt(each, typed));
                    try {
                        return attempt(token);
                    } catch (BadInputException e) {
                        throw asTyped(e);
                    }
                });
    }

    private ExperimentOptions withOptions(ExperimentOptions typed) {
        return participation.applyTo(gossip.applyTo(method.applyTo(typed)));
    }

    /** This machine's own overrides come after the offer's, and so prevail. */
    private void adopt(Offer offer, ExperimentOptions typed) {
        experiment = withOptions(
                ExperimentOptions.of(offer.file(), typed.overrides()).after(offer.overrides()));
        arguments = offer.arguments();
    }

    private void checkBeforeInstalling(boolean hasToken) {
        checkOptions(hasToken);
        JoinTraining asked = asked(Objects.requireNonNullElse(typedMembers(), new MemberRange(2, 2)));
        JoinSetup setup = JoinSetup.of(asked, place.name(), continues, notices);
        if (code.shares) {
            newCode().select(setup, sharing());
        }
    }

    private MachineCode newCode() {
        return new MachineCode(JoinMembers.stateFolder(), new Meter(err()));
    }

    /** Runs one machine to its end. */
    private AttemptsPort.Outcome attempt(Token token) throws Exception {
        try (Signals own = new Signals();
                MachineCode pinned = newCode()) {
            signals = own;
            ownCode = pinned;
            Ending end = join(token);
            if (end.isFinished()) {
                pinned.onFinished();
            }
            return new AttemptsPort.Outcome(end.exitCode(), end.isFinished(), own.hasCome());
        }
    }

    private Ending join(Token token) throws Exception {
        checkOptions(token != null);
        CodeOptions.misplaced(arguments).ifPresent(notices);
        MemberRange members = typedMembers();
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
            return joinWith(place.invitation.read(), checked(withFaults(members)));
        }
        return place.invite != null ? invite(withFaults(members)) : joinByAddress(withFaults(members));
    }

    private MachineCode.Sharing sharing() {
        List<Path> own = Stream.of(Optional.ofNullable(out), JoinMembers.stateFolder(), place.invitation.file())
                .flatMap(Optional::stream)
                .toList();
        return new MachineCode.Sharing(code.paths, own, place.invitation.secrets());
    }

    /** Pins this machine's code, and offers it with {@code --share-code}. With shared code it names a missing package before anybody waits. */
    private JoinSetup withCode(JoinSetup typed) throws IOException {
        if (code.shares) {
            ownCode.share(typed, sharing());
        } else if (received.isPresent()) {
            ownCode.take(typed, received.get());
        } else {
            ownCode.keep(typed);
        }
        JoinSetup setup = typed.with(new ScriptSetting(python, ownCode.variables()));
        if (trains() && python.isEmpty() && setup.experiment().hasScript()) {
            PythonChecks.refusal(setup.experiment().scripts()).ifPresent(sentence -> {
                throw new BadInputException(sentence);
            });
        }
        Optional<String> lack = setup.script()
                .filter(any -> ownCode.shared().isPresent() && trains())
                .flatMap(PythonChecks::missingImports);
        if (lack.isPresent()) {
            throw new BadInputException(lack.get()
                    + (code.installs
                            ? "; add it to the project's requirements"
                            : "; with --install, Laconic installs the project's requirements"));
        }
        return setup;
    }

    /** @param invitation the file with the owner's key; null for none */
    private void publishContact(Token token, Path invitation, Integer port) {
        new Contact(
                        Path.of("").toAbsolutePath().toString(),
                        (out == null ? RunFolder.RUNS : out).toAbsolutePath().toString(),
                        token.text(),
                        invitation == null ? null : invitation.toAbsolutePath().toString(),
                        place.invitation.run(),
                        port)
                .publish();
    }

    private void checkOptions(boolean hasToken) {
        if (continues && (place.invite == null && !place.hasInvitation() || anew)) {
            throw new BadInputException(
                    anew
                            ? "--continue contradicts --new; give one of them"
                            : "--continue needs --invite HOST:PORT, the address of this machine, or an invitation");
        }
        if (continues && !trains()) {
            throw new BadInputException(
                    "--continue contradicts --no-training: only a machine that trains has a checkpoint");
        }
        if (anew && place.hasInvitation()) {
            throw new BadInputException(
                    "--new is not for an invitation, because each restart would begin anew; " + Job.ANOTHER_RUN);
        }
        if (from != null && !continues) {
            throw new BadInputException("--from " + from + " needs --continue");
        }
        if (typedMembers() == null && !hasToken && (!continues || place.hasInvitation())) {
            throw new BadInputException("--members N is missing: the number of machines that the run waits for");
        }
    }

    private boolean trains() {
        return !place.trainsNothing;
    }

    /** Null if neither the option, nor the received command, nor the environment has a number. */
    private MemberRange typedMembers() {
        return Optional.ofNullable(typedMembers)
                .or(() -> received.map(Offer::members))
                .map(MemberRange::parse)
                .or(place::members)
                .orElse(null);
    }

    private JoinTraining asked(MemberRange members) {
        return new JoinTraining(experiment, arguments, allowDifferent, members);
    }

    /** The faults' file is read for a number of workers, which a machine with a token learns late. */
    JoinTraining withFaults(MemberRange members) {
        return asked(members).with(faults.addTo(experiment, () -> {
            if (continues) {
                throw new BadInputException(
                        "--faults is not allowed with --continue, because a run keeps its faults; name the run with --from");
            }
            return asked(members).read().workers();
        }));
    }

    /** Refuses a graph that does not fit the members at once. The run makes its graph only after a script has started. */
    private JoinSetup checked(JoinTraining asked) throws IOException {
        JoinSetup setup = JoinSetup.of(asked, place.name(), continues, notices);
        Topologies.check(setup.experiment());
        return withCode(setup);
    }

    private static WorkerFolders state() {
        return JoinMembers.ofEnvironment().recovery().workers();
    }

    private RunChoice choice() {
        return new RunChoice(state(), RunFolder.RUNS, out, anew, continues, from);
    }

    private JoinState open(RunChoice.Meant meant) throws Exception {
        JoinState state = JoinState.open(choice(), meant, Clock.systemUTC());
        notices.accept(meant.sentence());
        return state;
    }

    private Ending joinByAddress(JoinTraining asked) throws Exception {
        ExperimentOptions.refusingCrashes(asked.read()); // Each machine validates its own input.
        JoinMembers members = new JoinMembers(place.server, place.tls, place.plaintext, metricsAddress, notices);
        JoinSetup setup = checked(asked);
        // Several processes on one machine may have the server's address. Binding the UDP port elects one of them.
        try (DatagramSocket elected = new DatagramSocket(null)) {
            try {
                elected.bind(members.address());
            } catch (BindException e) {
                return joining(setup, Optional.empty()).withServer(place.server, members);
            }
            try (JoinState state = open(choice().decide(asked))) {
                notices.accept("this machine runs a server at " + members.seed() + ", and looks for its cluster");
                return joining(setup, Optional.of(state)).withServer(place.server, members);
            }
        }
    }

    private Ending invite(JoinTraining typed) throws Exception {
        RunChoice.Meant meant = choice().decide(typed);
        if (meant.resumed() != null && meant.resumed().record().firstTrains() != trains()) {
            throw new BadInputException(
                    "the run in " + meant.resumed().path() + " has begun " + (trains() ? "with" : "without")
                            + " --no-training; continue it in the same way, or begin another with --new");
        }
        JoinSetup setup = checked(meant.asked());
        refuseOwnCrash(setup);
        setup.check().onToken();
        try (JoinState state = open(meant)) {
            if (!trains()) {
                state.folder().record().markNoTraining();
            }
            Optional<Path> spare = FirstInvitation.spareIn(state(), place.invite);
            if (!code.shares && state.isResumed() && spare.filter(Files::exists).isPresent()) {
                notices.accept("warning: this folder has shared its code before; a machine with " + CodeOptions.ACCEPT
                        + " waits until this command has --share-code again");
            }
            FirstInvitation stored =
                    FirstInvitation.open(state, place.invite, spare.filter(any -> code.shares), !anew && !continues);
            Token token = stored.invitation().token(place.invite);
            int port = place.listen != null
                    ? place.listen
                    : HostPort.parse(place.invite).port();
            publishContact(token, stored.file(), port);
            Ending end = joining(setup, Optional.of(state))
                    .withLinks(
                            token,
                            Optional.of(stored.invitation().identity()),
                            port,
                            Optional.of(stored),
                            () -> printCommandOfOthers(setup.asked(), token));
            if (end.isFinished()) {
                stored.expire();
            }
            return end;
        }
    }

    private void printCommandOfOthers(JoinTraining asked, Token token) {
        if (asked.members().max() > 1 || !trains()) {
            asked.options(List.of()).changeOfChoice().ifPresent(notices);
            out().println("On each other machine, run:");
            String words = code.shares ? CodeOptions.ACCEPT : asked.wordsOfOthers();
            // As an option, the token would be in the list of processes, which all users of a computer can read.
            out().println(("  " + JoinPlace.TOKEN_VARIABLE + "=" + token.text() + " laconic join " + words)
                    .stripTrailing());
            out().flush();
        }
    }

    private void refuseOwnCrash(JoinSetup setup) {
        int own = Roster.bounds(
                setup.experiment().workers(), setup.asked().members().max())[1];
        for (FaultsConfig.Crash crash : setup.experiment().faults().crashes()) {
            if (crash.worker() < own && trains() && !continues) {
                throw new BadInputException(
                        "faults.crash names worker-" + crash.worker()
                                + ", which runs beside the server; only a worker of another machine can crash, unless laconic invite names standbys");
            }
        }
    }

    private Ending joinWith(SharedInvitation invitation, JoinSetup setup) throws Exception {
        setup.asked().options(List.of()).changeOfChoice().ifPresent(notices);
        Optional<SharedInvitation> usable = Optional.of(invitation).filter(any -> place.mayLead());
        publishContact(invitation.token(), place.invitation.file().orElse(null), place.listen);
        return joining(setup, usable, Optional.empty())
                .withLinks(
                        invitation.token(),
                        usable.map(SharedInvitation::identity),
                        place.listen,
                        Optional.empty(),
                        () -> {});
    }

    /** @param guessed the command with any number of members, so that bad input is refused before a wait */
    private Ending joinWith(Token token, JoinTraining guessed) throws Exception {
        JoinSetup setup = withCode(JoinSetup.of(guessed, place.name(), false, notices));
        publishContact(token, null, null);
        return joining(setup, Optional.empty())
                .withLinks(token, Optional.empty(), place.listen, Optional.empty(), () -> {});
    }

    private Joining joining(JoinSetup setup, Optional<JoinState> first) {
        return joining(setup, Optional.empty(), first);
    }

    private Joining joining(JoinSetup setup, Optional<SharedInvitation> invitation, Optional<JoinState> first) {
        Console console = console(ShowOptions.of(strict).withTensorBoard(tensorBoard));
        return new Joining(
                setup,
                endpoint -> agreed(setup, endpoint),
                trains(),
                invitation,
                choice(),
                first,
                ownCode.shared(),
                metricsAddress,
                console,
                signals);
    }

    private JoinSetup agreed(JoinSetup own, WorkerEndpoint endpoint) {
        try {
            return own.agreed(endpoint, typedMembers(), this::withFaults);
        } catch (BadInputException e) {
            throw asTyped(e);
        }
    }

    private Failure asTyped(BadInputException e) {
        return Failures.of(ImpliedOverrides.asTyped(e, spec.commandLine()));
    }
}
