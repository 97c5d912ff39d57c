package laconic.command.join;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.job.resume.JoinState;
import laconic.job.status.Contact;
import laconic.job.status.JobPage;
import laconic.job.training.RunFolder;
import laconic.network.ClusterException;
import laconic.network.auth.Invitation;
import laconic.network.auth.Token;
import laconic.network.call.Caller;
import laconic.report.directory.RunDirectory;
import laconic.report.terminal.ProgressLine;
import laconic.report.terminal.RemoteProgress;
import laconic.store.CheckedFile;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that name a running job. Without them a command means the run of a {@code laconic join} that was typed in this folder. */
final class RunOptions {

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Mixin
    InvitationOptions invitation;

    @Option(names = "--token", paramLabel = "TOKEN", description = "Any token of the run. LACONIC_TOKEN does the same.")
    private String token;

    /** @param deed completes "only the run's owner may" */
    Caller owner(String deed) throws ClusterException, IOException {
        Caller caller = caller();
        if (caller.key().isEmpty()) {
            throw new BadInputException("only the run's owner may " + deed + ", and a token is not enough; "
                    + (caller.token().hasElection()
                            ? "give --invitation FILE or --leaders HOST:PORT,..."
                            : "type this on the first machine, in the folder of its laconic join, or give --invitation with a copy"
                                    + " of checkpoint/invitation from its run directory"));
        }
        return caller;
    }

    Caller caller() throws ClusterException, IOException {
        if (token != null && invitation.isTyped()) {
            throw new BadInputException("--token and an invitation both name a run; give one of them");
        }
        if (token == null && invitation.isTyped()) {
            return invitation.file().isPresent()
                    ? ofFile(invitation.file().get(), invitation.run())
                    : Caller.of(invitation.read());
        }
        if (token == null && invitation.isGiven() && invitation.variables.has(InvitationOptions.SECRET_VARIABLE)) {
            return Caller.of(invitation.read());
        }
        invitation.refuseRun();
        Optional<String> text =
                Optional.ofNullable(token).or(() -> invitation.variables.find(JoinPlace.TOKEN_VARIABLE));
        return token != null ? Caller.of(Token.parse(token), Optional.empty()) : ofFolder(text);
    }

    /** @param file of {@code laconic invite} or of a first machine, or the run directory of that machine */
    private static Caller ofFile(Path file, String run) throws ClusterException {
        Path first = Files.isDirectory(file) ? JoinState.invitationFile(RunFolder.existing(file)) : file;
        try {
            if (!CheckedFile.isChecked(first)) {
                return Caller.of(InvitationOptions.read(file, run));
            }
            Invitation own = Invitation.read(first);
            if (own.address().isEmpty()) {
                throw new BadInputException(first + " has no address yet; type the first machine's command again");
            }
            return Caller.of(own.token(own.address()), Optional.of(own.identity()));
        } catch (IOException e) {
            throw new BadInputException(
                    "--invitation " + file + " cannot be read; give a file of laconic invite, or the run directory"
                            + " of an unfinished run on its first machine",
                    e);
        }
    }

    /** @param ofVariable a token that chooses among the folder's runs, or names another run */
    private Caller ofFolder(Optional<String> ofVariable) throws ClusterException, IOException {
        Optional<Token> named = ofVariable.isPresent() ? Optional.of(Token.parse(ofVariable.get())) : Optional.empty();
        List<Caller> callers = new ArrayList<>();
        Path here = Path.of("").toAbsolutePath();
        List<String> folders = new ArrayList<>();
        for (Contact contact : Contact.nearest(here)) {
            Caller caller = of(contact);
            if (named.map(each -> each.serverName().equals(caller.token().serverName()))
                    .orElse(true)) {
                callers.add(caller);
                folders.add(contact.folder());
            }
        }
        long runs = callers.stream()
                .map(each -> each.token().serverName())
                .distinct()
                .count();
        if (runs > 1) {
            throw new BadInputException(
                    runs + " runs are under way in this folder; name one with --token TOKEN or --invitation FILE");
        }
        if (!folders.isEmpty() && !folders.contains(here.toString())) {
            ProgressLine.notices(false, command.commandLine().getErr())
                    .accept("this command means the run of the laconic join in " + folders.getFirst());
        }
        return callers.stream()
                .max(Comparator.comparing(each -> each.key().isPresent()))
                .or(() -> named.map(each -> Caller.of(each, Optional.empty())))
                .orElseThrow(RunOptions::noRun);
    }

    /** The address of the run's live page, if a laconic join of that run was typed in this folder. */
    static Optional<String> page(Caller caller) throws ClusterException, IOException {
        for (Contact contact : Contact.nearest(Path.of("").toAbsolutePath())) {
            if (Token.parse(contact.token()).serverName().equals(caller.token().serverName())) {
                return contact.findPage();
            }
        }
        return Optional.empty();
    }

    private static Caller of(Contact contact) throws ClusterException {
        Caller caller = contact.invitation() != null && Files.exists(Path.of(contact.invitation()))
                ? ofFile(Path.of(contact.invitation()), contact.run())
                : Caller.of(Token.parse(contact.token()), Optional.empty());
        return contact.port() == null ? caller : caller.alsoAt("127.0.0.1:" + contact.port());
    }

    private static BadInputException noRun() {
        return new BadInputException(
                "no laconic join with a token or an invitation is running in this folder; name a run with --token TOKEN,"
                        + " --invitation FILE or --leaders HOST:PORT,..."
                        + lastLog().map(RunOptions::describe).orElse(""));
    }

    /** The last line says how the run has ended. */
    private static String describe(Path log) {
        List<String> lines = JobPage.endOfLog(log.toAbsolutePath().getParent());
        return "; the last log here is " + log
                + (lines.isEmpty() ? "" : ", which ends with: " + RemoteProgress.printable(lines.getLast()));
    }

    private static Stream<Path> entriesOf(Path folder) {
        return Stream.ofNullable(folder.toAbsolutePath().toFile().list())
                .flatMap(Stream::of)
                .map(folder::resolve);
    }

    private static Optional<Path> lastLog() {
        Path here = Path.of("");
        return Stream.of(Stream.of(here), entriesOf(here), entriesOf(RunFolder.RUNS))
                .flatMap(directories -> directories)
                .filter(directory -> Files.exists(directory.resolve(RunDirectory.EXPERIMENT)))
                .map(directory -> directory.resolve("log.txt"))
                .filter(Files::exists)
                .max(Comparator.comparingLong(log -> log.toFile().lastModified()));
    }
}
