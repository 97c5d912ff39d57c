package laconic.script.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import laconic.process.Work;
import laconic.script.channel.DealChannel;
import laconic.script.channel.JsonChannel;
import laconic.script.channel.ProcessGoneException;
import laconic.script.channel.ProcessSource;
import laconic.script.channel.SideChannel;
import laconic.script.channel.Watchdog;
import laconic.script.vector.Parameters;
import laconic.script.vector.Precision;
import laconic.script.vector.SharedMemory;
import laconic.script.vector.StoredVector;

/** The connection to one script process, from handshake to close: its JSON channel, its shared memory and its model's description. */
final class ChannelSession {

    /** The only metric of a training loop that has left the run. No column can have this name. */
    static final String LEFT = "(left)";

    private static final int PROTOCOL = 1;
    private static final int LOOP_PROTOCOL = 5;
    private static final String SIDE = "side";
    private static final String DEALS = "deals";
    private static final float[] NONE = {};

    private final ProcessSource source;
    final JsonChannel lines;
    private final ScriptWork work = new ScriptWork();
    private SharedMemory memory;
    private VectorTransfer transfer;
    private ModelDescription model;
    /** Null for a served model, and for an attached process. */
    private SideChannel side;
    /** Null unless the script has {@code pace="own"}. */
    DealChannel deals;

    private ChannelSession(ProcessSource source, SocketChannel channel, Watchdog timeout, JsonChannel.Listener listener)
            throws IOException {
        this.source = source;
        lines = new JsonChannel(channel, source, timeout, (line, same) -> {
            if (line.fields().path("work").isTextual()) {
                work.onLine(line.fields());
                return null;
            }
            if (line.fields().has("copy")) {
                work.onCopy(line.fields());
                return transfer.onCopy(line.fields());
            }
            return listener.onProgress(line, same);
        });
    }

    /** Starts a process, and stops it again if the handshake fails. Unless {@code first} is null, also gets the initial parameters. */
    static ChannelSession open(
            ProcessSource source, ScriptSetup setup, Watchdog timeout, JsonChannel.Listener listener, StoredStart first)
            throws IOException, ProcessGoneException {
        timeout.onTraining(false);
        Path privateFolder = Files.createTempDirectory(source.folder(), "laconic-");
        Path file = privateFolder.resolve("vectors");
        try (Work _ = Work.begin("starting " + source)) {
            ChannelSession session =
                    new ChannelSession(source, source.connect(privateFolder, timeout), timeout, listener);
            try {
                session.begin(setup, file, first);
                return session;
            } catch (IOException | ProcessGoneException | RuntimeException e) {
                session.work.end();
                session.lines.close();
                throw e;
            }
        } catch (IOException | ProcessGoneException | RuntimeException e) {
            source.end(true);
            throw e;
        } finally {
            Files.deleteIfExists(file); // both ends have it open already
            Files.deleteIfExists(file.resolveSibling(SIDE));
            Files.deleteIfExists(file.resolveSibling(DEALS));
            Files.delete(privateFolder);
        }
    }

