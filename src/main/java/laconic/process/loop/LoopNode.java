package laconic.process.loop;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import laconic.coding.Chunks;
import laconic.math.Ranges;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeFuture;
import laconic.node.NodeWrapper;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Tally;
import laconic.node.Timer;
import laconic.process.LoopSettings;
import laconic.process.ModelProcesses;
import laconic.process.RemoteCalls;
import laconic.process.TrainingLoop;
import laconic.process.channel.JsonChannel;
import laconic.process.channel.ScriptExit;
import laconic.process.deal.DealChannel;
import laconic.process.deal.Hand;
import laconic.process.vector.Parameters;

/** Wraps a worker or peer node that has a training loop, to carry the loop's {@link RemoteCalls} and reports and end its script. */
public final class LoopNode extends NodeWrapper {

    private static final long FINAL_MODEL_MINUTES = 10;

    private final ModelProcesses processes;
    private final int worker;
    private final Plan plan;
    private final LoopSettings settings;
    private final RemoteCalls calls;
    /** Script tasks that the hub waits for, not yet registered with the host. */
    private final List<CompletableFuture<?>> work = new ArrayList<>();

    private final LinkClock link = new LinkClock();

    private TrainingLoop loop;
    private boolean refused;
    private boolean isNoteOpen;
    private boolean isHubSilent;
    private Tally toldTally;
    /** Whether a slice on another node has sent anything. No slice learns of a process that returns after the last round. */
    private boolean knownToSlices;

    private volatile Chunks exported;
    /** Runs after each event. */
    private Runnable checkFinalModel = () -> {};

    public LoopNode(Node node, ModelProcesses processes, int worker, Plan plan, LoopSettings settings) {
        super(node);
        this.processes = processes;
        this.worker = worker;
        this.plan = plan;
        this.settings = settings;
        calls = new RemoteCalls(plan, worker, settings.process(), this::answer);
    }

    private CompletableFuture<byte[]> answer(String topic, byte[] argument) {
        String[] words = topic.split(" ");
        return switch (words[0]) {
            case LoopHub.END -> end(Long.parseLong(words[1]), Boolean.parseBoolean(words[2]));
            case LoopHub.ABORT -> awaited(loop.abort("").thenApply(ScriptExit::bytes));
            case LoopHub.EXPORT -> awaited(export(Long.parseLong(words[1]), Long.parseLong(words[2])));
            case LoopHub.CHUNK ->
                CompletableFuture.completedFuture(
                        exported == null
                                ? null
                                : exported.all().get(Integer.parseInt(words[1])).bytes());
            case TimeMeter.SPENT -> CompletableFuture.completedFuture(link.answer(loop.takeTimeSpent(), words));
            default -> loop.answer(topic, argument);
        };
    }

    private CompletableFuture<byte[]> export(long after, long rounds) {
        return newestModel(after, rounds).thenApply(this::offer);
    }

    /** Ends the script. The host waits for the reply itself: a wait for the script alone may end before the reply is ready. */
    private CompletableFuture<byte[]> end(long rounds, boolean fromReplica) {
        CompletableFuture<Parameters> model = finalModel(rounds, fromReplica);
        CompletableFuture<byte[]> reply = model.thenCompose(x -> end(x, rounds));
        model.thenRun(() -> awaited(reply));
        return reply;
    }

    /** A worker that came too late to train or to get the model counts as missing, and does not fail the run. */
    private CompletableFuture<byte[]> end(Parameters x, long rounds) {
        if (x == null) {
            return loop.abort("the final model did not arrive")
                    .thenApply(exit -> loop.hasTrained() ? exit.bytes() : null);
        }
        return loop.end(x, rounds, settings.checkpointsAtEnd()).thenApply(ScriptExit::bytes);
    }

    /** The final model: this worker's replica if the model file was made from a replica, else the hub's. Null if it does not arrive. */
    private CompletableFuture<Parameters> finalModel(long rounds, boolean fromReplica) {
        CompletableFuture<Ranges> own = new CompletableFuture<>();
        checkFinalModel = () -> {
            Ranges replica = fromReplica && !own.isDone() ? node.heldModel(rounds) : null;
            boolean slicesWillSend = fromReplica && settings.sliced() && (knownToSlices || !settings.returning());
            if (replica != null && settings.folder() != null && loop.hasTrained() && node.keepModel(rounds, this)) {
                loop.saveLastState(rounds);
            }
            if (replica != null || !slicesWillSend) {
                own.complete(replica);
            }
        };
        return own.orTimeout(FINAL_MODEL_MINUTES, TimeUnit.MINUTES)
                .thenCombine(processes.start(worker), (replica, started) -> replica)
                .thenCompose(replica -> replica != null
                        ? CompletableFuture.completedFuture(processes.runStart().plus(replica))
                        : loop.fetch(which -> calls.call(
                                        plan.hub(),
                                        LoopHub.MODEL + " " + which + " " + loop.precision(),
                                        JsonChannel.NO_BYTES))
                                .thenApply(z ->
                                        z == null ? null : processes.runStart().plus(z.values())))
                .exceptionally(e -> null);
    }

