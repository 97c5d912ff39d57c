package laconic.script.process;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import laconic.node.event.Gpus;
import laconic.node.event.Logged;
import laconic.node.event.RunEvent;
import laconic.node.event.Tally;
import laconic.node.event.Validation;
import laconic.node.event.WorkerNames;
import laconic.script.channel.JsonChannel;
import laconic.script.message.Note;
import laconic.script.message.SiteNote;
import laconic.script.message.TimeSpent.Figure;
import laconic.script.worker.BufferMean;
import laconic.script.worker.KeyedValues;
import laconic.script.worker.LoopCheckpoints;
import laconic.store.DamagedFiles;

/** Thread-safe store of the values, buffers, timings and user notices that a training loop has published. It outlives the process. */
final class PublishedState {

    /** A loop that stays idle this long after a lookup began is not sampled in this round, and will publish nothing. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Lower than every round. */
    private static final long NO_ROUND = -2;

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long POLL_MILLIS = 10;
    private static final long BUSY = Long.MIN_VALUE;

    private final KeyedValues<byte[]> values = new KeyedValues<>();
    /** Keyed by completed rounds. A worker is at most one round ahead of those that wait for it. */
    private final ConcurrentNavigableMap<Long, byte[]> buffers = new ConcurrentSkipListMap<>();

    final Queue<RunEvent> notices = new ConcurrentLinkedQueue<>();
    /** The loop's next round. A method with a dense start begins with round -1. */
    volatile long rounds = -1;

    private volatile long idleSince = BUSY;
    /** Whether the others train without this loop, and so must not wait for it. */
    volatile boolean away;

    // The last lines with a round's times, and with the loop's position.
    final AtomicReference<JsonNode> times = new AtomicReference<>();

    /** Whether a process has completed a round with steps. */
    volatile boolean hasStepped;

    volatile JsonNode position = NullNode.instance;

    /** Whether the script's refusal is about the whole run, and not about this machine. */
    volatile boolean refusesRun;

    /** The last position of a script that has died, until its new process has told what it skips; else null. */
    private volatile JsonNode lostAt;

    /** Until the node takes them. */
    final AtomicReference<Logged> logged = new AtomicReference<>(Logged.NONE);

    private volatile boolean evaluates;
    private volatile String earlyEnd;
    private volatile Tally tally;
    private volatile String siteName;
    volatile SiteNote site;
    volatile List<Gpus.Gpu> gpus = List.of();
    volatile Runnable onDeparted = () -> {};
    volatile Runnable onKept = () -> {};
    volatile Consumer<String> onUnkept = error -> {};
    volatile Runnable onFirstJump = () -> {};
    volatile Consumer<String> onUnsaved = sentence -> {};
    final LoopCheckpoints checkpoints = new LoopCheckpoints();

    /** The position in a line, or else its counts. */
    static Map<Figure, Double> figures(JsonNode line, boolean ofPosition) {
        Map<Figure, Double> figures = new TreeMap<>();
        for (Figure each : Figure.values()) {
            JsonNode value = line.get(each.name().toLowerCase(Locale.ROOT));
            if (value != null && each.isPosition() == ofPosition) {
                figures.put(each, value.doubleValue());
            }
        }
        if (!ofPosition && line.has("loss")) {
            figures.put(Figure.LOSS_SUM, line.get("loss").doubleValue() * figures.get(Figure.STEPS));
            figures.put(Figure.LOSS_STEPS, figures.get(Figure.STEPS));
        }
        return figures;
    }

    /** @param machine null for none */
    Note.Status status(String machine) {
        WorkerNames.Name name = machine == null && siteName == null ? null : new WorkerNames.Name(machine, siteName);
        return new Note.Status(checkpoints.newest().round(), checkpoints.jump(), earlyEnd, tally, name);
    }

    /** A script that has taken its last step has none to skip. */
    void onRestart() {
        lostAt = lostAt == null && tally == null ? position : lostAt;
    }

    /** The field that tells a new process where the last one was. */
    Map<String, Object> fieldsOfRestart() {
        JsonNode at = lostAt;
        return at == null ? Map.of() : Map.of("lost_at", at.isNull() ? Map.of() : at);
    }

    /** The training is over. A script that is still on its way back has skipped all further steps. */
    void onEnd(int worker) {
        JsonNode at = lostAt;
        if (at != null) {
            int end = RunEvent.Skipped.END;
            double epoch = at.path("epoch").asDouble();
            notices.add(new RunEvent.Skipped(worker, at.path("step").asLong(), end, epoch, end));
        }
    }

