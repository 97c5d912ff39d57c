package laconic.job.resume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.job.training.ClusterRun;
import laconic.job.training.RunFolder;
import laconic.network.auth.Invitation;
import laconic.report.TextLog;
import laconic.report.directory.ExperimentFile;
import laconic.report.directory.RunDirectory;
import laconic.store.LockFile;
import laconic.store.RunLogs;

/**
 * The run directory of {@code laconic join}, which one process at a time locks. {@code checkpoint/server} has the server's state.
 *
 * @param isResumed whether an earlier process has begun the run
 */
public record JoinState(RunFolder folder, boolean isResumed, LockFile lock) implements AutoCloseable {

    private static final String INVITATION = "invitation";

    public static JoinState locked(RunFolder folder, boolean isResumed) throws IOException {
        LockFile lock = LockFile.acquire(folder.checkpoint())
                .orElseThrow(() -> new BadInputException(
                        folder.path() + " is in use: this command is running already; --out DIR begins another run"));
        return new JoinState(folder, isResumed, lock);
    }

    /** Opens or creates the directory of the run that a command means. */
    public static JoinState open(RunChoice choice, RunChoice.Meant meant, Clock clock) throws Exception {
        if (meant.resumed() != null) {
            JoinState resumed = locked(meant.resumed(), true);
            try {
                ServerRepair.mend(resumed, choice.folders());
                return resumed;
            } catch (Exception e) {
                resumed.lock.close();
                throw e;
            }
        }
        Invitation unused = null; // Machines may wait with the token of a run that has not begun.
        for (RunFolder each : meant.replaced()) {
            try (JoinState earlier = locked(each, true)) {
                if (!choice.anew() && RunChoice.isOf(each.record(), meant.asked())) {
                    unused = earlier.storedInvitation();
                }
            }
        }
        Experiment experiment = meant.asked().read();
        Path out = choice.out();
        RunFolder folder = out == null ? RunFolder.named(choice.runs(), experiment.name(), clock) : RunFolder.at(out);
        RunFolder.makePrivate(folder.checkpoint());
        JoinState state = locked(folder, choice.continues());
        try {
            folder.record().describe(meant.asked().command(choice.continues()), RunChoice.portable(experiment));
            if (unused != null) {
                unused.write(state.invitationFile());
            }
            if (choice.continues()) {
                meant.continuation().store(experiment, meant.asked().members(), state);
            } else {
                meant.replaced().stream()
                        .filter(JoinState::hasBegun)
                        .forEach(each -> each.record().replaceBy(folder.path()));
            }
            return state;
        } catch (Exception e) {
            state.close();
            throw e;
        }
    }

    /** The file of the run's invitation, which ends with its state. */
    public static Path invitationFile(RunFolder folder) {
        return folder.checkpoint().resolve(INVITATION);
    }

    Path invitationFile() {
        return invitationFile(folder);
    }

    private Invitation storedInvitation() throws IOException {
        Path file = invitationFile();
        return Files.exists(file) ? Invitation.read(file) : null;
    }

    public static boolean hasBegun(RunFolder folder) {
        return ClusterRun.isIn(folder) && Files.exists(folder.file("rounds.csv"));
    }

    /** Whether the same command would continue the run. Call it after the server has stopped. */
    public boolean canContinue() throws IOException {
        return hasBegun(folder)
                && new RunLogs(server()).hasState(ClusterRun.of(folder).session());
    }

    public Path server() {
        return server(folder);
    }

    public static Path server(RunFolder folder) {
        return folder.checkpoint().resolve("server");
    }

    /** Call after the server has stopped. Deletes a finished run's state, or the whole directory if the run never began. Only the first call counts. */
    @Override
    public void close() throws IOException {
        try (lock) {
            if (!lock.isHeld() || hasBegun(folder)) {
                return;
            }
            if (Files.exists(folder.checkpoint())) {
                lock.removeFolder();
            }
            if (!Files.exists(folder.file("rounds.csv"))) {
                Files.deleteIfExists(folder.file(RunDirectory.EXPERIMENT));
                Files.deleteIfExists(folder.file("split.txt"));
                Files.deleteIfExists(folder.file(TextLog.NAME));
                Files.deleteIfExists(folder.file(RunDirectory.MACHINE_NAMES));
                new RunFolder(folder.path(), folder.made() || folder.path().startsWith(RunFolder.RUNS), false)
                        .abandon();
            }
        }
    }

    /** The stored experiment. Its last automatic choice is left out, because the run goes on choosing. */
    public Experiment experiment() {
        Path file = folder().file(RunDirectory.EXPERIMENT).toAbsolutePath();
        try {
            return Experiment.parse(
                    ExperimentFile.parse(Files.readString(file)).experiment(),
                    file.toString(),
                    file.getParent(),
                    List.of());
        } catch (IOException e) {
            throw new BadInputException(file + " cannot be read, so the run cannot continue; --new begins another");
        }
    }
}