    private <T> CompletableFuture<T> awaited(CompletableFuture<T> result) {
        work.add(result);
        return result;
    }

    /** Exports this worker's newest model if it is later than round {@code after}. Uses the replica if the hub's last round has arrived. */
    private CompletableFuture<Report.ModelFile> newestModel(long after, long rounds) {
        Ranges replica = rounds > after && loop.hasTrained() ? node.heldModel(rounds) : null;
        return replica == null || replica.length() == 0
                ? loop.newestModel(after)
                : loop.export(rounds, processes.runStart().plus(replica));
    }

    /** The result of {@link LoopHub#EXPORT}. */
    private byte[] offer(Report.ModelFile model) {
        if (model == null) {
            return null;
        }
        exported = model.content();
        return ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(model.round())
                .putInt(exported.all().size())
                .array();
    }

    @Override
    public void onStart(Outbox out) {
        calls.onStart(out);
        super.onStart(out);
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        on(out, () -> {
            if (!calls.onMessage(from, message, out)) {
                knownToSlices |= from != plan.hub();
                link.note(from, message, false, out.nanos());
                node.onMessage(from, message, this);
            }
        });
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        on(out, () -> {
            if (!calls.onTimer(timer, out)) {
                node.onTimer(timer, this);
            }
        });
    }

    @Override
    public void onPeers(BitSet reachable, Outbox out) {
        on(out, () -> {
            loop.onReachable(Math.max(1, reachable.get(0, plan.n()).cardinality()));
            node.onPeers(reachable, this);
        });
    }

    /** Sends reports before handling the event, which may send a message that ends the run. */
    @Override
    protected void on(Outbox out, Runnable event) {
        if (loop == null) {
            loop = processes.loop(worker);
            loop.joinRun(calls, settings);
        }
        sendReports(out);
        String refusal = loop.refusal();
        if (refusal != null && !refused) {
            refused = true;
            calls.call(plan.hub(), LoopHub.REFUSE, refusal.getBytes(StandardCharsets.UTF_8));
            calls.flush(out);
        }
        super.on(out, event);
        if (mayLeave() && node.leave(this)) {
            loop.onLeft();
        }
        checkFinalModel.run();
        work.forEach(each -> out.wakeWhenDone(callback(each), RemoteCalls.FLUSH));
        work.clear();
        sendNote();
        Long checkpoint = loop.takeCheckpoint();
        if (checkpoint != null) {
            calls.call(plan.hub(), LoopHub.KEPT + " " + checkpoint, JsonChannel.NO_BYTES);
        }
        sendReports(out);
        calls.flush(out);
    }

    /** Only one note is under way at a time, so a slow link carries only the newest state. */
    private void sendNote() {
        if (isNoteOpen) {
            return;
        }
        byte[] post = loop.takePost();
        Tally tally = loop.tally();
        DealChannel deals = loop.deals();
        Map<Integer, Hand.Note> hands = deals == null ? Map.of() : deals.takeNotes(calls::wake);
        if (post == null && hands.isEmpty() && Objects.equals(tally, toldTally)) {
            return;
        }
        isNoteOpen = true;
        toldTally = tally;
        calls.call(plan.hub(), Note.TOPIC, Note.bytes(Note.of(worker, post, loop.earlyEnd(), tally, hands)))
                .thenAccept(reply -> {
                    Board board = Board.of(reply);
                    isNoteOpen = false;
                    isHubSilent = reply == null;
                    loop.onBoard(board.slowest(), board.effectiveWorkers());
                    if (deals != null) {
                        deals.onBoards(board.hands());
                    }
                });
    }

    /** A worker that went before the hub knows of its last steps would look like a lost one, and they would be trained again. */
    private boolean mayLeave() {
        DealChannel deals = loop.deals();
        return loop.isLeaving() && (deals == null || deals.isReported() || isHubSilent);
    }

    private void sendReports(Outbox out) {
        for (Report.Script report = loop.nextReport(); report != null; report = loop.nextReport()) {
            out.report(report);
        }
    }

    private static NodeFuture callback(CompletableFuture<?> work) {
        return new NodeFuture() {
            @Override
            public void whenDone(Runnable callback) {
                work.whenComplete((result, e) -> callback.run());
            }

            @Override
            public void await() {
                work.handle((result, e) -> result).join();
            }
        };
    }

    /** Records the time of each message. */
    @Override
    public void send(int to, Message message) {
        link.note(to, message, true, nanos());
        super.send(to, message);
    }
}
