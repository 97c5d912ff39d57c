package laconic.job.leader;

import java.io.IOException;
import java.util.Optional;
import laconic.job.RunCopy;
import laconic.job.resume.JoinState;
import laconic.job.resume.StoredServer;
import laconic.job.setup.JoinSetup;

/** Gives each term of a machine its run directory. */
public interface RunDirectories {

    /** @param server empty if the election knows no run that has begun */
    JoinState open(JoinSetup setup, long term, RunCopy before, Optional<StoredServer> server) throws Exception;

    /** As {@link laconic.job.ServerPort#takeOver}, for a directory that was opened with a server. */
    default void takeOver(JoinState state, long term, RunCopy before, StoredServer server, boolean hasSurvivors)
            throws IOException {
        throw new IllegalStateException("a fixed leader takes over from nobody");
    }
}