    /** Records a progress line of the loop. */
    void onProgress(JsonChannel.Line line) {
        JsonNode fields = line.fields();
        position = fields.has("step") ? fields : position;
        if (fields.has("publish") && fields.has("round")) {
            long round = fields.get("round").longValue();
            buffers.put(round, line.bytes());
            buffers.tailMap(round, false).clear(); // The run has returned to a checkpoint.
            while (buffers.size() > 2) {
                buffers.pollFirstEntry();
            }
        } else if (fields.has("publish")) {
            values.put(
                    fields.get("publish").textValue(),
                    line.bytes(),
                    fields.path("brief").asBoolean());
        } else if (fields.has("trained")) {
            times.set(fields);
            hasStepped |= fields.path("steps").asLong() > 0;
        } else if (fields.has("logged")) {
            logged.accumulateAndGet(loggedIn(fields.get("logged")), Logged::plus);
        } else if (fields.has("kept")) {
            onKept.run();
            checkpoints.onKept(new LoopCheckpoints.Kept(
                    fields.get("kept").longValue(), fields.get("kept_step").longValue()));
        } else if (fields.has("unkept")) {
            onUnkept.accept(fields.get("unkept").textValue());
            checkpoints.onFailure(
                    fields.get("round").longValue(), fields.get("unkept").textValue());
        } else if (fields.has("tally")) {
            tally = JSON.convertValue(fields.get("tally"), Tally.class);
        } else if (fields.has("skips")) {
            lostAt = null;
            notices.addAll(List.of(JSON.convertValue(fields.get("skips"), RunEvent.Skipped[].class)));
        } else if (fields.has("refuses_run")) {
            refusesRun = true;
        } else if (fields.has("accident")) {
            notices.add(new RunEvent.Accident(fields.get("is_set_aside").booleanValue()));
        } else if (fields.has("evaluates")) {
            setEvaluates(fields.get("evaluates").asBoolean());
        } else if (fields.has("jump")) {
            if (checkpoints.onJump(fields.get("jump").longValue())) {
                onFirstJump.run();
            }
        } else if (fields.has("site_note")) {
            site = JSON.convertValue(fields.get("site_note"), SiteNote.class);
        } else if (fields.has("gpus")) {
            gpus = List.of(JSON.convertValue(fields.get("gpus"), Gpus.Gpu[].class));
        } else if (fields.has("site_name")) {
            siteName = fields.get("site_name").textValue();
        } else if (fields.has("early")) {
            earlyEnd = fields.get("early").textValue();
        } else if (fields.has("understood")) {
            notices.add(new RunEvent.Understood(fields.get("understood").textValue()));
        } else if (fields.has("remark")) {
            notices.add(new RunEvent.Remark(fields.get("remark").textValue()));
        } else if (fields.has("warning")) {
            notices.add(new RunEvent.Warning(fields.get("warning").textValue()));
        } else if (fields.has("unsaved")) {
            notices.add(new RunEvent.Warning(fields.get("unsaved").textValue()));
            onUnsaved.accept(fields.get("unsaved").textValue());
        } else if (fields.has("lost_state")) {
            notices.add(new RunEvent.LostState(fields.get("lost_state").textValue()));
        } else if (fields.has("damaged")) {
            DamagedFiles.name(Path.of(fields.get("damaged").textValue()));
        } else if (fields.has("validated")) {
            double accuracy = fields.path("accuracy").asDouble(Double.NaN);
            notices.add(new Validation(
                    fields.get("validated").longValue(), fields.get("loss").doubleValue(), accuracy));
        } else if (fields.has("departed")) {
            onDeparted.run();
        }
    }

    /** Each name has a list of values, and each value is a list of its step, its sum and its count. */
    private static Logged loggedIn(JsonNode byName) {
        Map<String, List<Logged.Value>> all = new TreeMap<>();
        for (Map.Entry<String, JsonNode> name : byName.properties()) {
            for (JsonNode value : name.getValue()) {
                all.computeIfAbsent(name.getKey(), absent -> new ArrayList<>())
                        .add(new Logged.Value(
                                value.get(0).longValue(),
                                value.get(1).doubleValue(),
                                value.get(2).longValue()));
            }
        }
        return new Logged(all);
    }

    boolean evaluates() {
        return evaluates;
    }

    void setEvaluates(boolean isOn) {
        if (isOn != evaluates) {
            evaluates = isOn;
            notices.add(new RunEvent.Evaluates(isOn));
        }
    }

    void markBusy() {
        idleSince = BUSY;
    }

    void markIdle() {
        idleSince = System.nanoTime();
    }

    /** A published value; null for none. Waits while the loop may still publish it in {@code round}; never for {@link #NO_ROUND}. */
    CompletableFuture<byte[]> value(String key, long round) {
        return awaited(() -> values.get(key), round);
    }

    /**
     * The buffers after {@code round} rounds, or the nearest ones, in {@link BufferMean}'s format; null if there are none.
     *
     * @param waits whether to wait for a loop that has just started and may still publish them
     */
    CompletableFuture<byte[]> buffers(long round, boolean waits) {
        Supplier<byte[]> lookup = () -> {
            Map.Entry<Long, byte[]> nearest = buffers.floorEntry(round);
            nearest = nearest == null ? buffers.firstEntry() : nearest;
            return nearest == null ? null : BufferMean.withRound(Math.min(round, nearest.getKey()), nearest.getValue());
        };
        return awaited(lookup, waits ? round : NO_ROUND);
    }

    private CompletableFuture<byte[]> awaited(Supplier<byte[]> value, long round) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        poll(value, round, System.nanoTime(), result);
        return result;
    }

    private void poll(Supplier<byte[]> value, long round, long startNanos, CompletableFuture<byte[]> result) {
        long since = idleSince;
        long now = System.nanoTime();
        boolean expired =
                away || rounds > round || since != BUSY && Math.min(now - since, now - startNanos) > IDLE_NANOS;
        byte[] found = value.get();
        if (found != null || expired) {
            result.complete(found);
        } else {
            CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> poll(value, round, startNanos, result));
        }
    }
}
