package laconic.script.worker;

import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import laconic.compress.coding.Chunks;
import laconic.math.Ranges;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeFuture;
import laconic.node.NodeWrapper;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Timer;
import laconic.node.WorkerDisk;
import laconic.node.gossip.LoopPeerNode;
import laconic.node.gossip.PeerCalls;
import laconic.script.message.LinkClock;
import laconic.script.message.LoopRequest;
import laconic.script.message.Note;
import laconic.script.message.RemoteCalls;
import laconic.script.message.RemotePeers;
import laconic.script.message.ScriptExit;

/** Wraps a worker or peer node that has a training loop, to carry the loop's {@link RemoteCalls} and reports and end its script. */
public final class LoopNode extends NodeWrapper {

    private static final Timer TICK = new Timer(Timer.Cause.CALL, 2);
    private static final Timer NO_FINAL_MODEL = new Timer(Timer.Cause.CALL, 3);
    private static final long TICK_NANOS = 500_000_000;
    private static final long FINAL_MODEL_NANOS = 600_000_000_000L;

    /** Between two notes the slowest link can carry so many bits. A note then takes about a twentieth of that link. */
    private static final double NOTE_GAP_BITS = 50_000;

    /** A shorter gap would save little. After a much longer one the dealer would take the worker for silent. */
    private static final double NOTE_GAP_SECONDS_MIN = 0.15;

    private static final double NOTE_GAP_SECONDS_MAX = 1.2;

    private final BiFunction<Node, RemoteCalls, Loop> connect;
    private final Plan plan;
    private final boolean isSliced;
    private final RemoteCalls calls;
    private final LinkClock link = new LinkClock();
    private final LoggedOutbox logged = new LoggedOutbox();

    /** What the script's side has left for this node's next event. */
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    private final CompletableFuture<Ranges> finalReplica = new CompletableFuture<>();

    /** Null unless the worker gossips in fragments. */
    private final LoopPeerNode peer;

    private Loop loop;
    private boolean refused;
    private boolean isNoteOpen;
    private long noteGapNanos;
    private long noteNanos;
    private boolean isHubSilent;
    private Note.Status told = Note.Status.NONE;

    /** False where an alarm has no effect, as in {@code laconic simulate}. */
    private boolean measures;

    private boolean isMeterDue;
    private double roundTrip = Double.NaN;
    private long arrivedRound = -1;

    /** No slice learns of a process that returns after the last round. */
    private boolean knownToSlices;

    /** Whether the last checkpoint is written. A further round would put the script's state ahead of that checkpoint. */
    private boolean isStopped;

    /** Whether the hub has ended the script without a final model. */
    private boolean isAborted;

    /** Null until the hub ends the run. */
    private LoopRequest.End ending;

    /**
     * @param process a number that no other process of this worker has
     * @param spools hold the model that a returning peer fetches
     * @param connect gives the worker's loop at the first event
     */
    public LoopNode(
            Node node,
            Plan plan,
            int worker,
            long process,
            boolean returning,
            boolean isSliced,
            Supplier<Chunks.Spool> spools,
            BiFunction<Node, RemoteCalls, Loop> connect) {
        super(node);
        this.plan = plan;
        this.isSliced = isSliced;
        this.connect = connect;
        knownToSlices = !returning;
        calls = new RemoteCalls(plan, worker, process, this::answer);
        peer = find(node, LoopPeerNode.class);
        if (peer != null) {
            peer.connect(new RemotePeers(calls, spools));
        }
    }

    private CompletableFuture<?> answer(int from, LoopRequest<?> request) {
        if (PeerAnswers.isForPeer(request, from == plan.hub())) {
            return answerAsPeer(request);
        }
        if (request instanceof LoopRequest.FinalModel it) {
            Ranges common = peer == null || ending == null ? null : peer.commonModel(ending.rounds());
            return CompletableFuture.completedFuture(
                    common == null ? null : RemoteCalls.model(0, common, it.isFloat64()));
        }
        if (from != plan.hub()) {
            return loop.peers().answer(request);
        }
        return switch (request) {
            case LoopRequest.CheckpointAll(boolean mayRefuse) -> loop.checkpointAll(mayRefuse);
            case LoopRequest.Export it -> {
                Ranges replica = it.rounds() > it.after() && loop.hasTrained() ? node.heldModel(it.rounds()) : null;
                yield asBulk(loop.export(it, replica == null || replica.length() == 0 ? null : replica));
            }
            case LoopRequest.CurrentModel _ ->
                awaited(loop.currentModel()
                        .thenApply(it -> it == null
                                ? null
                                : new LoopRequest.Bulk(it.step(), it.file().arrays())));
            case LoopRequest.SoundModel _ -> asBulk(loop.healthyModel());
            case LoopRequest.End _, LoopRequest.Abort _ -> answerWithExit(request);
            default -> throw new IllegalStateException("a worker does not expect " + request + " of the hub");
        };
    }

