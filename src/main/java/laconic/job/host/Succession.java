package laconic.job.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.stream.Stream;
import laconic.actor.member.FormerMembers;
import laconic.experiment.BadInputException;
import laconic.job.training.ClusterRun;
import laconic.job.training.RunFolder;
import laconic.network.routing.ServerEndpoint;
import laconic.report.Recorder;
import laconic.report.directory.RoundsCsv;
import laconic.store.CheckedFile;
import laconic.store.FolderProbe;
import laconic.store.RunLog;
import laconic.store.RunLogs;

/**
 * Gives an elected leader its run directory. For a run that has begun, it fills the directory as if the last leader had crashed on this
 * machine. The server then continues as after any restart.
 *
 * @param pointer the file with the path of this machine's directory for the run
 * @param out as {@code --out} gives it; null for none
 */
record Succession(JoinSetup setup, Path pointer, Path out, long term, String address) {

    /** A standby must learn of an unfit folder at its start, and not when the run depends on it. */
    static void requireWritable(Path out) {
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

    /** A machine keeps its directory through its terms. A hub with the model has only one directory. */
    JoinState open(RunCopy before, Optional<RunCopy.Server> server) throws IOException {
        boolean hasModel = server.isPresent() && server.get().hub().state().length == 0;
        String known = hasModel
                ? before.directory()
                : CheckedFile.textIfIntact(pointer).orElse("");
        RunFolder own = RunFolder.existing(Path.of(known));
        boolean isOfRun = server.isPresent()
                && ClusterRun.isIn(own)
                && ClusterRun.of(own).session() == server.get().head().session();
        if (!isOfRun && hasModel) {
            throw new BadInputException("the run's model is only in " + before.where() + ", which this machine lacks; "
                    + InvitationOptions.ANOTHER_RUN);
        }
        RunFolder folder = isOfRun ? own : create();
        RunFolder.makePrivate(folder.checkpoint());
        JoinState state = JoinState.locked(folder, server.isPresent());
        CheckedFile.write(pointer, folder.path().toAbsolutePath().toString());
        folder.record().describe(setup.command(), RunChoice.portable(setup.experiment()));
        return state;
    }

    /** On a shared disk, {@code --out} is an earlier leader's. That leader may be only frozen, and write there again. */
    private RunFolder create() {
        if (out == null) {
            return RunFolder.named(setup.experiment().name(), Clock.systemUTC());
        }
        String[] files = out.toFile().list((parent, name) -> !name.startsWith(FolderProbe.PREFIX));
        boolean isTaken = term > 1 && files != null && files.length > 0;
        return RunFolder.at(isTaken ? out.resolveSibling(out.getFileName() + "-term-" + term) : out);
    }

    /** Returns whether a member of the last leader's cluster is alive. */
    boolean awaitSurvivors(JoinState state, RunCopy.Server server, ServerEndpoint endpoint)
            throws IOException, InterruptedException {
        new RunLogs(state.server()).prepare();
        FormerMembers former = new FormerMembers(state.server());
        if (server.hub().state().length > 0) {
            former.write(server.former());
        }
        former.awaitAt(endpoint, setup.notices());
        return former.retainAt(endpoint);
    }

    void fill(JoinState state, RunCopy before, RunCopy.Server server, History history, boolean hasSurvivors)
            throws IOException {
        RunFolder folder = state.folder();
        boolean wasHere = JoinState.hasBegun(folder)
                && folder.path().toAbsolutePath().toString().equals(before.directory());
        boolean hasHistory = history.moveTo(folder.path()) || wasHere;
        folder.record().enter(before.state());
        new RunLogs(state.server()).prepare();
        boolean hasState = server.hub().state().length > 0;
        if (hasState) {
            RunLog.takeOver(
                    state.server(),
                    server.head().stored(),
                    Math.toIntExact(term),
                    server.hub().recovered(hasSurvivors));
        }
        if (!Files.exists(folder.file("rounds.csv"))) {
            Files.writeString(folder.file("experiment.conf"), server.head().experiment());
            RoundsCsv.create(folder.file("rounds.csv")).close();
        }
        new ClusterRun(server.head().session(), "laconic join").writeTo(folder);
        if (!before.address().equals(address)) {
            Recorder.addWarning(
                    folder.path(),
                    "In term " + term + " the lead moved from the machine at " + before.address() + " to that at "
                            + address + ".");
        }
        if (!hasHistory) {
            Recorder.addWarning(
                    folder.path(),
                    "This directory lacks rows and warnings from before term " + term + ". They were in "
                            + before.where() + ".");
        }
    }
}
