package laconic.process.channel;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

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
        byte[] hears(Line line, JsonChannel lines) throws IOException, ProcessGoneException;
    }

    public static final byte[] NO_BYTES = {};

    private static final int WRITE_BYTES = 1 << 18;
    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS) // a loss may be NaN
            .build();

    private final SocketChannel channel;
    private final ProcessSource origin;
    private final Watchdog timeout;
    private final Listener listener;
    private final ByteBuffer arrived = ByteBuffer.allocate(1 << 16).limit(0);

    public JsonChannel(SocketChannel channel, ProcessSource origin, Watchdog timeout, Listener listener)
            throws IOException {
        this.channel = channel;
        this.origin = origin;
        this.timeout = timeout;
        this.listener = listener;
        channel.configureBlocking(false);
    }

    /** Blocks until the reply. An error reply throws {@link ProcessException}; the process then exits, unless the error has a code. */
    public Line ask(Map<String, Object> question, byte[] bytes) throws ProcessGoneException {
        try {
            write(question, bytes);
            Line answer = next();
            while (answer.fields.path("progress").isBoolean()) {
                byte[] reply = listener.hears(answer, this);
                if (reply != null) {
                    write(Map.of(), reply);
                }
                answer = next();
            }
            if (answer.fields.path("error").isTextual()) {
                int code = answer.fields.path("code").asInt();
                if (code == 0) {
                    channel.close();
                    origin.end(false);
                }
                throw new ProcessException(
                        origin + ": " + answer.fields.get("error").textValue(), origin.output(), code);
            }
            return answer;
        } catch (IOException e) { // as when it was killed between two requests
            throw new ProcessGoneException(origin.ending());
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
                timeout.await(channel, SelectionKey.OP_WRITE, origin);
            }
            at += count;
        }
    }

    private Line next() throws IOException, ProcessGoneException {
        long asked = System.nanoTime();
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (byte next = filled().get(); next != '\n'; next = filled().get()) {
            line.write(next);
        }
        timeout.answered(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - asked));
        JsonNode fields = JSON.readTree(line.toByteArray());
        byte[] bytes =
                new byte[fields.path("bytes").isInt() ? fields.get("bytes").intValue() : 0];
        for (int at = 0; at < bytes.length; ) {
            int count = Math.min(filled().remaining(), bytes.length - at);
            arrived.get(bytes, at, count);
            at += count;
        }
        return new Line(fields, bytes);
    }

    /** Blocks until the receive buffer has at least one byte, and returns it. */
    private ByteBuffer filled() throws IOException, ProcessGoneException {
        while (!arrived.hasRemaining()) {
            int count = channel.read(arrived.clear());
            arrived.flip();
            if (count < 0) {
                throw new ProcessGoneException(origin.ending());
            }
            if (count == 0) {
                timeout.await(channel, SelectionKey.OP_READ, origin);
            }
        }
        return arrived;
    }

    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