    private CompletableFuture<?> answerWithExit(LoopRequest<?> request) {
        isAborted |= request instanceof LoopRequest.Abort;
        isStopped |= isAborted && loop.site() != null; // The rounds may still go on.
        CompletableFuture<ScriptExit> exit = request instanceof LoopRequest.End it ? end(it) : awaited(loop.abort(""));
        return exit.thenApply(it -> it == null ? null : new LoopRequest.Ended(it, takeNote(null, true)));
    }

    private CompletableFuture<?> answerAsPeer(LoopRequest<?> request) {
        if (peer == null || isStopped && !(request instanceof LoopRequest.PeerModel)) {
            boolean declines = peer != null && request instanceof LoopRequest.PeerAverage;
            return CompletableFuture.completedFuture(declines ? PeerCalls.Averaged.DECLINED : null);
        }
        return PeerAnswers.answer(peer, request, this).thenApply(result -> {
            if (result != null && request instanceof LoopRequest.PeerAverage it) {
                loop.onCommonModel(it.tree().tick());
            }
            return result;
        });
    }

    private CompletableFuture<LoopRequest.Bulk> asBulk(CompletableFuture<Report.ModelFile> export) {
        return awaited(export.thenApply(file -> file == null
                ? null
                : new LoopRequest.Bulk(file.round(), file.content().arrays())));
    }

    /** A worker that came too late to train or to get the model counts as missing, and does not fail the run. */
    private CompletableFuture<ScriptExit> end(LoopRequest.End request) {
        ending = request;
        wakeAfter(FINAL_MODEL_NANOS + plan.modelNanos(), NO_FINAL_MODEL);
        CompletableFuture<Boolean> model =
                finalReplica.thenCompose(loop::takeFinalModel).exceptionally(e -> false);
        return model.thenCompose(hasArrived -> awaited(
                hasArrived
                        ? loop.end(request.rounds())
                        : loop.abort("the final model did not arrive")
                                .thenApply(exit -> loop.hasTrained() ? exit : null)));
    }

    private void lookForFinalModel() {
        Ranges replica = peer != null
                ? peer.commonModel(ending.rounds())
                : ending.isReplica() ? node.heldModel(ending.rounds()) : null;
        if ((replica != null || !isSliced)
                && loop.hasTrained()
                && (ending.isKept() || node.keepModel(ending.rounds(), this))) {
            loop.saveLastState(ending.rounds());
        }
        if (replica != null || !(ending.isReplica() && isSliced && knownToSlices)) {
            finalReplica.complete(replica);
        }
    }

    /** The result completes in an event of this node. Else a host that blocks might wake before the reply is ready. */
    private <T> CompletableFuture<T> awaited(CompletableFuture<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<?> done = task.handle((value, e) -> tasks.add(() -> result.complete(value)));
        tasks.add(() -> wakeWhenDone(callback(done), RemoteCalls.FLUSH));
        calls.wake();
        return result;
    }

    @Override
    public void onStart(Outbox out) {
        calls.onStart(out);
        out.alarm(TICK).run();
        super.onStart(out);
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        on(out, () -> {
            if (!calls.onMessage(from, message, out) && !isStopped) {
                knownToSlices |= from != plan.hub();
                isMeterDue |= message instanceof Message.EvaluationRequest; // in time for its row
                link.note(from, message, false, out.nanos());
                node.onMessage(from, message, this);
            }
        });
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        on(out, () -> {
            if (timer.equals(TICK)) {
                loop.onTick(faultNanos());
                measures = true;
                isMeterDue = true;
                wakeAfter(TICK_NANOS, TICK);
            } else if (timer.equals(NO_FINAL_MODEL)) {
                finalReplica.cancel(false);
            } else if (!calls.onTimer(timer, out) && !isStopped) {
                node.onTimer(timer, this);
            }
        });
    }

