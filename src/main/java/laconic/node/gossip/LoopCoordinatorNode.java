package laconic.node.gossip;

import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.IntStream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.method.GossipMethod;
import laconic.method.topology.Mixing;
import laconic.node.Column;
import laconic.node.Epoch;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Report.Finished.Cause;
import laconic.node.Row;
import laconic.node.Timer;
import laconic.node.evaluation.Hub;
import laconic.node.evaluation.Schedule;
import laconic.node.event.Fault;
import laconic.node.event.RunEvent;
import laconic.node.gossip.PeerCalls.Averaged;

/**
 * Coordinates {@link LoopPeerNode}s. It grants one tick at a time, because the scripts' meetings need all peers in one round. The scripts
 * train on meanwhile. No model reaches this node: between two ticks the peers themselves compute their mean, for a meeting or the end.
 *
 * <p>An absent peer is admitted when it has prepared its return. If no peer is live, those with the newest models go on from their tick.
 * Later peers take that model. So the run first waits for each unreachable peer that may have a newer one.
 */
public final class LoopCoordinatorNode extends Coordinator {

    private static final Timer RETRY = new Timer(Timer.Cause.RETRY, 0);
    private static final Timer PREPARED = new Timer(Timer.Cause.FUTURE_DONE, 0);
    private static final Timer ANSWERED = new Timer(Timer.Cause.FUTURE_DONE, 1);

    private final FinalMean model;
    private final PausedPeers paused;
    private final Returns returns = new Returns();
    private final MeanRequests means = new MeanRequests();

    /** The open attempt before an epoch with returning peers; null for none. */
    private Admission admission;

    private long orders;
    private boolean hasStarted;
    private PeerCalls calls;
    private Spread spread = Spread.NONE;
    private long granted;
    private boolean isRestored;
    /** Holds until the peers go on. */
    private boolean areAbsentGivenUp;

    /** The tick of the newest checkpoint that a peer has reported; 0 for none. */
    private long checkpointTick;

    /** The newest tick that this process has seen all live peers complete. */
    private long completedTick;

    /** @param mixing the mixing weights of the whole graph */
    public LoopCoordinatorNode(Plan plan, Schedule schedule, GossipMethod method, Mixing mixing) {
        this(plan, schedule, method, mixing, new FinalMean());
    }

    private LoopCoordinatorNode(Plan plan, Schedule schedule, GossipMethod method, Mixing mixing, FinalMean model) {
        super(plan, schedule, method, mixing, new double[plan.n()][0], model);
        this.model = model;
        paused = new PausedPeers(plan.n());
    }

    /**
     * Call it before the first event.
     *
     * @param term higher than that of each earlier coordinator
     */
    public void connect(PeerCalls toPeers, long term) {
        calls = toPeers;
        orders = term << Integer.SIZE;
    }

    /** Has the live peers take their mean before this round, or else before the next one. The reply comes when they hold it. */
    public PeerReply<Boolean> wantMean(long round) {
        return means.want(round);
    }

    /** After their next mean the peers take no further tick until this work is done. */
    public void holdMeanUntil(PeerReply<?> work) {
        means.holdUntil(work);
    }

    @Override
    public Spread spread() {
        return spread;
    }

    @Override
    public SavedState save() {
        StateWriter out = new StateWriter().count(granted);
        epoch.save(out);
        save(out);
        return out.count(checkpointTick).saved();
    }

    @Override
    public void giveUpAbsent() {
        areAbsentGivenUp = true;
    }

    @Override
    public void expectCheckpoint() {
        checkpointTick = Math.max(1, checkpointTick);
    }

    /** Stores how far the peers have got, so that the next coordinator can tell a stale model. */
    @Override
    public void onCheckpoint(long round, Outbox out) {
        if (round > checkpointTick && !hub.isEnding() && !hub.finished()) {
            checkpointTick = round;
            hub.checkpointer().ifStrict(granted, this::save, out);
        }
        super.onCheckpoint(round, out);
    }

    @Override
    public boolean lacksNodes() {
        return !hub.finished() && !hub.isEnding() && live().isEmpty() && admission == null;
    }

