package laconic.command.join;

import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import laconic.command.option.FaultsOption;
import laconic.command.option.GossipOption;
import laconic.command.option.ImpliedOverrides;
import laconic.command.option.MethodOption;
import laconic.command.option.MetricsOption;
import laconic.command.option.ParticipationOption;
import laconic.command.option.Subcommand;
import laconic.experiment.BadInputException;
import laconic.job.Attempts;
import laconic.job.AttemptsPort;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.code.LocalAttempts;
import laconic.job.code.Offer;
import laconic.job.machine.Signals;
import laconic.job.setup.JoinFolders;
import laconic.job.setup.JoinSetup;
import laconic.job.training.Console;
import laconic.job.training.ExperimentOptions;
import laconic.job.training.Failures;
import laconic.job.training.ShowOptions;
import laconic.network.auth.Token;
import laconic.network.call.Caller;
import laconic.network.socket.HostPort;
import laconic.report.terminal.ProgressLine;
import laconic.report.terminal.WorkLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code laconic join}: forms a cluster for one run when the same command is started on each machine. The options say how the machines find
 * each other. The command checks its options, and gets its code. A {@link JoinAttempt} then runs a {@link laconic.job.Machine}.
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

    @Mixin
    private RunChoiceOptions runChoice;

    @Option(names = "--strict", description = ShowOptions.STRICT)
    private boolean strict;

    @Option(
            names = "--tensorboard",
            description =
                    "On a machine that leads: also writes a TensorBoard event file into the run directory during the run.")
    private boolean tensorBoard;

    @Option(
            names = "--allow-different",
            description =
                    "This machine runs its own script and arguments, even if the first machine has others. The run warns of the difference.")
    private boolean allowDifferent;

    private Consumer<String> notices;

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
        JoinRequest typed = new JoinRequest(
                withOptions(experiment), arguments, allowDifferent, Optional.ofNullable(typedMembers), faults);
        Token token = place.token();
        if (token != null) {
            CodeOptions.requireOwnScript(typed.experiment().file());
        }
        // Java would remember a name for 30 s, and a replaced pod has a new address.
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "2");
        notices = ProgressLine.notices(false, err());
        Attempts.Code source = code.source(token != null, typed.experiment().named());
        if (source == Attempts.Code.OWN && !code.installs) {
            return attempt(token, typed, Optional.empty(), Optional.empty()).exitCode();
        }
        if (source == Attempts.Code.OWN) {
            checkBeforeInstalling(typed, token != null);
        }
        Optional<Caller> caller = token != null
                ? Optional.of(Caller.of(token, Optional.empty()))
                : place.hasInvitation() ? Optional.of(Caller.of(place.invitation.read())) : Optional.empty();
        caller.ifPresent(each -> place.publishContact(
                each.token(), runChoice.results(), place.invitation.file().orElse(null), null));
        Consent consent = new Consent(code.accepted, notices);
        return LocalAttempts.run(
                new LocalAttempts.Request(
                        source, code.installs, code.extras, caller, place.name(), consent::require, err()),
                (offer, installed) -> {
                    JoinRequest request = offer.map(this::adopted).orElse(typed);
                    try {
                        return attempt(token, request, offer, installed);
                    } catch (BadInputException e) {
                        throw asTyped(e);
                    }
                });
    }

    private ExperimentOptions withOptions(ExperimentOptions typed) {
        return participation.applyTo(gossip.applyTo(method.applyTo(typed)));
    }

    /** This machine's own overrides come after the offer's, and so prevail. */
    private JoinRequest adopted(Offer offer) {
        return new JoinRequest(
                withOptions(ExperimentOptions.of(offer.file(), experiment.overrides())
                        .after(offer.overrides())),
                offer.arguments(),
                allowDifferent,
                Optional.ofNullable(typedMembers).or(() -> Optional.ofNullable(offer.members())),
                faults);
    }

    private void checkBeforeInstalling(JoinRequest typed, boolean hasToken) {
        checkOptions(typed, hasToken);
        JoinSetup setup = JoinSetup.of(typed.guessedTraining(place), place.name(), runChoice.continues, notices);
        if (code.shares) {
            newCode(Optional.empty(), Optional.empty()).checkSelection(setup);
        }
    }

    private AttemptCode newCode(Optional<Offer> received, Optional<Path> python) {
        return new AttemptCode(code, place, runChoice.out, received, python, err());
    }

    private AttemptsPort.Outcome attempt(
            Token token, JoinRequest request, Optional<Offer> received, Optional<Path> python) throws Exception {
        try (Signals signals = new Signals();
                AttemptCode ownCode = newCode(received, python)) {
            checkOptions(request, token != null);
            CodeOptions.misplaced(request.arguments()).ifPresent(notices);
            JoinFolders.requireForCheckpoints(JoinAttempt.state());
            HostPort metricsAddress = metrics.freeAddress();
            if (metricsAddress != null) {
                notices.accept(MetricsOption.sentence(metricsAddress));
            }
            Console console = console(ShowOptions.of(strict).withTensorBoard(tensorBoard));
            Ending end = new JoinAttempt(
                            request,
                            place,
                            runChoice,
                            ownCode,
                            metricsAddress,
                            console,
                            notices,
                            signals,
                            this::asTyped)
                    .run(token);
            if (end.isFinished()) {
                ownCode.onFinished();
            }
            return new AttemptsPort.Outcome(end.exitCode(), end.isFinished(), signals.hasCome());
        }
    }

    private void checkOptions(JoinRequest request, boolean hasToken) {
        runChoice.check(place);
        if (request.memberRange(place) == null && !hasToken && (!runChoice.continues || place.hasInvitation())) {
            throw new BadInputException("--members N is missing: the number of machines that the run waits for");
        }
    }

    private Failure asTyped(BadInputException e) {
        return Failures.of(ImpliedOverrides.asTyped(e, spec.commandLine()));
    }
}
