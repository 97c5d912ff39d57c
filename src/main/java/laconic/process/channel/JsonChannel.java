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

/** The channel to one process: a line of JSON for each question and for each answer. A line's field {@code bytes} announces bytes after it.
 * A script may give a measurement the name of any field, so a field counts by its type: measurements are floats. */
public final class JsonChannel implements Closeable {

    /** A line, and the bytes after it. */
    public record Line(JsonNode fields, byte[] bytes) {}

    /** Takes the lines that come before an answer. */
    @FunctionalInterface
    public interface Listener {

        /** Returns the reply where the process waits for one, else null. */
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

    /**
     * The answer to a question.
     *
     * @throws ProcessException if it is an error. The process ends then, unless the error has an exit code
     */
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
        } catch (IOException e) { // as when it was killed between two questions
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

    /** In pieces: the JDK copies all that it is given before each attempt. */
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

    /** The buffer, with at least one byte. */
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
