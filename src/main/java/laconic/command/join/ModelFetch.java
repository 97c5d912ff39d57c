package laconic.command.join;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import laconic.compress.coding.Chunks;
import laconic.experiment.BadInputException;
import laconic.job.status.LeaderSearch;
import laconic.job.status.ModelTransfer;
import laconic.job.training.Failures;
import laconic.network.ClusterException;
import laconic.network.call.Caller;
import laconic.network.call.RunCall;
import laconic.process.ExitCodes;
import laconic.process.Timeouts;
import laconic.report.directory.ScriptModelFiles;
import laconic.report.terminal.ProgressLine;
import laconic.report.terminal.RemoteProgress;
import laconic.store.ModelSpool;

/** {@code laconic fetch --model}: writes the newest common model of a running job into a file. */
final class ModelFetch {

    private final Path target;
    private final PrintWriter out;
    private final RemoteProgress progress;

    /** @param target a file, or a folder for a file with the step in its name */
    ModelFetch(Path target, PrintWriter out, PrintWriter err) {
        this.target = target;
        this.out = out;
        progress = new RemoteProgress(err, ProgressLine.onTerminal(), System::nanoTime);
    }

    int from(Caller caller) throws ClusterException, InterruptedException {
        Path folder =
                Files.isDirectory(target) ? target : target.toAbsolutePath().getParent();
        if (!Files.isDirectory(folder) || !Files.isWritable(folder)) {
            throw new BadInputException(
                    "--model needs a place in a writable folder, and " + folder.toAbsolutePath() + " is none");
        }
        if (Files.exists(target) && !Files.isDirectory(target) && !Files.isRegularFile(target)) {
            throw new BadInputException("--model " + target + " is neither a plain file nor a folder");
        }
        Duration reply = Timeouts.current().reply();
        try {
            new LeaderSearch(caller)
                    .request(address -> caller.call(RunCall.MODEL, address, reply, (in, _) -> receive(in)), reply, "");
        } catch (ModelTransfer.Refusal e) {
            throw ClusterException.notFinished(e.getMessage());
        } catch (UncheckedIOException e) {
            throw ClusterException.notFinished(
                    "the model has not arrived (" + Failures.reason(e.getCause()) + "); no file has changed");
        } finally {
            progress.clear();
        }
        return ExitCodes.DONE;
    }

    /** A transfer that has begun is not repeated, because each attempt holds up the training. */
    private void receive(DataInputStream in) throws IOException {
        ModelTransfer.Head head = ModelTransfer.receive(in, () -> progress.show("a worker is writing the model"));
        Path file = Files.isDirectory(target) ? target.resolve("model-step-" + head.step() + ".safetensors") : target;
        ScriptModelFiles files = new ScriptModelFiles(file);
        try {
            files.write(
                    spool(in, head.length(), ModelSpool.in(file.toAbsolutePath().getParent())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        progress.clear();
        out.println("the model of step " + head.step() + " is in " + files.path());
    }

    private Chunks spool(DataInputStream in, long length, ModelSpool model) throws IOException {
        long shown = System.nanoTime();
        for (long done = 0; done < length; ) {
            byte[] chunk = ModelTransfer.receiveChunk(in);
            model.append(chunk);
            done += chunk.length;
            if (System.nanoTime() - shown > Duration.ofSeconds(1).toNanos()) {
                shown = System.nanoTime();
                progress.show(String.format(Locale.ROOT, "the model: %.1f of %.1f MB", done / 1e6, length / 1e6));
            }
        }
        return model.chunks();
    }
}
