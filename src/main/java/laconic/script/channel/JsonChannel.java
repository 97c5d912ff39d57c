package laconic.script.channel;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import laconic.script.message.ScriptExit;

/**
 * Sends requests to a script process and reads its replies, each as one line of JSON on a Unix socket. A line's field {@code bytes}
 * announces binary data after it. A script's metric may have any field's name, so fields are recognized by type: metrics are floats.
 */
public final class JsonChannel implements Closeable {

    /** A JSON line, and the binary data after it. */
    public record Line(JsonNode fields, byte[] bytes) {}

    /** Receives the progress lines that precede a reply. */
    @FunctionalInterface
    public interface Listener {

        /** Returns the reply if the process waits for one, else null. */
        byte[] onProgress(Line line, JsonChannel lines) throws IOException, ProcessGoneException;
    }

    public static final byte[] NO_BYTES = {};

    /** The length of the longest Java array. */
    private static final int BYTES_MAX = Integer.MAX_VALUE - 8;

    private static final int WRITE_BYTES = 1 << 18;
    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS) // a loss may be NaN
            .build();

    private final SocketChannel channel;
    private final ProcessSource source;
    private final Watchdog timeout;
    private final Listener listener;
    private final ByteBuffer receiveBuffer = ByteBuffer.allocate(1 << 16).limit(0);

    public JsonChannel(SocketChannel channel, ProcessSource source, Watchdog timeout, Listener listener)
            throws IOException {
        this.channel = channel;
        this.source = source;
        this.timeout = timeout;
        this.listener = listener;
        channel.configureBlocking(false);
    }

    /** Blocks until the reply. An error reply throws {@link ProcessException}; the process then exits, unless the error has a code. */
    public Line ask(Map<String, Object> request, byte[] bytes) throws ProcessGoneException {
        try {
            write(request, bytes);
            Line answer = next();
            while (answer.fields.path("progress").isBoolean()) {
                onProgress(answer);
                answer = next();
            }
            if (answer.fields.path("error").isTextual()) {
                int code = answer.fields.path("code").asInt();
                if (code == 0) {
                    channel.close();
                    source.end(false);
                }
                String error = answer.fields.get("error").textValue();
                boolean isRefusal = code == ScriptExit.REFUSED || answer.fields.has("refused");
                String text = isRefusal ? error : source.shareable(error);
                throw new ProcessException(source + ": " + text, source.output(), code);
            }
            return answer;
        } catch (IOException e) { // as when it was killed between two requests
            throw new ProcessGoneException(source.describeExit());
        }
    }

    private void onProgress(Line progress) throws IOException, ProcessGoneException {
        byte[] reply = listener.onProgress(progress, this);
        if (reply != null) {
            write(Map.of(), reply);
        }
    }

    /** Answers the process's progress lines outside any request, and returns when {@code end} is complete. */
    public void listenUntil(CompletableFuture<?> end) throws ProcessGoneException {
        try (Selector selector = Selector.open()) {
            channel.register(selector, SelectionKey.OP_READ);
            end.whenComplete((done, e) -> selector.wakeup());
            for (int bytes = available(); bytes >= 0 && !end.isDone(); bytes = available()) {
                if (bytes > 0) {
                    onProgress(next());
                } else {
                    selector.select(key -> {});
                }
            }
        } catch (IOException e) {
            // The process is exiting.
        } finally {
            end.join();
        }
    }

    /** Passes the progress lines that have arrived since the last reply to the listener. Waits for no further line. */
    public void drain() throws ProcessGoneException {
        try {
            while (available() > 0) {
                listener.onProgress(next(), this);
            }
        } catch (IOException e) {
            throw new ProcessGoneException(source.describeExit());
        }
    }

    /** The bytes that can be read at once; negative if the process has closed the channel. */
    private int available() throws IOException {
        if (receiveBuffer.hasRemaining()) {
            return receiveBuffer.remaining();
        }
        try {
            return channel.read(receiveBuffer.clear());
        } finally {
            receiveBuffer.flip();
        }
    }

    private void write(Map<String, Object> fields, byte[] bytes) throws IOException, ProcessGoneException {
        Map<String, Object> all = new LinkedHashMap<>(fields);
        if (bytes.length > 0) {
            all.put("bytes", bytes.length);
        }
        write((JSON.writeValueAsString(all) + "\n").getBytes(StandardCharsets.UTF_8));
        write(bytes);
        timeout.watch(channel, SelectionKey.OP_READ);
    }

    /** Writes in pieces, because the JDK copies the whole buffer before each attempt. */
    private void write(byte[] bytes) throws IOException, ProcessGoneException {
        for (int at = 0; at < bytes.length; ) {
            int count = channel.write(ByteBuffer.wrap(bytes, at, Math.min(WRITE_BYTES, bytes.length - at)));
            if (count == 0) {
                timeout.await(channel, SelectionKey.OP_WRITE, source);
            }
            at += count;
        }
    }

    /** Blocks until the next line. */
    public Line next() throws IOException, ProcessGoneException {
        long startNanos = System.nanoTime();
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (byte next = fillBuffer().get(); next != '\n'; next = fillBuffer().get()) {
            line.write(next);
        }
        timeout.recordReplyTime(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        JsonNode fields = JSON.readTree(line.toByteArray());
        if (fields.path("own_data").isBoolean()) {
            source.onOwnData(fields.get("own_data").booleanValue());
        }
        byte[] bytes = new byte[announcedBytes(fields.path("bytes"))];
        for (int at = 0; at < bytes.length; ) {
            int count = Math.min(fillBuffer().remaining(), bytes.length - at);
            receiveBuffer.get(bytes, at, count);
            at += count;
        }
        return new Line(fields, bytes);
    }

    /** Refuses more bytes than an array holds. The process ends, because the rest of its message stays unread. */
    private int announcedBytes(JsonNode length) throws IOException {
        if (!length.isIntegralNumber()) {
            return 0;
        }
        if (length.isInt() && length.intValue() <= BYTES_MAX) {
            return length.intValue();
        }
        channel.close();
        source.end(true);
        throw new ProcessException(
                source + " sends " + length + " bytes of buffers or state in one message: less than 2 GiB are possible",
                source.output(),
                ScriptExit.REFUSED);
    }

    /** Blocks until the receive buffer has at least one byte, and returns it. */
    private ByteBuffer fillBuffer() throws IOException, ProcessGoneException {
        while (!receiveBuffer.hasRemaining()) {
            int count = channel.read(receiveBuffer.clear());
            receiveBuffer.flip();
            if (count < 0) {
                throw new ProcessGoneException(source.describeExit());
            }
            if (count == 0) {
                timeout.await(channel, SelectionKey.OP_READ, source);
            }
        }
        return receiveBuffer;
    }

    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
