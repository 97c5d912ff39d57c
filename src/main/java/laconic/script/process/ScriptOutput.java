package laconic.script.process;

import java.io.IOException;
import laconic.node.event.RunEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns what a training loop prints into reports for the hub. A site's output goes to its own terminal and log instead. */
final class ScriptOutput {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.process");
    private static final Logger SITE = LoggerFactory.getLogger("laconic.notice");

    private static final long BAR_NANOS = 1_000_000_000L;

    private final ModelProcess process;
    private final int worker;
    private final OutputQuota quota = new OutputQuota(System.nanoTime());
    private String bar = "";
    private long barNanos = System.nanoTime();
    private boolean hasWarned;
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
            if (process.output != null && !process.source.isPrivate() && !process.source.storesOutput()) {
                send("", isLast);
                sendBar(isLast);
            }
        } catch (IOException e) {
            LOG.warn("the output of worker {} cannot be read: {}", worker, e.toString());
        }
    }

    private void forward(String lines) {
        if (process.source.isPrivate()) {
            if (!hasNamedPlace) {
                hasNamedPlace = true;
                process.published.notices.add(
                        new RunEvent.Output("Each site's output stays on its machine's terminal, and in its log.\n"));
            }
            lines.lines().forEach(SITE::info);
            return;
        }
        if (!process.source.storesOutput()) {
            send(lines, false);
        } else if (worker == 0 && !lines.isEmpty()) {
            process.published.notices.add(new RunEvent.Output(lines));
        }
    }

    private void send(String lines, boolean isLast) {
        String text = quota.pass(lines, System.nanoTime(), isLast);
        if (!text.isEmpty()) {
            process.published.notices.add(new RunEvent.Output(text));
        }
        if (quota.hasLeftOut() && !hasWarned) {
            hasWarned = true;
            process.published.notices.add(
                    new RunEvent.Warning(
                            "Worker " + worker
                                    + " has printed more than 16 MB, and prints more than 1 MB a minute. Some lines are left out, but never the last ones."));
        }
    }

    private void sendBar(boolean isLast) {
        if (!isLast && System.nanoTime() - barNanos < BAR_NANOS) {
            return;
        }
        barNanos = System.nanoTime();
        String now = process.output.bar();
        if (!now.equals(bar)) {
            bar = now;
            process.published.notices.add(new RunEvent.Bar(now));
        }
    }
}
