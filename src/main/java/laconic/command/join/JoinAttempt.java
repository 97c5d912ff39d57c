package laconic.command.join;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import laconic.actor.rules.Roster;
import laconic.experiment.BadInputException;
import laconic.experiment.FaultsConfig;
import laconic.experiment.Topologies;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.MemberRange;
import laconic.job.machine.Joining;
import laconic.job.machine.Signals;
import laconic.job.resume.FirstInvitation;
import laconic.job.resume.JoinState;
import laconic.job.resume.RunChoice;
import laconic.job.setup.JoinMembers;
import laconic.job.setup.JoinSetup;
import laconic.job.setup.JoinTraining;
import laconic.job.training.Console;
import laconic.job.training.ExperimentOptions;
import laconic.network.auth.SharedInvitation;
import laconic.network.auth.Token;
import laconic.network.routing.WorkerEndpoint;
import laconic.network.socket.HostPort;
import laconic.store.WorkerFolders;

/**
 * Runs one machine to its end, in the way that the command names: with a token, an invitation, {@code --invite} or {@code --server}.
 *
 * @param metricsAddress null without {@code --metrics}
 * @param asTyped words a refusal in the options that the user has typed
 */
record JoinAttempt(
        JoinRequest request,
        JoinPlace place,
        RunChoiceOptions runChoice,
        AttemptCode code,
        HostPort metricsAddress,
        Console console,
        Consumer<String> notices,
        Signals signals,
        Function<BadInputException, Failure> asTyped) {

    /** @param token null unless this machine joins with one */
    Ending run(Token token) throws Exception {
        if (token != null) {
            return joinWith(token);
        }
        MemberRange members = request.memberRange(place);
        if (place.hasInvitation()) {
            if (!place.invitation.isTyped()) {
                notices.accept(place.invitation.understood() + " --members " + members + " --name " + place.name());
            }
            return joinWith(place.invitation.read(), checked(withFaults(members)));
        }
        return place.invite != null ? invite(withFaults(members)) : joinByAddress(withFaults(members));
    }

    private boolean trains() {
        return !place.trainsNothing;
    }

    private JoinTraining withFaults(MemberRange members) {
        return request.trainingWithFaults(members, runChoice.continues);
    }

    /** Refuses a graph that does not fit the members at once. The run makes its graph only after a script has started. */
    private JoinSetup checked(JoinTraining asked) throws IOException {
        JoinSetup setup = JoinSetup.of(asked, place.name(), runChoice.continues, notices);
        Topologies.check(setup.experiment());
        return code.prepare(setup);
    }

    static WorkerFolders state() {
        return JoinMembers.ofEnvironment().recovery().workers();
    }

    private RunChoice choice() {
        return runChoice.choice(state());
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
            if (!code.shares()
                    && state.isResumed()
                    && spare.filter(Files::exists).isPresent()) {
                notices.accept("warning: this folder has shared its code before; a machine with " + CodeOptions.ACCEPT
                        + " waits until this command has --share-code again");
            }
            FirstInvitation stored = FirstInvitation.open(
                    state, place.invite, spare.filter(any -> code.shares()), !runChoice.anew && !runChoice.continues);
            Token token = stored.invitation().token(place.invite);
            int port = place.listen != null
                    ? place.listen
                    : HostPort.parse(place.invite).port();
            place.publishContact(token, runChoice.results(), stored.file(), port);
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
            console.out().println("On each other machine, run:");
            String words = code.shares() ? CodeOptions.ACCEPT : asked.wordsOfOthers();
            // As an option, the token would be in the list of processes, which all users of a computer can read.
            console.out()
                    .println(("  " + JoinPlace.TOKEN_VARIABLE + "=" + token.text() + " laconic join " + words)
                            .stripTrailing());
            console.out().flush();
        }
    }

    private void refuseOwnCrash(JoinSetup setup) {
        int own = Roster.bounds(
                setup.experiment().workers(), setup.asked().members().max())[1];
        for (FaultsConfig.Crash crash : setup.experiment().faults().crashes()) {
            if (crash.worker() < own && trains() && !runChoice.continues) {
                throw new BadInputException(
                        "faults.crash names worker-" + crash.worker()
                                + ", which runs beside the server; only a worker of another machine can crash, unless laconic invite names standbys");
            }
        }
    }

    private Ending joinWith(SharedInvitation invitation, JoinSetup setup) throws Exception {
        setup.asked().options(List.of()).changeOfChoice().ifPresent(notices);
        Optional<SharedInvitation> usable = Optional.of(invitation).filter(any -> place.mayLead());
        place.publishContact(
                invitation.token(), runChoice.results(), place.invitation.file().orElse(null), place.listen);
        return joining(setup, usable, Optional.empty())
                .withLinks(
                        invitation.token(),
                        usable.map(SharedInvitation::identity),
                        place.listen,
                        Optional.empty(),
                        () -> {});
    }

    private Ending joinWith(Token token) throws Exception {
        JoinSetup setup = code.prepare(JoinSetup.of(request.guessedTraining(place), place.name(), false, notices));
        place.publishContact(token, runChoice.results(), null, null);
        return joining(setup, Optional.empty())
                .withLinks(token, Optional.empty(), place.listen, Optional.empty(), () -> {});
    }

    private Joining joining(JoinSetup setup, Optional<JoinState> first) {
        return joining(setup, Optional.empty(), first);
    }

    private Joining joining(JoinSetup setup, Optional<SharedInvitation> invitation, Optional<JoinState> first) {
        return new Joining(
                setup,
                endpoint -> agreed(setup, endpoint),
                trains(),
                invitation,
                choice(),
                first,
                code.shared(),
                metricsAddress,
                console,
                signals);
    }

    private JoinSetup agreed(JoinSetup own, WorkerEndpoint endpoint) {
        try {
            return own.agreed(endpoint, request.memberRange(place), this::withFaults);
        } catch (BadInputException e) {
            throw asTyped.apply(e);
        }
    }
}
