package laconic.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** What one process and this end have in common, from its first answer to the end of the channel. */
final class Session {

    /** The only measurement of a loop that takes no further part. No column can have this name. */
    static final String LEFT = "(left)";

    private static final int PROTOCOL = 1;
    private static final float[] NONE = {};

    private final Origin origin;
    private final Lines lines;
    private SharedMemory memory;
    private Transfer transfer;
    private Model model;

    private Session(Origin origin, SocketChannel channel, Patience patience, Lines.Listener listener)
            throws IOException {
        this.origin = origin;
        lines = new Lines(
                channel,
                origin,
                patience,
                (line, same) -> line.fields().has("copy") ? transfer.hears(line.fields()) : listener.hears(line, same));
    }

    /**
     * Has a new process begin. Where that fails, none is left.
     *
     * @param first whether its model's start is needed
     */
    static Session open(Origin origin, Setup setup, Patience patience, Lines.Listener listener, boolean first)
            throws IOException, GoneException {
        Path own = Files.createTempDirectory(origin.folder(), "laconic-");
        Path file = own.resolve("vectors");
        try {
            Session session = new Session(origin, origin.connect(own, patience), patience, listener);
            try {
                session.begin(setup, file, first);
                return session;
            } catch (IOException | GoneException | RuntimeException e) {
                session.lines.close();
                throw e;
            }
        } catch (IOException | GoneException | RuntimeException e) {
            origin.end(true);
            throw e;
        } finally {
            Files.deleteIfExists(file); // both have it open, and nobody else needs it
            Files.delete(own);
        }
    }

    private void begin(Setup setup, Path file, boolean first) throws IOException, GoneException {
        Map<String, Object> begin = new LinkedHashMap<>();
        begin.put("do", "begin");
        begin.put("protocol", PROTOCOL);
        begin.put("seed", setup.seed());
        begin.put("workers", setup.workers());
        begin.put("split", setup.split().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        begin.put("steps", setup.steps());
        begin.put("vectors", file.toString());
        if (setup.alpha() != null) { // An earlier package, in a process that was there already, does not know it.
            begin.put("alpha", setup.alpha());
        }
        JsonNode begun = ask(begin, Lines.NO_BYTES);
        long dimension = begun.get("dimension").longValue();
        long state = begun.get("state").longValue();
        if (Math.max(dimension, state) > Model.DIMENSION_MAX) {
            throw new IOException("the model has " + dimension + " parameters and a state of " + state
                    + " numbers: at most " + Model.DIMENSION_MAX + " are possible");
        }
        int range = begun.path("range").intValue();
        memory = new SharedMemory(file, range > 0 ? 2L * range : 2 * dimension + state);
        transfer = range > 0
                ? new Transfer.ByRanges(memory, (int) dimension, range)
                : new Transfer.Whole(
                        memory, (int) dimension, (int) Math.max(setup.range(), dimension / Setup.RANGES_MAX));
        model = Model.of(begun, first ? transfer.start(this) : null);
    }

    Lines lines() {
        return lines;
    }

    Model model() {
        return model;
    }

    JsonNode ask(Map<String, Object> question, byte[] bytes) throws GoneException {
        return lines.ask(question, bytes).fields();
    }

    /**
     * As {@link ModelProcess#ask}.
     *
     * @param further fields of the question
     */
    Map<String, Double> ask(Question question, Map<String, Object> further, Point x, float[] state, float[] into)
            throws GoneException {
        transfer.offer(x, state, into);
        Map<String, Object> fields = new LinkedHashMap<>(question.fields());
        fields.putAll(further);
        JsonNode answer = ask(fields, question.bytes());
        transfer.collect(state, into);
        if (answer.path("left").isInt()) {
            return Map.of(LEFT, 1.0);
        }
        Map<String, Double> measured = new LinkedHashMap<>();
        answer.properties()
                .forEach(each -> measured.put(each.getKey(), each.getValue().doubleValue()));
        return measured;
    }

    /** Has a loop save what it needs from its past, beside a checkpoint of the run. */
    void keep() throws GoneException {
        ask(Map.of("do", "keep"), Lines.NO_BYTES);
    }

    /** Has the process compute with so many threads at most. */
    void share(int threads) throws GoneException {
        ask(Map.of("do", "share", "threads", threads), Lines.NO_BYTES);
    }

    /** Tells a loop that the run is over with this model, and waits until its script has ended. */
    void release(Point x, byte[] buffers) throws GoneException {
        transfer.offer(x, NONE, NONE);
        ask(Map.of("do", "end"), buffers);
        origin.awaitEnd();
    }

    /** Hangs up, and sees to it that the process ends. */
    void close(boolean atOnce) {
        try (SharedMemory mapped = memory) {
            lines.close();
            if (origin.end(atOnce)) {
                mapped.free();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