    private void begin(ScriptSetup setup, Path file, StoredStart first) throws IOException, ProcessGoneException {
        Map<String, Object> begin = new LinkedHashMap<>();
        begin.put("do", "begin");
        begin.put("protocol", PROTOCOL);
        begin.put("seed", setup.seed());
        begin.put("workers", setup.workers());
        begin.put("split", setup.split().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        begin.put("steps", setup.steps());
        begin.put("vectors", file.toString());
        if (setup.alpha() != null) { // An attached process with an older Python package does not know this field.
            begin.put("alpha", setup.alpha());
        }
        JsonNode begun = ask(begin, JsonChannel.NO_BYTES);
        long dimension = begun.get("dimension").longValue();
        long state = begun.get("state").longValue();
        int range = begun.path("range").intValue();
        if (range == 0 && Math.max(dimension, state) > ModelDescription.ARRAY_MAX) {
            throw new IOException("the model has " + dimension + " parameters and a state of " + state
                    + " numbers: a served model can have at most " + ModelDescription.ARRAY_MAX
                    + ", and a training loop with laconic.sync any number");
        }
        if (begun.path("loop").asBoolean() && begun.path("loop_protocol").asInt() != LOOP_PROTOCOL) {
            throw new IOException(
                    source + " has the Python package of another release: take the one that came with Laconic");
        }
        Precision precision = Precision.FLOAT32;
        if (setup.keepsFloat64() && begun.path("float64").asBoolean()) {
            ask(Map.of("do", "widen"), JsonChannel.NO_BYTES);
            precision = Precision.FLOAT64;
        }
        memory = new SharedMemory(file, range > 0 ? 2L * range : 2 * dimension + state, precision);
        work.expectCopies((long) range * precision.bytes(), dimension * precision.bytes());
        transfer = range > 0
                ? new VectorTransfer.ByRanges(memory, dimension, range, precision)
                : new VectorTransfer.Whole(memory, (int) dimension);
        model = ModelDescription.of(begun, precision, first == null ? null : start(first, begun, setup, precision));
        side = begun.path(SIDE).asBoolean() ? new SideChannel(file.resolveSibling(SIDE)) : null;
        deals = Files.exists(file.resolveSibling(DEALS)) ? new DealChannel(file.resolveSibling(DEALS)) : null;
    }

    /** The run's stored initial model, or else the process's own. */
    private StoredVector start(StoredStart disk, JsonNode begun, ScriptSetup setup, Precision precision)
            throws ProcessGoneException {
        long dimension = begun.get("dimension").longValue();
        if (!begun.path("loop").asBoolean()) {
            return transfer.start(this, new StoredVector(dimension, setup.range(), precision));
        }
        StoredVector stored = disk.find(begun.get("digest").textValue(), dimension, precision);
        return stored != null ? stored : transfer.start(this, disk.create(dimension, precision));
    }

    ModelDescription model() {
        return model;
    }

    JsonNode ask(Map<String, Object> request, byte[] bytes) throws ProcessGoneException {
        try (Work _ = ScriptWork.of(request)) {
            return lines.ask(request, bytes).fields();
        } finally {
            work.endCopy();
        }
    }

    /** As {@link ModelProcess#ask}, with {@code further} fields added to the request. */
    Map<String, Double> ask(
            ScriptRequest request, Map<String, Object> extraFields, Parameters x, float[] state, float[] into)
            throws ProcessGoneException {
        transfer.offer(x, state, into);
        Map<String, Object> fields = new LinkedHashMap<>(request.fields());
        fields.putAll(extraFields);
        JsonNode answer = ask(fields, request.bytes());
        transfer.collect(state, into);
        if (answer.path("left").isInt()) {
            return Map.of(LEFT, 1.0);
        }
        Map<String, Double> measured = new LinkedHashMap<>();
        answer.properties()
                .forEach(each -> measured.put(each.getKey(), each.getValue().doubleValue()));
        return measured;
    }

    /** As {@link SideChannel#ask}. Any thread may call this. */
    byte[] askSide(byte[] request) {
        return side == null ? null : side.ask(request);
    }

    void limitThreads(int threads) throws ProcessGoneException {
        ask(Map.of("do", "share", "threads", threads), JsonChannel.NO_BYTES);
    }

    /** Sends a training loop the final model, and waits for its script to exit. */
    void release(Parameters x, byte[] buffers, Map<String, Object> extraFields) throws ProcessGoneException {
        transfer.offer(x, NONE, NONE);
        Map<String, Object> end = new LinkedHashMap<>(extraFields);
        end.put("do", "end");
        end.put("stays", source.canRestart());
        ask(end, buffers);
        work.end();
        try (Work _ = Work.begin("waiting for " + source + " to exit")) {
            // A script that was still in its block reads the model again when it has left that block.
            lines.listenUntil(CompletableFuture.runAsync(source::awaitEnd, LoopProcesses.THREADS));
        }
        lines.drain(); // A trainer may have evaluated the final model.
    }

    /** Closes the channel, and makes the process exit. */
    void close(boolean atOnce) {
        work.end();
        try (SharedMemory mapped = memory) {
            lines.close();
            if (side != null) {
                side.close();
            }
            if (deals != null) {
                deals.close();
            }
            if (source.end(atOnce)) {
                mapped.free();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
