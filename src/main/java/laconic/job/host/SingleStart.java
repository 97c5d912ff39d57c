package laconic.job.host;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import laconic.actor.protocol.Control;
import laconic.experiment.BadInputException;
import laconic.experiment.Experiment;
import laconic.job.training.ExitCodes;
import laconic.network.auth.Token;
import laconic.store.MachineFolder;
import laconic.store.WorkerFolders;

/**
 * Notices that a command with a plain token is typed twice, in one folder and with one state folder. With common data the copy is a further
 * worker, as in all releases. With own data it would take another site's place, so it is refused.
 */
final class SingleStart implements AutoCloseable {

    private final CompletableFuture<Control.Dismiss> refusal = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private Optional<MachineFolder> lock = Optional.empty();
    private Optional<String> twice = Optional.empty();

    SingleStart(WorkerFolders state, Token token, String name, JoinTraining asked, Consumer<String> notices) {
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

    CompletableFuture<Control.Dismiss> refusal() {
        return refusal;
    }

    /** A member that declines its workers fails a new run. So a copy answers only when it has left, and its place stays free. */
    void admit(Experiment experiment) {
        if (twice.isPresent() && experiment.hasOwnData()) {
            refusal.complete(new Control.Dismiss(ExitCodes.BAD_INPUT, twice.get()));
            closed.join();
            throw new BadInputException(twice.get());
        }
    }

    @Override
    public void close() throws IOException {
        closed.complete(null);
        if (lock.isPresent()) {
            lock.get().close();
        }
    }
}
