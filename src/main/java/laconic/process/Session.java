package laconic.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** What one process and this end have in common, from its first answer to the end of the channel. */
record Session(Origin origin, Lines lines, SharedVectors vectors, Model model) {

    /** The only measurement of a loop that takes no further part. No column can have this name. */
    static final String LEFT = "(left)";

    private static final int PROTOCOL = 1;

    /** Has a new process begin. Where that fails, none is left. */
    static Session open(Origin origin, Setup setup, Patience patience, Lines.Listener listener)
            throws IOException, GoneException {
        Path own = Files.createTempDirectory(origin.folder(), "laconic-");
        Path file = own.resolve("vectors");
        try {
            Lines lines = new Lines(origin.connect(own, patience), origin, patience, listener);
            try {
                Map<String, Object> begin = new LinkedHashMap<>();
                begin.put("do", "begin");
                begin.put("protocol", PROTOCOL);
                begin.put("seed", setup.seed());
                begin.put("workers", setup.workers());
                begin.put("split", setup.split().name().toLowerCase(Locale.ROOT).replace('_', '-'));
                begin.put("steps", setup.steps());
                begin.put("vectors", file.toString());
                if (setup.alpha()
                        != null) { // An earlier package, in a process that was there already, does not know it.
                    begin.put("alpha", setup.alpha());
                }
                JsonNode begun = lines.ask(begin, Lines.NO_BYTES).fields();
                SharedVectors vectors = SharedVectors.open(
                        file,
                        begun.get("dimension").longValue(),
                        begun.get("state").longValue());
                return new Session(origin, lines, vectors, Model.of(begun, vectors));
            } catch (IOException | GoneException | RuntimeException e) {
                lines.close();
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

    /**
     * As {@link ModelProcess#ask}.
     *
     * @param further fields of the question
     */
    Map<String, Double> ask(Question question, Map<String, Object> further, float[] x, float[] state, float[] into)
            throws GoneException {
        vectors.write(x, state);
        Map<String, Object> fields = new LinkedHashMap<>(question.fields());
        fields.putAll(further);
        JsonNode answer = lines.ask(fields, question.bytes()).fields();
        if (into.length > 0) {
            vectors.readAnswer(into);
            vectors.readState(state);
        }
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
        lines.ask(Map.of("do", "keep"), Lines.NO_BYTES);
    }

    /** Has the process compute with so many threads at most. */
    void share(int threads) throws GoneException {
        lines.ask(Map.of("do", "share", "threads", threads), Lines.NO_BYTES);
    }

    /**
     * Tells a loop that the run is over, and waits until its script has ended.
     *
     * @param x the run's model; null where the process was asked about it last
     */
    void release(float[] x, byte[] buffers) throws GoneException {
        if (x != null) {
            vectors.write(x, new float[0]);
        }
        lines.ask(Map.of("do", "end"), buffers);
        origin.awaitEnd();
    }

    /** Hangs up, and sees to it that the process ends. */
    void close(boolean atOnce) {
        try (vectors) {
            lines.close();
            if (origin.end(atOnce)) {
                vectors.free();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
