package laconic.job.status;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import laconic.network.call.Caller;
import laconic.network.call.Poll;
import laconic.network.call.RunCall;

/**
 * Gives a machine's live page its {@code job.json}: the run's status, its curves, and the end of its log. A machine that does not lead asks
 * the leader, and only while a browser asks that machine.
 */
public final class JobPage {

    private static final int LOG_LINES = 20;
    private static final int LOG_BYTES = 1 << 14;
    private static final int PAGE_BYTES_MAX = 16 << 20;

    /** Each request to the leader costs a handshake and some kilobytes of the run's links. */
    private static final Duration FRESH = Duration.ofSeconds(5);

    private final Supplier<Caller> caller;
    private Optional<Caller> made = Optional.empty();
    private Optional<String> fetched = Optional.empty();
    private long fetchedAt = System.nanoTime() - FRESH.toNanos();

    public JobPage(Supplier<Caller> caller) {
        this.caller = caller;
    }

    /** @param term empty on a machine that does not lead */
    public static String json(RunStatus status, Optional<TermView> term) {
        ObjectNode page = RunStatus.JSON.createObjectNode();
        page.putPOJO("status", status);
        page.putPOJO("run", term.map(each -> each.run().view()).orElse(null));
        page.putPOJO(
                "log", term.flatMap(TermView::directory).map(JobPage::endOfLog).orElse(List.of()));
        return RunStatus.JSON.valueToTree(page).toString();
    }

    /** Adds the name of the machine that serves the page. */
    public static String shownBy(String machine, String json) {
        try {
            return RunStatus.JSON
                    .readValue(json, ObjectNode.class)
                    .put("machine", machine)
                    .toString();
        } catch (IOException _) {
            return json;
        }
    }

    public static List<String> endOfLog(Path directory) {
        Path log = directory.resolve(LogSender.LOG);
        if (!Files.exists(log)) {
            return List.of();
        }
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
            long start = Math.max(0, file.length() - LOG_BYTES);
            byte[] bytes = new byte[LOG_BYTES];
            file.seek(start);
            List<String> lines = new String(bytes, 0, Math.max(0, file.read(bytes)), StandardCharsets.UTF_8)
                    .lines()
                    .skip(start > 0 ? 1 : 0)
                    .toList();
            return lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size());
        } catch (IOException e) {
            return List.of("the log cannot be read: " + e.getMessage());
        }
    }

    /** The leader's answer to {@link RunCall#PAGE}. */
    public static void send(String json, DataOutputStream out) throws IOException {
        try (DeflaterOutputStream deflated = new DeflaterOutputStream(out)) {
            deflated.write(json.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** The leader's page; empty if no leader answers. */
    public synchronized Optional<String> ofLeader() {
        if (System.nanoTime() - fetchedAt >= FRESH.toNanos()) {
            made = made.or(() -> Optional.of(caller.get()));
            fetched = fetch(made.get());
            fetchedAt = System.nanoTime();
        }
        return fetched;
    }

    private static Optional<String> fetch(Caller caller) {
        Poll.Question<String> question = (in, out) -> {
            try (InflaterInputStream inflated = new InflaterInputStream(in)) {
                return new String(inflated.readNBytes(PAGE_BYTES_MAX), StandardCharsets.UTF_8);
            }
        };
        try {
            return Poll.of(caller, RunCall.PAGE, question, page -> true).answers().values().stream()
                    .findFirst();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
