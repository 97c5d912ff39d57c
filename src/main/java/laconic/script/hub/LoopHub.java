package laconic.script.hub;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import laconic.compress.coding.Chunks;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeWrapper;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Timer;
import laconic.node.event.RunEvent;
import laconic.node.gossip.Coordinator;
import laconic.node.gossip.LoopCoordinatorNode;
import laconic.node.gossip.Spread;
import laconic.node.slice.SlicedHubNode;
import laconic.script.choice.Calibration;
import laconic.script.message.Board;
import laconic.script.message.KeptAtStop;
import laconic.script.message.LoopRequest;
import laconic.script.message.Note;
import laconic.script.message.RemoteCalls;
import laconic.script.message.RemotePeers;
import laconic.script.message.StepModel;

/**
 * Wraps the server or coordinator of a run with training loops, to relay the workers' {@link RemoteCalls} and end their scripts. The run
 * finishes when every script has received the final model and has exited.
 */
public final class LoopHub extends NodeWrapper {

    private static final Timer REPORT = new Timer(Timer.Cause.CALL, 2);
    private static final long REPORT_NANOS = 5_000_000_000L;
    private static final long REPORT_NANOS_MAX = 60_000_000_000L;

    /** The time between two reports of progress is the run's age divided by this. They get rarer, because the server stores them. */
    private static final int REPORTS = 200;

    private final Plan plan;
    private final LowTurnout turnout;
    private final RemoteCalls calls;
    private final ModelFiles files;
    private final Map<Integer, Long> kept = new HashMap<>();
    private final TimeMeter meter;
    private final Noticeboard board;
    private final SiteWatch sites;
    private final MixingWatch mixing;
    private final BitSet reachable = new BitSet();
    private final ModelBeforeJump earlier;
    private final PinnedModel pinned;
    private final boolean everyModel;
    private volatile BitSet restarting = new BitSet();
    private long rounds;
    private long modelRound;
    private volatile boolean hasStarted;
    private volatile Report.Finished end;

    /** Completes with true at a stop, or with false when the end is reported. */
    private final CompletableFuture<Boolean> isStopped = new CompletableFuture<>();

    /** The refusal that has ended the run; null for none. */
    private ScriptFailure refusal;

    /** The model of a failed run without steps. It waits for the exit codes, because a refusal must write no model. */
    private Report.ModelFile unchanged;

    /** Whether the newest evaluation was of a worker's replica. */
    private boolean evaluatedReplica;

    /**
     * @param workersMin the workers that suffice to train
     * @param process a number that no other hub of this run has
     * @param everyModel whether each evaluation produces a model file
     * @param calibration null unless the run chooses its settings
     */
    public LoopHub(
            Node hub,
            Plan plan,
            int workersMin,
            long process,
            boolean everyModel,
            Calibration calibration,
            Supplier<Chunks.Spool> spools) {
        super(hub);
        turnout = new LowTurnout(workersMin);
        this.everyModel = everyModel;
        this.plan = plan;
        calls = new RemoteCalls(
                plan, plan.hub(), process, (from, it) -> CompletableFuture.completedFuture(answer(from, it)));
        files = new ModelFiles(plan.n(), calls, spools);
        reachable.set(0, plan.n());
        meter = new TimeMeter(plan.n());
        sites = new SiteWatch(hub instanceof SlicedHubNode || hub instanceof LoopCoordinatorNode, this::tell);
        mixing = new MixingWatch(hub instanceof Coordinator peers ? peers::spread : () -> Spread.NONE, this::tell);
        board = new Noticeboard(plan.n(), meter, calibration, sites, mixing, this::tell);
        earlier = new ModelBeforeJump(
                board.losses(),
                worker -> files.fetch(worker, new LoopRequest.SoundModel()),
                file -> host().report(file),
                this::tell);
        pinned = new PinnedModel(hub, sites, this::export, file -> host().report(file));
        if (hub instanceof LoopCoordinatorNode coordinator) {
            coordinator.connect(new RemotePeers(calls, spools), process);
        }
    }

    private Object answer(int worker, LoopRequest<?> request) {
        if (!(request instanceof LoopRequest.ToHub<?> own)) {
            return null;
        }
        return switch (own) {
            case Note note -> onNote(worker, note);
            case LoopRequest.WantMean(long round) -> {
                if (node instanceof LoopCoordinatorNode peers) {
                    peers.wantMean(round);
                    yield true;
                }
                yield null;
            }
            case LoopRequest.Refuse(String reason) -> {
                if (end == null) {
                    refusal = new ScriptFailure(worker, reason);
                    finish(new Report.Finished(Report.Outcome.FAILED, reason, new double[0]));
                }
                yield null;
            }
            case LoopRequest.FinalModel(boolean isFloat64) ->
                end != null && end.ranges().length() > 0 ? RemoteCalls.model(0, end.ranges(), isFloat64) : null;
        };
    }