    @Override
    public boolean keepModel(long rounds, Outbox out) {
        hub.checkpointer().ifStrict(granted, this::save, out);
        return false;
    }

    @Override
    public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
        StateReader in = new StateReader(snapshot);
        granted = in.count();
        epoch = Epoch.load(in, plan.n());
        load(in, granted);
        checkpointTick = in.hasMore() ? in.count() : 0; // Releases up to 6ea7c4b2 have not stored it.
        in.end();
        isRestored = true;
        if (hub.checkpointer().losesRounds()) {
            epoch = epoch.withFirstProcesses();
        } else { // Only the peers know how far they have got.
            lost.set(0, plan.n());
        }
    }

    @Override
    public void onStart(Outbox out) {
        hasStarted = true;
        out.wakeAfter(plan.retryNanos(), RETRY);
        if (live().isEmpty()) {
            followAbsent(out);
        } else if (isRestored) {
            nextTick(out);
        } else {
            hub.checkpointer().ifStrict(granted, this::save, out);
            evaluate(out);
        }
    }

    /** The live peers have paused. Grants the next tick, unless an evaluation or the end is due. */
    private void evaluate(Outbox out) {
        last = model.isRequested ? last : present();
        Row row = counts(last, out).set(Column.CONSENSUS_DISTANCE, spread.distance());
        if (hub.continues(granted, row, evaluators(), out)) {
            if (last.cardinality() == plan.n()) { // An absent peer's state cannot be saved.
                hub.checkpointer().ifDue(granted, this::save, out);
            }
            goOnWith(returns.preparedFrom(0), out);
        } else if (!hub.finished() && !hub.isEvaluating()) {
            model.isRequested = true;
            beginMean(out);
        }
    }

    /** At the end a peer gets the mean even if its model does not count. */
    private BitSet membersOfMean() {
        return means.willing(model.isRequested ? hosted : live());
    }

    private void beginMean(Outbox out) {
        BitSet members = membersOfMean();
        BitSet counted = (BitSet) members.clone();
        counted.and(model.isRequested ? last : members);
        if (counted.isEmpty()) {
            giveUpMean("all peers were lost before they had their mean", out);
            return;
        }
        MeanTree made = MeanTree.of(++orders, granted, mixing, plan.n(), members, counted);
        MeanTree tree = model.isRequested ? made.asLast() : made;
        means.begin(new Order<>(members, peer -> calls.average(peer, tree), () -> out.wakeAfter(0, ANSWERED)));
    }

    /** @param mayRetry whether an attempt that has failed is repeated now. Mostly the loss of a peer is about to be noticed */
    private void followMean(boolean mayRetry, Outbox out) {
        SortedMap<Integer, Averaged> results = means.results();
        if (results != null && means.isHeld() && !live().isEmpty()) {
            means.answer(granted);
        } else if (results != null) {
            means.close(granted);
            if (model.isRequested) {
                takeFinalMean(results, out);
            }
            afterMean(out);
        } else if (means.hasLostPeer(membersOfMean())) {
            beginMean(out);
        } else if (mayRetry && means.hasFailed()) {
            if (means.mayRetry()) {
                beginMean(out);
            } else {
                giveUpMean("the peers have failed again and again to compute their mean", out);
            }
        }
    }

    private void takeFinalMean(SortedMap<Integer, Averaged> results, Outbox out) {
        spread = model.take(results);
        List<Integer> lacking = FinalMean.lacking(last, results);
        if (!lacking.isEmpty()) {
            warn("The final mean lacks the last model of " + Fault.names(lacking) + ", lost at the very end.", out);
            String clause = "the peers' mean lacks " + Fault.names(lacking) + ", lost at the very end";
            out.report(new Report.Script(plan.hub(), granted, new RunEvent.Lacking(clause, List.of())));
        }
    }

    private void giveUpMean(String why, Outbox out) {
        means.close(granted);
        if (model.isRequested) {
            hub.finish(Report.Outcome.FAILED, why, out);
            return;
        }
        warn("The scripts have got no common model in round " + granted + ": " + why + ".", out);
        afterMean(out);
    }

    private void afterMean(Outbox out) {
        if (model.isRequested || !live().isEmpty()) {
            evaluate(out);
        }
    }

    private void warn(String text, Outbox out) {
        out.report(new Report.Script(plan.hub(), granted, new RunEvent.Warning(text)));
    }

    /** Grants the next tick. Returning peers and their neighbours first copy each other's x̂. */
    private void goOnWith(BitSet returning, Outbox out) {
        long order = ++orders;
        admission = new Admission(
                live(),
                returning,
                mixing,
                (peer, lacked) -> calls.copy(peer, order, lacked),
                () -> out.wakeAfter(0, ANSWERED));
        followCopies(out);
    }

    /** After a failure the live peers go on alone, and the others prepare their return anew. */
    private void followCopies(Outbox out) {
        BitSet ready = returns.preparedFrom(0);
        ready.or(live());
        boolean hasFailed = admission.hasFailed(ready);
        if (!hasFailed && !admission.isComplete()) {
            return;
        }
        BitSet admitting = admission.returning();
        admission = null;
        if (hasFailed) {
            admitting.stream().forEach(returns::forget);
            admitting.clear();
        }
        if (!admitting.isEmpty() || !live().isEmpty()) {
            boolean hasHadLivePeer = !live().isEmpty();
            admit(admitting, out);
            nextTick(out);
            if (!hasHadLivePeer) {
                followAbsent(out);
            }
        }
    }

    private void nextTick(Outbox out) {
        completedTick = granted;
        granted++;
        paused.clear();
        grant(out);
    }

    private void grant(Outbox out) {
        Message.Grant grant = new Message.Grant(granted, epoch, (BitSet) lost.clone());
        live().stream().filter(i -> !paused.has(i)).forEach(i -> out.send(i, grant));
    }

    /** Begins a new epoch, if peers return or were lost. */
    private void admit(BitSet returning, Outbox out) {
        if (returning.isEmpty() && lost.isEmpty()) {
            return;
        }
        BitSet members = live();
        members.or(returning);
        long[] processes = IntStream.range(0, plan.n())
                .mapToLong(i -> members.get(i) ? newest[i] : Epoch.NONE)
                .toArray();
        if (!lost.isEmpty() && mixing.parts(members).size() > 1) {
            String text = "The lost peers have divided the graph. The parts " + mixing.parts(members)
                    + " train without each other until a peer between them returns.";
            warn(text, out);
        }
        returning.stream().forEach(returns::forget);
        beginEpoch(granted, processes, returning, out);
        hub.checkpointer().ifStrict(granted, this::save, out);
    }

    /** Asks the absent peers to prepare their return. */
    private void followAbsent(Outbox out) {
        BitSet live = live();
        returns.request(
                reachable,
                live,
                (peer, source) -> calls.prepareReturn(peer, ++orders, epoch.number(), granted, source),
                () -> out.wakeAfter(0, PREPARED));
        if (live.isEmpty()
                && admission == null
                && !reachable.isEmpty()
                && returns.preparedFrom(0).equals(reachable)) {
            onAllPrepared(out);
        }
    }

    /** No peer is live, and each reachable one has said which model it has. */
    private void onAllPrepared(Outbox out) {
        long tick = returns.newestTick();
        boolean hasHadCheckpoint = checkpointTick > 0;
        if (hasHadCheckpoint && mayGetNewerModel(tick)) {
            return;
        }
        if (hasHadCheckpoint && tick == 0) {
            hub.finish(Report.Outcome.FAILED, Cause.NO_CHECKPOINT, Report.Finished.NO_CHECKPOINT, out);
        } else {
            goOnFrom(tick, out);
        }
    }

    /** Whether an unreachable peer has trained beyond a tick. */
    private boolean mayGetNewerModel(long tick) {
        return (tick == 0 || !areAbsentGivenUp)
                && IntStream.range(0, plan.n()).anyMatch(peer -> !hosted.get(peer) && lastTickOf(peer) > tick);
    }

    private long lastTickOf(int peer) {
        return epoch.has(peer) ? granted - 1 : statuses[peer].tick();
    }

    /** Peers that were stopped together are at most one tick apart. */
    private void goOnFrom(long tick, Outbox out) {
        long reached = Math.max(completedTick, checkpointTick);
        if (tick < reached - 1) {
            String text = "The peers had reached round " + reached + ", but their newest model is of round " + tick
                    + ". The run goes on from that model.";
            out.report(new Report.Script(plan.hub(), tick, new RunEvent.Warning(text)));
        }
        areAbsentGivenUp = false;
        granted = tick;
        checkpointTick = Math.min(checkpointTick, tick);
        hub.abandon();
        goOnWith(returns.preparedFrom(granted - 1), out);
    }

    @Override
    void onPeerJoined(int peer, long process, Outbox out) {
        if (process > newest[peer]) {
            returns.forget(peer);
        }
        super.onPeerJoined(peer, process, out);
    }

    @Override
    void onPeerMessage(int from, Message message, Outbox out) {
        if (message instanceof Message.PeerStatus status) {
            onStatus(from, status, out);
        } else if (!Hub.isAnswer(message)) {
            throw new IllegalStateException("a coordinator does not expect " + message);
        } else if (hub.onAnswer(from, message, evaluators(), out)) {
            hub.checkpointer().ifStrict(granted, this::save, out);
            evaluate(out);
        }
    }

    private void onStatus(int peer, Message.PeerStatus status, Outbox out) {
        if (status.tick() == granted && !paused.has(peer) && live().get(peer)) {
            statuses[peer] = PeerCounts.of(status).status(granted, mean, status.wireBytes());
            paused.add(peer, status.model());
            closeIfComplete(out);
        }
    }

    private void closeIfComplete(Outbox out) {
        BitSet live = live();
        boolean isBusy = hub.isEvaluating() || means.isOpen() || admission != null;
        if (isBusy || live.isEmpty() || !live.stream().allMatch(paused::has)) {
            return;
        }
        if (granted % Sketch.EVERY == 0) {
            spread = paused.spread();
        }
        out.report(new Report.RoundClosed(granted - 1, plan.n(), live.stream().toArray(), 0, 0, gossipBits()));
        if (means.isDue(granted)) {
            beginMean(out);
        } else {
            evaluate(out);
        }
    }

    @Override
    void onMembershipChange(Outbox out) {
        if (!hasStarted && !live().isEmpty()) { // With a range of members, some peers have not come.
            return;
        }
        if (model.isRequested) {
            hub.onPeers(evaluators(), out);
            followOrders(false, out);
            return;
        }
        if (live().isEmpty()) {
            hub.abandon();
        }
        hub.onPeers(live(), out);
        followAbsent(out);
        grant(out);
        closeIfComplete(out);
        followOrders(false, out);
    }

    private void followOrders(boolean mayRetry, Outbox out) {
        if (means.isOpen()) {
            followMean(mayRetry, out);
        } else if (admission != null) {
            followCopies(out);
        }
    }

    /** After a criterion has ended the run, a peer that is not live can still evaluate the mean. */
    @Override
    BitSet evaluators() {
        BitSet usual = super.evaluators();
        if (!model.isCommon()) {
            return usual;
        }
        usual.and(model.holders);
        if (usual.isEmpty()) {
            usual.or(hosted);
            usual.and(model.holders);
        }
        return usual;
    }

    /** The peers have left in place of taking the granted tick. */
    @Override
    void end(Outbox out) {
        if (!model.isRequested) {
            admission = null;
            granted--;
            evaluators().stream()
                    .filter(peer -> FinalMean.endsWithRun(statuses[peer].tick(), granted))
                    .forEach(last::set);
            evaluate(out);
        }
    }

    @Override
    long round() {
        return granted;
    }

    @Override
    void retry(Timer timer, Outbox out) {
        boolean isRetry = timer.equals(RETRY);
        if (isRetry) {
            out.wakeAfter(plan.retryNanos(), RETRY);
        }
        followOrders(isRetry, out);
        if (!model.isRequested && !hub.finished() && !timer.equals(ANSWERED)) {
            if (isRetry) {
                returns.forgetFailed();
                grant(out);
            }
            followAbsent(out);
        }
    }
}
