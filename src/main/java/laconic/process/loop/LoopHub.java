package laconic.process.loop;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import laconic.coding.Chunks;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeWrapper;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Timer;
import laconic.process.RemoteCalls;
import laconic.process.channel.JsonChannel;
import laconic.process.channel.ScriptExit;
import laconic.process.vector.Parameters;
import laconic.process.vector.Precision;
import laconic.store.OpenFile;

/**
 * Wraps the server or coordinator of a run with training loops, to relay the workers' {@link RemoteCalls} and end their scripts. The run
 * finishes when every script has received the final model and has exited.
 */
public final class LoopHub extends NodeWrapper {

    /** Call to the hub: returns a range of the final model. Arguments: first coordinate, length, and a {@link Precision} or none for float32. */
    static final String MODEL = "model";

    /** Call to the hub: fails the run, because the script cannot be trained. The argument is the reason. */
    static final String REFUSE = "refuse";

    /**
     * Call to a worker: exports its newest model. Arguments: the last model file's round, and the number of rounds. The result is the
     * model's round and the file's number of chunks.
     */
    static final String EXPORT = "export";

    /** Call to the exporting worker: returns the chunk with the given number. */
    static final String CHUNK = "chunk";

    /**
     * Call to a worker: finishes its script, and returns a {@link ScriptExit}. Arguments: the number of rounds, and whether the worker's
     * replica is the final model.
     */
    static final String END = "end";

    /** Call to the hub: the caller has a checkpoint of the given round. */
    static final String KEPT = "kept";

    /** Like {@link #END} for a run without a result: the script exits at once. */
    static final String ABORT = "abort";

    private final Plan plan;
    private final int workersMin;
    private final RemoteCalls calls;
    private final LinkClock link = new LinkClock();
    private final TimeMeter meter;
    private final Noticeboard board;
    private final boolean everyModel;
    private long rounds;
    private long modelRound;
    private long lowTurnoutRounds;
    private Report.RoundClosed firstLowTurnout;
    private Report.Finished end;
    /** Whether the newest evaluation was of a worker's replica. */
    private boolean evaluatedReplica;

    /**
     * @param workersMin the workers that suffice to train
     * @param process a number that no other hub of this run has
     * @param everyModel whether each evaluation produces a model file
     */
    public LoopHub(Node hub, Plan plan, int workersMin, long process, boolean everyModel) {
        super(hub);
        this.workersMin = workersMin;
        this.everyModel = everyModel;
        this.plan = plan;
        calls = new RemoteCalls(plan, plan.hub(), process, this::answer);
        Pace pace = new Pace(plan.n(), text -> host().report(
                        new Report.Script(Report.Script.Kind.UNDERSTOOD, plan.hub(), rounds, 0, text)));
        board = new Noticeboard(plan.n(), pace);
        meter = new TimeMeter(
                plan.n(),
                link,
                pace::takeHeld,
                this::nanos,
                (worker, topic) -> calls.call(worker, topic, JsonChannel.NO_BYTES));
    }

    private CompletableFuture<byte[]> answer(String topic, byte[] argument) {
        if (topic.equals(Note.TOPIC)) {
            byte[] answer = board.answer(argument, nanos());
            meter.setDealt(board.deals());
            return CompletableFuture.completedFuture(answer);
        }
        if (topic.equals(REFUSE)) {
            finish(new Report.Finished(
                    Report.Outcome.FAILED, new String(argument, StandardCharsets.UTF_8), new double[0]));
        }
        String[] words = topic.split(" ");
        if (words[0].equals(KEPT) && end == null) {
            node.onCheckpoint(Long.parseLong(words[1]), this);
        }
        if (!words[0].equals(MODEL) || end == null || end.ranges().length() == 0) {
            return CompletableFuture.completedFuture(null);
        }
        int from = Integer.parseInt(words[1]);
        int count = Integer.parseInt(words[2]);
        Precision precision = words.length > 3 ? Precision.valueOf(words[3]) : Precision.FLOAT32;
        return CompletableFuture.completedFuture(precision.encode(Parameters.of(end.ranges()), from, count));
    }

    @Override
    public void onStart(Outbox out) {
        calls.onStart(out);
        meter.onStart(out);
        super.onStart(out);
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        on(out, () -> {
            if (!calls.onMessage(from, message, out) && end == null) {
                link.note(from, message, false, out.nanos());
                node.onMessage(from, message, this);
            }
        });
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        on(out, () -> {
            if (timer.equals(TimeMeter.POLL) && end == null) {
                meter.onTimer(rounds, out);
                board.warnOfBatches(this::warn);
            } else if (!calls.onTimer(timer, out) && end == null) {
                node.onTimer(timer, this);
            }
        });
    }

    @Override
    public void onPeers(BitSet reachable, Outbox out) {
        on(out, () -> {
            calls.onPeers(reachable);
            board.onPeers(reachable);
            if (end == null) {
                node.onPeers(reachable, this);
            }
        });
    }

    @Override
    protected void on(Outbox out, Runnable event) {
        super.on(out, event);
        calls.flush(out);
    }

    @Override
    public void report(Report report) {
        if (report instanceof Report.Finished finished) {
            finish(finished);
            return;
        }
        if (report instanceof Report.ModelFile file) {
            modelRound = file.round();
        } else if (report instanceof Report.Evaluated evaluated) {
            meter.fill(evaluated.row());
        } else if (report instanceof Report.RoundClosed closed) {
            rounds = closed.round() + 1;
            if (closed.missed()
                    && 2 * Arrays.stream(closed.responders()).distinct().count()
                            <= Math.min(workersMin, closed.participants())) {
                lowTurnoutRounds++;
                firstLowTurnout = firstLowTurnout == null ? closed : firstLowTurnout;
            }
        }
        host().report(report);
    }

