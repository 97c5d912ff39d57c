package laconic.job.machine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.experiment.Experiment;
import laconic.job.setup.JoinTraining;
import laconic.network.auth.Token;
import laconic.store.MachineFolder;
import laconic.store.WorkerFolders;

/**
 * Notices that a command with a plain token is typed twice, in one folder and with one state folder. With common data the copy is a further
 * worker, as in all releases. With own data it would take another site's place, so it is refused.
 */
final class CopyGuard implements AutoCloseable {

    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private Optional<MachineFolder> lock = Optional.empty();
    private Optional<String> twice = Optional.empty();

    /** For a command that cannot be typed twice. */
    CopyGuard() {}

    CopyGuard(WorkerFolders state, Token token, String name, JoinTraining asked, Consumer<String> notices) {
        if (state.root() == null) {
            return;
        }
        String command = String.join(
                "\n", token.address(), Path.of("").toAbsolutePath().toString(), asked.project(), asked.training());
        try {
            lock = MachineFolder.lock(MachineIdentity.machines(state).resolve(name + "-" + Experiment.hash(command)));
        } catch (IOException e) {
            return; // The workers warn of a state folder that cannot be written.
        }
        if (lock.isEmpty()) {
            twice = Optional.of(MachineIdentity.startedTwice(name, state));
            notices.accept("this command runs on " + name
                    + " already; the copy is a further worker, unless the script has its own data");
        }
    }

    /** Present if this command is typed twice. */
    Optional<String> refusal() {
        return twice;
    }

    /** Blocks until the command ends. */
    void awaitEnd() {
        closed.join();
    }

    @Override
    public void close() throws IOException {
        closed.complete(null);
        if (lock.isPresent()) {
            lock.get().close();
        }
    }
}
