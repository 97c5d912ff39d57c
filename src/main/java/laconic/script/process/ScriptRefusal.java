package laconic.script.process;

import java.util.Optional;
import laconic.script.channel.ProcessException;
import laconic.script.message.LoopRequest;
import laconic.script.worker.Peers;

/** Decides whether a script's refusal or early error ends the whole run, or only this machine's part in it. */
final class ScriptRefusal {
    private final ModelProcess script;
    private final ModelProcesses machine;
    private final Peers peers;

    private volatile boolean doOthersTrain;

    ScriptRefusal(ModelProcess script, ModelProcesses machine, Peers peers) {
        this.script = script;
        this.machine = machine;
        this.peers = peers;
    }

    /** A round has failed. Before the script's first step, asks whether the other scripts train. */
    void onFailure() {
        if (machine.leavesIfUnfit() && !script.published.hasStepped) {
            peers.first(new LoopRequest.HasStepped()).thenAccept(answer -> doOthersTrain |= answer != null);
        }
    }

    /** As {@link TrainingLoop#refusalOfScript}. */
    String ofMachine(boolean isReturning) {
        return errorOfSetUp()
                .orElseGet(() -> isReturning && !script.published.refusesRun ? script.errors.refusal() : null);
    }

    /** Null for none. The refusal of a worker that returns, or of one machine's set-up, must not end the run. */
    String ofRun() {
        boolean isOwn = script.isRestarted && !script.published.refusesRun;
        return isOwn || errorOfSetUp().isPresent() ? null : script.errors.refusal();
    }

    private Optional<String> errorOfSetUp() {
        return Optional.of(script.errors)
                .filter(any -> machine.leavesIfUnfit())
                .map(errors -> script.published.hasStepped ? errors.ofMissingFile() : errors.ofSetUp(doOthersTrain))
                .map(ProcessException::withOutput);
    }
}
