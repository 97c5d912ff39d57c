package laconic.job.resume;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import laconic.actor.member.ClusterMember;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.job.setup.ClusterProgram;
import laconic.job.training.ClusterRun;
import laconic.report.Recorder;
import laconic.store.CheckpointException;
import laconic.store.RunHead;
import laconic.store.RunLogs;
import laconic.store.TemporaryFolder;
import laconic.store.WorkerFolders;

/**
 * Lets a run with slices go on whose server has lost its log. The workers have the model, so the server begins with the state that {@code
 * --continue} would give it. The run keeps its directory and its token.
 */
final class ServerRepair {

    private ServerRepair() {}

    /** Call it before the server of a continued run starts. That server refuses the damaged files that stay. */
    static void mend(JoinState state, WorkerFolders folders) throws Exception {
        long session = ClusterRun.of(state.folder()).session();
        RunLogs logs = new RunLogs(state.server());
        if (!logs.hasFolder(session)) {
            return;
        }
        RunHead head = head(state, logs, session);
        Path kept = folders.path(session);
        boolean hasTrained = kept != null && WorkerFolders.hasCheckpoint(kept);
        boolean isMissing = hasTrained && !logs.hasState(session) && !logs.hasLast(session);
        if (!(isMissing || logs.isDamaged(session)) || !hasSlices(head)) {
            return;
        }
        Path scratch = state.folder().checkpoint().resolve("repair");
        TemporaryFolder.remove(scratch);
        ClusterMember.storeContinued(
                session, head.experiment(), head.membersMin(), scratch, null, new ClusterProgram(false, true, null));
        logs.replaceBy(new RunLogs(scratch), session);
        TemporaryFolder.remove(scratch);
        Recorder.addWarning(
                state.folder().path(),
                "The server's log in " + state.server()
                        + " was damaged or missing. The run has gone on from the workers'"
                        + " checkpoints, and rounds.csv lacks the earlier rounds.");
    }

    private static RunHead head(JoinState state, RunLogs logs, long session) throws IOException {
        try {
            return logs.head(session);
        } catch (CheckpointException e) {
            throw new BadInputException(
                    e.getMessage() + "; " + remedy(state.folder().path()), e);
        }
    }

    /** For a run directory that cannot be mended. */
    static String remedy(Path directory) {
        return "restore it from a copy, or move " + directory
                + " away: --continue then goes on from the workers' checkpoints";
    }

    private static boolean hasSlices(RunHead head) {
        return Experiment.parse(head.experiment(), "the stored run", Path.of(""), List.of())
                        .slices()
                > 0;
    }
}
