package laconic.script.hub;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import laconic.node.Report;
import laconic.node.event.RunEvent;

/** Fetches the model from before a jump when {@link LossWatch} finds a rise, and reports it beside the newest model. */
final class ModelBeforeJump {

    private final LossWatch losses;
    private final IntFunction<CompletableFuture<Report.ModelFile>> fetch;
    private final Consumer<Report.ModelFile> files;
    private final Consumer<RunEvent> events;
    private CompletableFuture<Void> fetching = CompletableFuture.completedFuture(null);

    /** The model of a jump that was still in doubt at the run's end; null for none. */
    private Report.ModelFile ofLastJump;

    /** @param fetch asks a worker for that model. The result may be null */
    ModelBeforeJump(
            LossWatch losses,
            IntFunction<CompletableFuture<Report.ModelFile>> fetch,
            Consumer<Report.ModelFile> files,
            Consumer<RunEvent> events) {
        this.losses = losses;
        this.fetch = fetch;
        this.files = files;
        this.events = events;
    }

    /** Call it after each report of progress, while the run goes on. */
    void onReport() {
        Integer holder = losses.holder();
        String rise = losses.takeRise();
        if (rise != null) {
            fetching = fetch.apply(holder).thenAccept(file -> keep(file, rise));
        }
    }

    /** The scripts may end once the result is complete. Their last losses come only with their end. */
    CompletableFuture<Void> beforeEnd() {
        Integer holder = losses.holder();
        return holder == null
                ? fetching
                : fetching.thenCompose(done -> fetch.apply(holder)).thenAccept(file -> ofLastJump = file);
    }

    /** Call it after the last report of progress. */
    void onEnd(boolean hasDiverged) {
        String rise = losses.takeRise();
        if (rise != null || hasDiverged && ofLastJump != null) {
            keep(ofLastJump, rise == null ? "the run has diverged" : rise);
        }
    }

    private void keep(Report.ModelFile file, String rise) {
        if (file == null) {
            events.accept(new RunEvent.LossRise("After a jump, " + rise
                    + ". The worker that had the model from before the jump could not send it."));
            return;
        }
        files.accept(new Report.ModelFile(Report.ModelFile.EARLIER, file.content()));
        events.accept(new RunEvent.LossRise("After a jump in round " + (file.round() + 1) + ", " + rise + ". "
                + RunEvent.LossRise.EARLIER_MODEL
                + " has the model from before the jump, and model.safetensors the last"
                + " model. Take the earlier model if your script does not mean such a jump."));
    }
}
