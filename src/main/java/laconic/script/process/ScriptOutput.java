package laconic.script.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import laconic.node.event.RunEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns what a training loop prints into reports for the hub. A site's output goes to its own terminal and log instead. */
final class ScriptOutput {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.process");
    private static final Logger SITE = LoggerFactory.getLogger("laconic.notice");

    /** Limits the output that a worker forwards on a cluster, because the server stores all of it. */
    private static final long FORWARDED_MAX = 16 << 20;

    private final ModelProcess process;
    private final int worker;
    private long forwarded;
    private boolean hasNamedPlace;

    ScriptOutput(ModelProcess process, int worker) {
        this.process = process;
        this.worker = worker;
    }

    synchronized void forward(boolean isLast) {
        if (!isLast && !process.source.storesOutput() && !process.begun().isDone()) {
            return; // The script has not said whether its output is private.
        }
        try {
            for (String lines; process.output != null && (lines = process.output.next(isLast)) != null; ) {
                forward(lines);
            }
        } catch (IOException e) {
            LOG.warn("the output of worker {} cannot be read: {}", worker, e.toString());
        }
    }

    private void forward(String lines) throws IOException {
        if (process.source.isPrivate()) {
            if (!hasNamedPlace) {
                hasNamedPlace = true;
                process.published.notices.add(
                        new RunEvent.Output("Each site's output stays on its machine's terminal, and in its log.\n"));
            }
            lines.lines().forEach(SITE::info);
            return;
        }
        boolean stored = process.source.storesOutput();
        if (lines.isEmpty() || stored && worker > 0 || forwarded > FORWARDED_MAX) {
            return;
        }
        process.published.notices.add(new RunEvent.Output(lines));
        forwarded += stored ? 0 : lines.getBytes(StandardCharsets.UTF_8).length;
        if (forwarded > FORWARDED_MAX) { // A link outside this JVM's temporary folder outlives the JVM.
            Path file = process.source.outputFile();
            Path link = Files.createLink(file.getParent().resolveSibling("laconic-" + file.getFileName()), file);
            process.published.notices.add(new RunEvent.Warning("Worker " + worker
                    + " has printed more than 16 MB. The rest is only in " + link + " on its machine."));
        }
    }
}