    private void finish(Report.Finished finished) {
        if (end != null) {
            return;
        }
        boolean areAllRetired =
                finished.isDeserted() && board.tally() != null && board.tally().isRetired();
        end = areAllRetired
                ? finished.with(Report.Outcome.DIVERGED, "the weights of every worker were not finite three times")
                : finished;
        meter.report(rounds, host());
        if (lowTurnoutRounds > 0 && !board.deals()) {
            warn(
                    "At most half of the workers trained in " + lowTurnoutRounds + " of " + rounds
                            + " rounds, first in round "
                            + firstLowTurnout.round() + " (only " + Arrays.toString(firstLowTurnout.responders())
                            + "), so the model follows their data."
                            + " The others were lost or late, or had ended: by break, or because only they call run.average().");
        }
        if (end.outcome() == Report.Outcome.STOPPED) {
            endScripts(END + " " + modelRound + " " + evaluatedReplica);
        } else if (end.outcome() == Report.Outcome.FAILED || !everyModel) {
            saveNewestModel(0);
        } else {
            endScripts(ABORT);
        }
    }

    /** Requests a model file from each worker in turn. A worker may have a round that this hub does not know, as with slices. */
    private void saveNewestModel(int worker) {
        if (worker == plan.n()) {
            endScripts(ABORT);
            return;
        }
        calls.call(worker, EXPORT + " " + modelRound + " " + rounds, JsonChannel.NO_BYTES)
                .thenAccept(bytes -> {
                    if (bytes == null) {
                        saveNewestModel(worker + 1);
                    } else {
                        ByteBuffer offer = ByteBuffer.wrap(bytes);
                        fetch(worker, offer.getLong(), 0, offer.getInt(), OpenFile.temporary());
                    }
                });
    }

    private void fetch(int worker, long round, int index, int count, Chunks.Spool file) {
        if (index == count) {
            host().report(new Report.ModelFile(round, file.chunks()));
            endScripts(ABORT);
            return;
        }
        calls.call(worker, CHUNK + " " + index, JsonChannel.NO_BYTES).thenAccept(chunk -> {
            if (chunk == null) {
                saveNewestModel(worker + 1);
            } else {
                file.append(chunk);
                fetch(worker, round, index + 1, count, file);
            }
        });
    }

    private void endScripts(String topic) {
        List<CompletableFuture<byte[]>> exits = IntStream.range(0, plan.n())
                .mapToObj(worker -> calls.call(worker, topic, JsonChannel.NO_BYTES))
                .toList();
        CompletableFuture.allOf(exits.toArray(CompletableFuture[]::new)).thenRun(() -> {
            List<String> errors = new ArrayList<>();
            for (int worker = 0; worker < plan.n(); worker++) {
                conclude(worker, exits.get(worker).join(), errors);
            }
            board.warnOfBatches(this::warn);
            if (board.tally() != null) {
                host().report(new Report.Script(
                        Report.Script.Kind.PROGRESS,
                        plan.hub(),
                        rounds,
                        0,
                        board.tally().text()));
            }
            boolean failed = end.outcome() == Report.Outcome.STOPPED && !errors.isEmpty();
            long present = exits.stream().filter(exit -> exit.join() != null).count();
            host().report(failed ? end.failed(errors.get(0)) : withEarlyEnds(present));
        });
    }

    /** The run has ended early if all its scripts have. If only some have, the others have trained to the end. */
    private Report.Finished withEarlyEnds(long scripts) {
        SortedMap<Integer, String> early = board.early();
        if (early.isEmpty() || !end.isDeserted()) {
            return end;
        }
        if (early.size() >= scripts || end.reason().startsWith("worker ") && !board.deals()) {
            return end.endedEarly(early.get(early.firstKey()));
        }
        early.forEach((worker, why) -> warn("Worker " + worker + " has ended before the others: " + why + "."));
        return end;
    }

    private void conclude(int worker, byte[] answer, List<String> errors) {
        if (answer == null) {
            if (end.outcome() == Report.Outcome.STOPPED
                    && end.absent().stream().noneMatch(each -> each.node() == worker)) {
                warn("Worker " + worker + " was missing at the end, and its script did not get the final model.");
            }
            return;
        }
        ScriptExit exit = ScriptExit.of(answer);
        if (exit.code() != 0) {
            host().report(new Report.Script(Report.Script.Kind.EXIT, worker, rounds, exit.code(), exit.error()));
        }
        if (!exit.error().isEmpty()) {
            errors.add("worker " + worker + ": " + exit.error());
        }
    }

    private void warn(String text) {
        host().report(new Report.Script(Report.Script.Kind.WARNING, plan.hub(), rounds, 0, text));
    }

    @Override
    public void recall(List<Row> rows) {
        rounds = rows.isEmpty() ? 0 : rows.get(rows.size() - 1).round();
        modelRound = everyModel ? rounds : 0;
        node.recall(rows);
    }

    @Override
    public boolean lacksNodes() {
        return end == null && node.lacksNodes();
    }

    /** Records the time of each message. */
    @Override
    public void send(int to, Message message) {
        if (message instanceof Message.EvaluationRequest request) {
            evaluatedReplica = !request.hasModel();
            meter.poll(); // The replies arrive while the worker evaluates, in time for the row.
        }
        link.note(to, message, true, nanos());
        host().send(to, message);
    }
}
