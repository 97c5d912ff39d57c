package laconic.script.process;

import java.io.IOException;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import laconic.script.channel.JsonChannel;
import laconic.script.channel.ProcessGoneException;
import laconic.script.channel.Watchdog;

/**
 * Passes a training loop's requests to other workers, and their requests for its state to the loop. A loop answers such requests while it
 * waits for a reply, which prevents deadlock.
 */
final class PeerRequests implements JsonChannel.Listener {

    private static final long POLL_MILLIS = 50;

    private record Request(byte[] bytes, CompletableFuture<byte[]> answer) {}

    private final PublishedState published;
    private final Watchdog timeout;
    private final Queue<Request> stateRequests = new ConcurrentLinkedQueue<>();
    volatile Function<JsonChannel.Line, CompletableFuture<byte[]>> peers =
            line -> CompletableFuture.completedFuture(null);

    PeerRequests(PublishedState published, Watchdog timeout) {
        this.published = published;
        this.timeout = timeout;
    }

    /** Queues another worker's request for the loop's state. Any thread may call this. */
    CompletableFuture<byte[]> add(byte[] bytes) {
        Request request = new Request(bytes, new CompletableFuture<>());
        stateRequests.add(request);
        return request.answer;
    }

    /** Sends all queued state requests to the loop, which must be waiting for a line. */
    void answer(JsonChannel lines) throws ProcessGoneException {
        for (Request request = stateRequests.poll(); request != null; request = stateRequests.poll()) {
            try {
                if (!request.answer.isDone()) {
                    byte[] state =
                            lines.ask(Map.of("do", "state"), request.bytes).bytes();
                    request.answer.complete(state.length == 0 ? null : state);
                }
            } finally {
                request.answer.complete(null);
            }
        }
    }

    @Override
    public byte[] onProgress(JsonChannel.Line line, JsonChannel lines) throws IOException, ProcessGoneException {
        if (!line.fields().has("ask")) {
            published.onProgress(line);
            return null;
        }
        CompletableFuture<byte[]> reply = peers.apply(line).exceptionally(e -> null);
        for (answer(lines); !reply.isDone(); answer(lines)) {
            reply.copy()
                    .completeOnTimeout(null, POLL_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
            if (timeout.ready(0)) { // The channel has closed, or the thread that completes a checkpoint has news.
                JsonChannel.Line news = lines.next();
                if (!news.fields().path("progress").isBoolean() || news.fields().has("ask")) {
                    throw new IOException("the loop has stopped waiting");
                }
                published.onProgress(news);
            }
        }
        return reply.join() == null ? JsonChannel.NO_BYTES : reply.join();
    }
}