    /** Any thread may call this, also after the host has ended. The worker takes no part in later rounds. */
    @Override
    public synchronized long keepNewestModel() throws WorkerDisk.Failure {
        isStopped = true;
        calls.cutOff(); // A script that waits for another machine could not save its state.
        return ending == null ? node.keepNewestModel() : 0;
    }

    /** Sends reports before handling the event, which may send a message that ends the run. */
    @Override
    protected synchronized void on(Outbox out, Runnable event) {
        loop = loop == null ? connect.apply(this, calls) : loop;
        sendReports(out);
        String refusal = loop.refusal();
        if (refusal != null && !refused) {
            refused = true;
            calls.call(plan.hub(), new LoopRequest.Refuse(refusal));
            calls.flush(out);
        }
        super.on(out, event);
        if (mayLeave() && node.leave(this)) {
            loop.onLeft();
        }
        if (ending != null && !finalReplica.isDone()) {
            lookForFinalModel();
        }
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        if (!isNoteOpen && isNoteDue()) { // So a slow link carries only the newest state.
            sendNote();
        }
        sendReports(out);
        calls.flush(out);
    }

    private boolean isNoteDue() {
        Loop.Hands hands = loop.hands();
        return noteGapNanos == 0
                || nanos() - noteNanos >= noteGapNanos
                || hands == null
                || hands.isUrgent()
                || loop.isLeaving()
                || !told.equals(loop.status());
    }

    /** @param bitsPerSecond of the slowest link; NaN if unknown */
    private static long noteGapNanos(double bitsPerSecond) {
        double seconds = Math.min(NOTE_GAP_SECONDS_MAX, NOTE_GAP_BITS / bitsPerSecond);
        return seconds > NOTE_GAP_SECONDS_MIN ? (long) (1e9 * seconds) : 0;
    }

    /** Null if the note would have no news, unless it is the last one. */
    private Note takeNote(Loop.Hands hands, boolean isLast) {
        Note.Status before = told;
        told = loop.status();
        boolean mayEnd = isLast || !told.equals(before) || loop.isLeaving();
        isMeterDue |= isLast || !told.equals(before);
        Note.Meter meter = measures && isMeterDue
                ? new Note.Meter(loop.takeTimeSpent(), takeEffort(), link.take(arrivedRound), roundTrip, loop.gpus())
                : null;
        isMeterDue = false;
        Note note = new Note(
                told,
                hands == null ? Map.of() : hands.takeNotes(),
                loop.takeTimings(),
                meter,
                meter != null || isLast ? loop.site() : null,
                measures || isLast ? logged.take(loop, nanos(), mayEnd) : null);
        return isLast || !note.equals(new Note(before, Map.of(), null, null, null)) ? note : null;
    }

    private void sendNote() {
        Loop.Hands hands = loop.hands();
        Note note = takeNote(hands, false);
        if (note == null) {
            return;
        }
        isNoteOpen = true;
        noteNanos = nanos();
        if (note.timings() != null) {
            noteGapNanos = noteGapNanos(note.timings().links().slowest());
        }
        calls.call(plan.hub(), note).thenAccept(board -> {
            isNoteOpen = false;
            isHubSilent = board == null;
            if (board == null) {
                logged.putBack(note.logged());
            } else {
                roundTrip = (nanos() - noteNanos) / 1e9;
                arrivedRound = board.arrivedRound();
                loop.onBoard(board);
                Optional.ofNullable(hands).ifPresent(each -> each.onBoards(board.hands()));
            }
        });
    }

    /** A worker that went before the hub knows of its last steps would look like a lost one, and they would be trained again. */
    private boolean mayLeave() {
        Loop.Hands hands = loop.hands();
        return loop.isLeaving() && (hands == null || hands.isReported() || isHubSilent);
    }

    private void sendReports(Outbox out) {
        for (Report.Script report = loop.takeReport(); report != null; report = loop.takeReport()) {
            out.report(report);
        }
    }

    private static NodeFuture callback(CompletableFuture<?> work) {
        return new NodeFuture() {
            @Override
            public void whenDone(Runnable callback) {
                work.thenRun(callback);
            }

            @Override
            public void await() {
                work.join();
            }
        };
    }

    /** A script that the hub has ended has no answer for its open round. That is no news. */
    @Override
    public void report(Report report) {
        if (!(isAborted && report instanceof Report.Incident it && it.kind() == Report.Incident.Kind.DECLINED)) {
            super.report(report);
        }
    }

    /** Records the time of each message. */
    @Override
    public void send(int to, Message message) {
        link.note(to, message, true, nanos());
        super.send(to, message);
    }
}