    private Board onNote(int worker, Note note) {
        if (!reachable.get(worker)) {
            // The cluster has removed this worker, but its link is back. No step of it would reach the model.
            return null;
        }
        Long round = note.status().kept();
        if (!round.equals(kept.put(worker, round)) && round > 0 && end == null) {
            node.onCheckpoint(round, this);
        }
        Board answer = board.answer(worker, lacksModel(worker) ? note.withoutHands() : note, nanos());
        if (end == null && !restarting.equals(board.restarting())) {
            restarting = board.restarting();
            node.onRestarting(restarting, this);
        }
        if (end == null) {
            followPin();
        }
        return answer;
    }

    /** Such a worker stays lost to the dealer. Else its ledger would be newer than its replica, and both may be all that survives. */
    private boolean lacksModel(int worker) {
        return end == null
                && board.deals()
                && !sites.exist()
                && node instanceof SlicedHubNode slices
                && slices.isCatchingUp(worker);
    }

    /** A run fails before its last evaluation if it can, because the continued run may end in an earlier round. */
    private void followPin() {
        if (!sites.pins()) {
            pinned.release();
        } else if (!pinned.exists()) {
            pinned.pin(() -> rounds);
        } else if (sites.hasFailed()) {
            finish(withoutSite());
        }
    }

    private Report.Finished withoutSite() {
        String reason = sites.lack() + ", so the run keeps the last model in which all sites took part"
                + " (continue it with all sites, or with --continue, fewer --members and all_sites=False in the script)";
        return new Report.Finished(Report.Outcome.FAILED, reason, new double[0]);
    }

    @Override
    public void onStart(Outbox out) {
        calls.onStart(out);
        hasStarted = true;
        out.alarm(REPORT).run();
        super.onStart(out);
    }

    @Override
    public void onMessage(int from, Message message, Outbox out) {
        on(out, () -> {
            if (!calls.onMessage(from, message, out) && end == null) {
                meter.link().note(from, message, false, out.nanos());
                node.onMessage(from, message, this);
            }
        });
    }

    @Override
    public void onTimer(Timer timer, Outbox out) {
        on(out, () -> {
            if (timer.equals(REPORT) && end == null) {
                board.report(nanos());
                earlier.onReport();
                wakeAfter(Math.max(REPORT_NANOS, Math.min(REPORT_NANOS_MAX, nanos() / REPORTS)), REPORT);
            } else if (!calls.onTimer(timer, out) && end == null) {
                node.onTimer(timer, this);
            }
        });
    }

