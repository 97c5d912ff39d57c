package laconic.app.join;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import laconic.app.training.ClusterRun;
import laconic.app.training.RunFolder;
import laconic.cluster.site.Invitation;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.node.StoredText;
import laconic.store.RunLogs;
import laconic.store.TemporaryFolder;

/**
 * Finds or creates the run directory of {@code laconic join}, so that repeating the command resumes an unfinished run.
 * {@code checkpoint/join} identifies the command, and {@code checkpoint/server} has the server's state. One process at a time locks it.
 */
final class JoinState implements AutoCloseable {

    private static final String COMMAND = RunFolder.JOIN;

    /** Marks a run that {@code --new} has superseded. Only {@code --out} still finds it. */
    private static final String REPLACED = "replaced";

    /** Ends the stored command. Earlier releases lack it. */
    private static final String BY_COMMAND =
            "# These settings follow from the command alone, and not from the script's text.\n";

    private static final String INVITATION = "invitation";

    private final RunFolder folder;
    private boolean isResumed;
    private final FileChannel lock;

    private JoinState(RunFolder folder, boolean isResumed) throws IOException {
        this.folder = folder;
        this.isResumed = isResumed;
        lock = FileChannel.open(
                folder.checkpoint().resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            lock.close();
            throw new BadInputException(
                    folder.path() + " is in use: this command is running already; --out DIR begins another run");
        }
    }

    /**
     * The unfinished run of this command, or a new one.
     *
     * @param ifServed as {@link ExperimentOptions#ifServed}. Earlier releases stored it unless the script's text showed a loop
     * @param out the directory that the user has named; null for none
     * @param anew whether to start a new run although an unfinished one exists
     */
    static JoinState open(Experiment experiment, Experiment ifServed, MemberRange members, Path out, boolean anew)
            throws IOException {
        String command = command(experiment, members);
        String former = ifServed == null ? null : command(ifServed, members);
        RunFolder earlier = out == null ? newestOf(command, former) : RunFolder.existing(out);
        Invitation unused = null;
        if (earlier != null && earlier.isOfJoin()) {
            JoinState state = new JoinState(earlier, true);
            if (!state.hasBegun()) {
                unused = !anew && isOf(earlier, command, former)
                        ? state.storedInvitation()
                        : null; // Machines may wait with its token.
                state.close();
            } else if (!anew && isOf(earlier, command, former)) {
                return state;
            } else {
                state.leave(out != null, anew);
            }
        }
        RunFolder folder = out == null ? RunFolder.named(experiment.name(), Clock.systemUTC()) : RunFolder.at(out);
        Files.writeString(
                RunFolder.makePrivate(folder.checkpoint()).resolve(COMMAND),
                command + BY_COMMAND,
                StandardOpenOption.CREATE,
                StandardOpenOption.SYNC);
        if (unused != null) {
            unused.write(folder.checkpoint().resolve(INVITATION));
        }
        return new JoinState(folder, false);
    }

    private static String command(Experiment experiment, MemberRange members) {
        Experiment anywhere = experiment.hasScript()
                ? experiment.withScript(experiment.script().getFileName())
                : experiment;
        return "# laconic join --members " + members + "\n" + anywhere.text();
    }

    /** The run's invitation, which ends with its state. */
    Invitation invitation() throws IOException {
        Invitation invitation = storedInvitation();
        if (invitation == null) {
            invitation = Invitation.create();
            invitation.write(folder.checkpoint().resolve(INVITATION));
        }
        return invitation;
    }

    private Invitation storedInvitation() throws IOException {
        Path file = folder.checkpoint().resolve(INVITATION);
        return Files.exists(file) ? Invitation.read(file) : null;
    }

    /** The stored experiment is read again, so that keys which a later release has added make no difference. */
    private static boolean isOf(RunFolder folder, String command, String former) throws IOException {
        String stored = Files.readString(folder.checkpoint().resolve(COMMAND));
        try {
            String text =
                    Experiment.parse(stored, COMMAND, Path.of(""), List.of()).text();
            String found = stored.substring(0, stored.indexOf('\n') + 1) + text;
            return found.equals(command) || found.equals(former) && !stored.endsWith(BY_COMMAND);
        } catch (BadInputException e) {
            return false;
        }
    }

    /** Null if there is none. */
    private static RunFolder newestOf(String command, String former) throws IOException {
        if (!Files.isDirectory(RunFolder.RUNS)) {
            return null;
        }
        try (Stream<Path> runs = Files.list(RunFolder.RUNS)) {
            for (RunFolder each : runs.sorted(Comparator.reverseOrder())
                    .map(RunFolder::existing)
                    .toList()) {
                if (each.isOfJoin()
                        && isOf(each, command, former)
                        && !Files.exists(each.checkpoint().resolve(REPLACED))) {
                    return each;
                }
            }
        }
        return null;
    }

    private boolean hasBegun() {
        return ClusterRun.isIn(folder) && Files.exists(folder.file("rounds.csv"));
    }

    /** Marks an unfinished run as superseded, or throws if {@code --out} names it. */
    private void leave(boolean named, boolean anew) throws IOException {
        try (lock) {
            if (named) {
                throw new BadInputException("--out " + folder.path() + " has an unfinished run"
                        + (anew ? "" : " of another experiment, or with another number of members")
                        + "; a new run needs another directory, because runs are never overwritten");
            }
            Files.writeString(folder.checkpoint().resolve(REPLACED), "");
        }
    }

    RunFolder folder() {
        return folder;
    }

    /** Whether an earlier process has begun the run. */
    boolean isResumed() {
        return isResumed;
    }

    /** For a new directory that has got the state of another machine's run. */
    void markResumed() {
        isResumed = true;
    }

    /** Whether the same command would continue the run. Call it after the server has stopped. */
    boolean canContinue() throws IOException {
        return hasBegun()
                && new RunLogs(server()).hasState(ClusterRun.of(folder).session());
    }

    Path server() {
        return folder.checkpoint().resolve("server");
    }

    /** Call after the server has stopped. Deletes a finished run's state, or the whole directory if the run never began. */
    @Override
    public void close() throws IOException {
        try (lock) {
            if (hasBegun()) {
                return;
            }
            TemporaryFolder.remove(folder.checkpoint());
            if (!Files.exists(folder.file("rounds.csv"))) {
                Files.deleteIfExists(folder.file("experiment.conf"));
                Files.deleteIfExists(folder.file("split.txt"));
                new RunFolder(folder.path(), folder.made() || folder.path().startsWith(RunFolder.RUNS), false)
                        .abandon();
            }
        }
    }

    /** The stored experiment. Its last automatic choice is left out, because the run goes on choosing. */
    Experiment experiment() {
        Path file = folder().file("experiment.conf").toAbsolutePath();
        try {
            return Experiment.parse(
                    StoredText.withoutChoice(Files.readString(file)), file.toString(), file.getParent(), List.of());
        } catch (IOException e) {
            throw new BadInputException(file + " cannot be read, so the run cannot continue; --new begins another");
        }
    }
}
