package laconic.job.keeper;

import java.io.IOException;
import java.nio.file.Path;
import laconic.compress.coding.DecodeException;
import laconic.job.BackupVersion;
import laconic.job.Ending;
import laconic.job.Failure;
import laconic.job.RunCopy;
import laconic.job.resume.StoredServer;
import laconic.network.auth.SharedInvitation;
import laconic.store.CheckedFile;
import laconic.store.CheckpointException;
import laconic.store.WorkerFolders;

/**
 * A backup's folder, which is a stored format. It has what a leader's disk would have after a power cut: the {@link RunCopy}, the {@link
 * laconic.job.mirror.RowCopies}, the workers' folder, and the {@link laconic.job.mirror.FileCopies}.
 */
final class BackupFormat {
    static final String COPY = "copy";
    static final String ROWS = "history/";
    static final String WORKERS = "workers/";
    static final String FILES = "files/";

    private BackupFormat() {}

    /** The content of the file {@link #COPY}. It is not sealed and has no term, because machines with a new invitation may continue the run. */
    static byte[] copyFile(RunCopy copy, SharedInvitation invitation) {
        byte[] server = StoredServer.unsealed(copy, invitation);
        return CheckedFile.bytes(copy.at(0, copy.address(), copy.directory(), "")
                .with(copy.state(), copy.exitCode(), server)
                .bytes());
    }

    static RunCopy copyIn(Path folder, SharedInvitation invitation) throws IOException {
        RunCopy open = unsealedCopyIn(folder);
        return open.with(open.state(), open.exitCode(), invitation.seal(open.server()));
    }

    /** Reads the whole checkpoint. */
    static BackupVersion versionIn(Path folder) throws IOException {
        try {
            RunCopy open = unsealedCopyIn(folder);
            return StoredServer.ofOpen(open.server())
                    .version(open)
                    .withRound(WorkerFolders.intactRound(folder.resolve(WORKERS)));
        } catch (Failure e) {
            throw new CheckpointException(e.getMessage());
        }
    }

    private static RunCopy unsealedCopyIn(Path folder) throws IOException {
        try {
            return RunCopy.decode(CheckedFile.read(folder.resolve(COPY)));
        } catch (CheckpointException e) {
            throw new Failure(Ending.badInput("the keeper's file backup/copy is damaged"));
        } catch (DecodeException e) {
            throw new Failure(Ending.badInput("the keeper's file backup/copy is damaged, or of a later release"));
        }
    }
}