    @Override
    public void onPeers(BitSet nodes, Outbox out) {
        on(out, () -> {
            reachable.clear();
            reachable.or(nodes);
            calls.onPeers(nodes);
            board.onPeers(nodes);
            if (end == null) {
                node.onPeers(nodes, this);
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
        boolean isPinned = sites.pins() && sites.lack() != null;
        switch (report) {
            case Report.Finished finished ->
                finish(finished.outcome() == Report.Outcome.STOPPED && isPinned ? withoutSite() : finished);
            case Report.ModelFile file -> {
                if (!isPinned) {
                    modelRound = file.round();
                    host().report(file);
                }
            }
            case Report.Evaluated evaluated -> {
                meter.fill(evaluated.row());
                host().report(evaluated);
            }
            case Report.RoundClosed closed -> {
                rounds = closed.round() + 1;
                turnout.onRound(closed);
                host().report(closed);
            }
            case Report.Checkpointed _, Report.Incident _, Report.Script _ -> host().report(report);
        }
    }

    private void finish(Report.Finished finished) {
        if (end != null) {
            return;
        }
        boolean areAllRetired =
                finished.isDeserted() && board.tally() != null && board.tally().isRetired();
        end = areAllRetired
                ? finished.with(
                        Report.Outcome.DIVERGED,
                        "the weights of every worker were not finite, or far too large, three times or more")
                : finished;
        if (!board.deals()) {
            turnout.warning(rounds).ifPresent(this::warn);
        }
        if (end.outcome() == Report.Outcome.STOPPED) {
            pinned.release();
            mixing.warnIfApart();
            if (sites.lack() != null) {
                warn(sites.lack() + ". The model may have forgotten these rows.");
            }
            boolean isKept = hasFinalModel() && node.keepModel(modelRound, this);
            endScripts(new LoopRequest.End(modelRound, evaluatedReplica, isKept));
        } else if (pinned.exists()) {
            pinned.onEnd().thenAccept(isWritten -> {
                if (!isWritten) {
                    warn("Only the checkpoint has the model that the run keeps: no worker could write its file.");
                }
                endScripts(new LoopRequest.Abort());
            });
        } else if (end.outcome() == Report.Outcome.FAILED || !everyModel) {
            saveNewestModel();
        } else {
            endScripts(new LoopRequest.Abort());
        }
    }

    private boolean hasFinalModel() {
        return end.cause() == Report.Finished.Cause.TRAINED && modelRound > 0;
    }

    /** A worker may have a round that this hub does not know, as with slices. */
    private void saveNewestModel() {
        export(all(), new LoopRequest.Export(modelRound, rounds)).thenAccept(newest -> {
            if (newest != null && meter.hasSteps()) {
                host().report(newest);
            } else {
                unchanged = newest;
            }
            endScripts(new LoopRequest.Abort());
        });
    }

    /** A script that starts again would answer only when it has loaded. */
    private CompletableFuture<Report.ModelFile> export(BitSet live, LoopRequest.Export request) {
        live.andNot(restarting);
        return files.exportLiveFirst(live, request);
    }

    private BitSet all() {
        BitSet all = new BitSet();
        all.set(0, plan.n());
        return all;
    }

    /** Any thread may call this. */
    public void watchTransfers(RemoteCalls.Watcher watcher) {
        calls.watchWith(watcher);
    }

    /** Whether the run is about to stop. Any thread may call this. */
    public void expectStop(boolean whether) {
        sites.expectStop(whether);
        board.expectStop(whether);
    }

    /** Whether the training is complete, so that the run only waits for its scripts. Any thread may call this. */
    public boolean isFinishing() {
        return end != null && end.outcome() == Report.Outcome.STOPPED;
    }

    /** A run either stops or ends. Returns false if its end is reported already. Otherwise none will be. Any thread may call this. */
    public boolean claimStop() {
        return isStopped.complete(true) || isStopped.join();
    }

    /**
     * Before a stop: what the first worker that answers {@link LoopRequest.CheckpointAll} has kept; null for nothing. Any thread may call this.
     *
     * @param mayRefuse as in {@link laconic.script.worker.Loop#checkpointAll}
     */
    public CompletableFuture<KeptAtStop> checkpointAll(boolean mayRefuse) {
        return checkpointAll(0, new LoopRequest.CheckpointAll(mayRefuse));
    }

    private CompletableFuture<KeptAtStop> checkpointAll(int worker, LoopRequest.CheckpointAll request) {
        return worker == plan.n() || !isRunning()
                ? CompletableFuture.completedFuture(null)
                : calls.call(worker, request)
                        .thenCompose(answer -> answer == null
                                ? checkpointAll(worker + 1, request)
                                : CompletableFuture.completedFuture(answer.kept()));
    }

    /** Before a stop: a worker's newest model; null for none, or if an earlier model is pinned. Any thread may call this. */
    public CompletableFuture<Report.ModelFile> newestModel() {
        return isRunning() && !pinned.exists()
                ? export(all(), new LoopRequest.Export(0, 0))
                : CompletableFuture.completedFuture(null);
    }

    /** As {@link laconic.script.worker.Loop#currentModel}, from the first worker that has one. Any thread may call this. */
    public CompletableFuture<StepModel> currentModel() {
        return isRunning() ? files.current() : CompletableFuture.completedFuture(null);
    }

    /** Any thread may call this. */
    public boolean isRunning() {
        return hasStarted && end == null;
    }

    private void endScripts(LoopRequest<LoopRequest.Ended> how) {
        earlier.beforeEnd().thenRun(() -> endScriptsNow(how));
    }

    private void endScriptsNow(LoopRequest<LoopRequest.Ended> how) {
        long ended = nanos();
        List<CompletableFuture<LoopRequest.Ended>> exits = IntStream.range(0, plan.n())
                .mapToObj(worker -> calls.call(worker, how))
                .toList();
        CompletableFuture.allOf(exits.toArray(CompletableFuture[]::new))
                .thenRun(() ->
                        conclude(exits.stream().map(exit -> exit.getNow(null)).toList(), ended));
    }

    /** @param ended when the scripts were told to end */
    private void conclude(List<LoopRequest.Ended> answers, long ended) {
        ScriptExits exits = new ScriptExits(answers, board, this::warn);
        exits.record(end, nanos(), (worker, exit) -> host().report(new Report.Script(worker, rounds, exit)));
        exits.refusal()
                .filter(any -> end.hasFailed() && !meter.hasSteps())
                .ifPresentOrElse(
                        this::tell, () -> Optional.ofNullable(unchanged).ifPresent(host()::report));
        if (end.isDeserted()) {
            board.onEnd();
        }
        if (end.outcome() == Report.Outcome.STOPPED && board.deals()) {
            tell(board.lacking());
        }
        board.report(ended);
        earlier.onEnd(end.outcome() == Report.Outcome.DIVERGED);
        Optional.ofNullable(board.tally()).ifPresent(this::tell);
        end = exits.withCause(end, refusal);
        if (isStopped.complete(false)) {
            host().report(exits.result(end, hasFinalModel(), node instanceof SlicedHubNode && !board.deals()));
        }
    }

    private void warn(String text) {
        tell(new RunEvent.Warning(text));
    }

    private void tell(RunEvent event) {
        host().report(new Report.Script(plan.hub(), rounds, event));
    }

    @Override
    public void recall(List<Row> rows) {
        rounds = rows.isEmpty() ? 0 : rows.getLast().round();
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
        }
        meter.link().note(to, message, true, nanos());
        host().send(to, message);
    }
}
