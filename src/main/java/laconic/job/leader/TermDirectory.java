package laconic.job.leader;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.job.Job;
import laconic.job.MemberRange;
import laconic.job.RunCopy;
import laconic.job.mirror.RowCopies;
import laconic.job.resume.JoinState;
import laconic.job.resume.RunChoice;
import laconic.job.resume.StoredServer;
import laconic.job.setup.JoinFolders;
import laconic.job.setup.JoinSetup;
import laconic.job.training.ClusterRun;
import laconic.job.training.RunFolder;
import laconic.node.event.Count;
import laconic.report.Recorder;
import laconic.report.directory.RoundsCsv;
import laconic.report.directory.RunDirectory;
import laconic.store.CheckedFile;
import laconic.store.FolderProbe;
import laconic.store.RunLog;
import laconic.store.RunLogs;

/**
 * Gives an elected leader its run directory. For a run that has begun, it fills the directory as if the last leader had crashed on this
 * machine. The server then continues as after any restart.
 *
 * @param pointer the file with the path of this machine's directory for the run
 * @param choice says where a new directory goes, and which run {@code --continue} means
 */
public record TermDirectory(Path pointer, RunChoice choice, RowCopies rows) implements RunDirectories {

    /** A standby must learn of an unfit folder at its start, and not when the run depends on it. */
    public static void requireWritable(Path out) {
        Path wanted = (out == null ? RunFolder.RUNS : out).toAbsolutePath();
        Path existing = Stream.iterate(wanted, Path::getParent)
                .filter(Files::exists)
                .findFirst()
                .orElseThrow();
        if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
            throw new BadInputException("this machine may have to lead, but cannot write a run directory in " + existing
                    + "; name a writable one with --out");
        }
        JoinFolders.requireForRun(wanted);
    }

    /** Whether this machine has had that directory in its last term. */
    public static boolean isNamedIn(Path pointer, Path directory) {
        try {
            return CheckedFile.textIfIntact(pointer)
                    .filter(text -> Path.of(text)
                            .normalize()
                            .equals(directory.toAbsolutePath().normalize()))
                    .isPresent();
        } catch (IOException e) {
            return false;
        }
    }

    /** A machine keeps its directory through its terms. A hub with the model has only one directory. */
    @Override
    public JoinState open(JoinSetup setup, long term, RunCopy before, Optional<StoredServer> server) throws Exception {
        JoinState state =
                server.isEmpty() && choice.continues() ? continued(setup) : ofElection(setup, term, before, server);
        CheckedFile.write(pointer, state.folder().path().toAbsolutePath().toString());
        return state;
    }

    /** All machines have read {@code --members} before they met, so it must fit the run as it is typed. */
    private JoinState continued(JoinSetup setup) throws Exception {
        RunChoice.Meant meant = choice.decide(setup.asked());
        MemberRange members = meant.asked().members();
        if (!members.equals(setup.asked().members())) {
            throw new BadInputException(
                    "--members " + setup.asked().members() + " does not fit the run, which has places for "
                            + Count.of(members.max(), "machine") + "; give all machines --members " + members);
        }
        JoinState state = JoinState.open(choice, meant, Clock.systemUTC());
        setup.notices().accept(meant.sentence());
        return state;
    }

    private JoinState ofElection(JoinSetup setup, long term, RunCopy before, Optional<StoredServer> server)
            throws IOException {
        boolean hasModel = server.isPresent() && !server.get().isMovable();
        String known = hasModel
                ? before.directory()
                : CheckedFile.textIfIntact(pointer).orElse("");
        RunFolder own = RunFolder.existing(Path.of(known));
        boolean isOfRun = server.isPresent()
                && ClusterRun.isIn(own)
                && ClusterRun.of(own).session() == server.get().head().session();
        if (!isOfRun && hasModel) {
            throw new BadInputException(
                    "the run's model is only in " + before.where() + ", which this machine lacks; " + Job.ANOTHER_RUN);
        }
        RunFolder folder = isOfRun ? own : create(setup, term);
        RunFolder.makePrivate(folder.checkpoint());
        JoinState state = JoinState.locked(folder, server.isPresent());
        folder.record().describe(setup.command(), RunChoice.portable(setup.experiment()));
        return state;
    }

    /** On a shared disk, {@code --out} is an earlier leader's. That leader may be only frozen, and write there again. */
    private RunFolder create(JoinSetup setup, long term) {
        Path out = choice.out();
        if (out == null) {
            return RunFolder.named(setup.experiment().name(), Clock.systemUTC());
        }
        String[] files = out.toFile().list((parent, name) -> !name.startsWith(FolderProbe.PREFIX));
        boolean isTaken = term > 1 && files != null && files.length > 0;
        return RunFolder.at(isTaken ? out.resolveSibling(out.getFileName() + "-term-" + term) : out);
    }

    @Override
    public void takeOver(JoinState state, long term, RunCopy before, StoredServer server, boolean hasSurvivors)
            throws IOException {
        RunFolder folder = state.folder();
        boolean wasHere = JoinState.hasBegun(folder)
                && folder.path().toAbsolutePath().toString().equals(before.directory());
        boolean hasHistory = rows.moveTo(folder.path()) || wasHere;
        folder.record().enter(before.state());
        new RunLogs(state.server()).prepare();
        if (server.isMovable()) {
            RunLog.takeOver(
                    state.server(),
                    server.head().stored(),
                    Math.toIntExact(term),
                    server.hub().recovered(hasSurvivors));
        }
        if (!Files.exists(folder.file("rounds.csv"))) {
            Files.writeString(
                    folder.file(RunDirectory.EXPERIMENT), server.head().experiment());
            RoundsCsv.create(folder.file("rounds.csv")).close();
        }
        new ClusterRun(server.head().session(), "laconic join").writeTo(folder);
        if (!hasHistory) {
            Recorder.addWarning(
                    folder.path(),
                    "This directory lacks rows and warnings from before term " + term + ". They were in "
                            + before.where() + ".");
        }
    }
}
