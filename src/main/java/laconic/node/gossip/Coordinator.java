package laconic.node.gossip;

import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.Ranges;
import laconic.math.Vectors;
import laconic.method.GossipMethod;
import laconic.method.topology.Mixing;
import laconic.method.topology.MixingMatrix;
import laconic.node.Column;
import laconic.node.Epoch;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Report.Finished.Cause;
import laconic.node.Row;
import laconic.node.Timer;
import laconic.node.evaluation.Hub;
import laconic.node.evaluation.HubModel;
import laconic.node.evaluation.Schedule;
import laconic.node.event.Count;
import laconic.node.event.Wording;

/**
 * Base class of the nodes that start, evaluate and stop a gossip run. A coordinator does not train. It tracks each peer's current process
 * and the lost peers, and evaluates the mean of the live peers' models.
 */
public abstract class Coordinator implements Node {

    private static final int GAP_PEERS_MAX = 300;

    final Plan plan;
    final GossipMethod method;
    final Mixing mixing;
    final Hub hub;
    /** The latest status of each peer's current process. */
    final Message.PeerStatus[] statuses;

    /** The newest process of each peer. */
    final long[] newest;

    final BitSet lost = new BitSet();
    final BitSet reachable = new BitSet();
    /** The peers whose scripts have finished training. They are not missing. */
    private final BitSet left = new BitSet();
    /** The peers that the host can reach, including those that have left. */
    final BitSet hosted = new BitSet();
    /** The peers whose models count once no peer trains any more. */
    BitSet last = new BitSet();

    private boolean isOver;

    /** The peers whose scripts start again. They take part without steps. */
    private BitSet restarting = new BitSet();

    /** Set when a peer leaves a method that needs all peers: why the run stops unless the others leave at the same tick. Otherwise null. */
    private String stopReason;

    /** The reason of the last peer that has left. */
    private String whyLeft;

    final double[] mean;
    private double consensusDistance;
    Epoch epoch;
    private final Message.PeerStatus[] formerCounts;

    /**
     * @param mixing the mixing weights of the whole graph
     * @param starts x_i at the start, shape (n, d)
     * @param model null for the mean of the models in the peers' statuses
     */
    Coordinator(Plan plan, Schedule schedule, GossipMethod method, Mixing mixing, double[][] starts, HubModel model) {
        this.plan = plan;
        this.method = method;
        this.mixing = mixing;
        mean = new double[starts[0].length];
        hub = new Hub(plan, schedule, model == null ? () -> Ranges.of(mean) : model, this::absent);
        statuses = new Message.PeerStatus[plan.n()];
        formerCounts = new Message.PeerStatus[plan.n()];
        for (int i = 0; i < plan.n(); i++) {
            statuses[i] = new Message.PeerStatus(0, starts[i], 0, 0, 0, 0, 0, 0);
            formerCounts[i] = statuses[i];
        }
        newest = new long[plan.n()];
        reachable.set(0, plan.n());
        hosted.or(reachable);
        last.or(reachable);
        epoch = Epoch.first(plan.n());
    }

    /** The mean of the live peers' last reported models. */
    public final double[] model() {
        return mean;
    }

    /** As of the peers' last reports. */
    public Spread spread() {
        return new Spread(consensusDistance, Vectors.squaredNorm(mean));
    }

    /** The epoch's members that are not lost. */
    public final BitSet live() {
        BitSet live = epoch.members();
        live.andNot(lost);
        return live;
    }

    /** The peers whose models count: the live ones or, if the run is over, the last to leave. */
    final BitSet present() {
        return isOver ? last : live();
    }

    /** The peers that can evaluate a model: the live ones or, if there are none, reachable ones that have left. */
    BitSet evaluators() {
        BitSet candidates = live();
        if (candidates.isEmpty()) {
            candidates.or(left);
            candidates.and(hosted);
        }
        return candidates;
    }

    private List<Report.Absent> absent() {
        BitSet present = present();
        return IntStream.range(0, plan.n())
                .filter(i -> !present.get(i) && !left.get(i))
                .mapToObj(i -> new Report.Absent(i, statuses[i].tick()))
                .toList();
    }

    /** Writes the state. It has the traffic counters of former processes only, because current processes report theirs again. */
    final void save(StateWriter out) {
        out.numbers(newest);
        for (int i = 0; i < plan.n(); i++) {
            Message.PeerStatus earlier = epoch.has(i) ? formerCounts[i] : sum(formerCounts[i], statuses[i]);
            PeerCounts.of(earlier).save(out);
            out.number(earlier.wireBytes()).count(statuses[i].tick());
        }
        hub.save(out);
    }

    /** Reads what {@link #save} wrote after {@code rounds} rounds. */
    final void load(StateReader in, long rounds) throws DecodeException {
        long[] known = new long[plan.n()];
        in.numbers(known);
        if (!hub.checkpointer().losesRounds()) { // With a log, the peers have outlived the coordinator.
            System.arraycopy(known, 0, newest, 0, known.length);
        }
        for (int i = 0; i < formerCounts.length; i++) {
            PeerCounts counts = new PeerCounts();
            counts.load(in);
            formerCounts[i] = counts.status(0, formerCounts[i].model(), in.number());
            statuses[i] = new PeerCounts().status(in.isBefore(3) ? rounds : in.count(), statuses[i].model(), 0);
        }
        hub.load(in, rounds);
    }

    @Override
    public void onRestarting(BitSet workers, Outbox out) {
        restarting = workers;
        hub.avoid(workers, evaluators(), out);
        if (!isOver && !hub.isEnding() && !hub.finished() && !live().isEmpty() && leaveWithOthers()) {
            endAsAllHaveLeft(out);
        }
    }

    /** If all other peers have left, so have those whose scripts start again: they would find no step to take. Returns whether that is so. */
    private boolean leaveWithOthers() {
        BitSet live = live();
        if (left.isEmpty() || !live.stream().allMatch(restarting::get)) {
            return false;
        }
        left.or(live);
        lost.or(live);
        reachable.andNot(live);
        return true;
    }

    @Override
    public void onCheckpoint(long round, Outbox out) {
        out.report(new Report.Checkpointed(round));
    }

    @Override
    public final void recall(List<Row> rows) {
        hub.restoreRows(rows);
    }

    /** Updates the mean of the live peers' models. Returns a row with the consensus distance and all traffic so far. */
    final Row counts(BitSet live, Outbox out) {
        Vectors.zero(mean);
        live.stream().forEach(i -> Vectors.add(statuses[i].model(), mean));
        Vectors.divide(mean, live.cardinality());
        double distance = 0;
        for (int i = live.nextSetBit(0); i >= 0; i = live.nextSetBit(i + 1)) {
            distance += Vectors.squaredDistance(statuses[i].model(), mean);
        }
        consensusDistance = distance / live.cardinality();
        Row row = new Row()
                .set(Column.PARTICIPANTS, plan.n())
                .set(Column.RESPONDERS, live.cardinality())
                .set(Column.THEORY_BITS, 0)
                .set(Column.WIRE_BYTES, out.wireBytes())
                .set(Column.ABANDONED_FLOWS, 0)
                .set(Column.CONSENSUS_DISTANCE, consensusDistance)
                .set(Column.LIVE_PEERS, live.cardinality())
                .set(Column.SUSPENDED_EDGES, suspendedEdges(live))
                .set(Column.EPOCH, epoch.number());
        for (int i = 0; i < plan.n(); i++) {
            PeerCounts.add(formerCounts[i], row);
            PeerCounts.add(statuses[i], row);
        }
        return row;
    }

    /** Begins the next epoch of synchronous gossip. The live peers must have paused at this tick. */
    final void beginEpoch(long tick, long[] processes, BitSet returning, Outbox out) {
        BitSet members = new Epoch(0, tick, 1, processes, returning).members();
        Mixing weights = mixing.among(members);
        epoch = new Epoch(
                epoch.number() + 1, tick, method.consensusScale(mixing, weights, members), processes, returning);
        lost.clear();
        for (int i = returning.nextSetBit(0); i >= 0; i = returning.nextSetBit(i + 1)) {
            out.report(new Report.Incident(Report.Incident.Kind.PEER_RETURNED, i, tick, "in epoch " + epoch.number()));
        }
        String text = "epoch " + epoch.number() + ": " + members.cardinality() + " of " + plan.n() + " peers, "
                + Count.of(suspendedEdges(members), "edge") + " suspended, consensus step times " + epoch.scale();
        if (weights instanceof MixingMatrix matrix && plan.n() <= GAP_PEERS_MAX) {
            text += ", spectral gap " + matrix.leastOfParts(members, MixingMatrix::spectralGap);
        }
        out.report(new Report.Incident(Report.Incident.Kind.EPOCH, plan.hub(), tick, text));
    }

    final int suspendedEdges(BitSet live) {
        Stream<int[]> edges = live.cardinality() < plan.n() ? mixing.edges() : Stream.empty();
        return (int)
                edges.filter(edge -> !live.get(edge[0]) || !live.get(edge[1])).count();
    }

    /** Payload bits that all peers have sent so far. */
    final long gossipBits() {
        return IntStream.range(0, plan.n())
                .mapToLong(i -> formerCounts[i].gossipBits() + statuses[i].gossipBits())
                .sum();
    }

    @Override
    public final void onMessage(int from, Message message, Outbox out) {
        if (hub.finished()) {
            return;
        }
        switch (message) {
            case Message.NodeFailure broken -> {
                if (broken.outcome() == Report.Outcome.STOPPED) {
                    onPeerLeft(from, broken.reason(), out);
                } else {
                    hub.finish(broken.outcome(), broken.reason(), out);
                }
            }
            case Message.Heartbeat working -> hub.onHeartbeat(from, working, out);
            case Message.Join join -> {
                hub.onJoin(from, evaluators(), out);
                if (!hub.isEnding()) {
                    onPeerJoined(from, join.nonce(), out);
                }
            }
            default -> onPeerMessage(from, message, out);
        }
    }

    /** Handles the messages that {@link #onMessage} leaves to the subclass. */
    abstract void onPeerMessage(int peer, Message message, Outbox out);

    /** Called after peers have joined, left, been lost or become reachable. */
    abstract void onMembershipChange(Outbox out);

    /** Called when all live peers have left: ends the run with their last reported state. */
    abstract void end(Outbox out);

    /** The round number for incident reports. */
    abstract long round();

    /** A peer that leaves counts as lost until a new process replaces it. */
    void onPeerLeft(int peer, String why, Outbox out) {
        if (left.get(peer)) {
            return;
        }
        left.set(peer);
        reachable.clear(peer);
        if (method.survives()) {
            lose(peer, "it has left: " + why, out);
        }
        whyLeft = why;
        if (left.cardinality() == plan.n() || method.survives() && leaveWithOthers()) {
            endAsAllHaveLeft(out);
        } else if (method.survives()) {
            onMembershipChange(out);
        } else if (stopReason == null) {
            stopReason = "peer " + peer + " has" + Wording.LEFT + why
                    + " (this method needs all peers; choco-sgd and d-psgd do not)";
            out.wakeAfter(plan.timeoutNanos(), new Timer(Timer.Cause.DEADLINE, 0));
        }
    }

    /** Peers that are away, or still on their way back, have nobody left to gossip with. */
    private void endAsAllHaveLeft(Outbox out) {
        isOver = true;
        BitSet finishers = (BitSet) last.clone();
        finishers.or(epoch.returning());
        finishers.and(left);
        last = finishers.isEmpty() ? (BitSet) left.clone() : finishers;
        hub.end(Cause.TRAINED, "all peers have" + Wording.LEFT + whyLeft);
        end(out);
    }

    @Override
    public final void onTimer(Timer timer, Outbox out) {
        if (hub.finished()) {
            return;
        }
        switch (timer.cause()) {
            case EVALUATION -> hub.onTimer(timer, evaluators(), out);
            case DEADLINE -> {
                if (!hub.isEnding()) {
                    hub.finish(Report.Outcome.STOPPED, Cause.DESERTED, stopReason, out);
                }
            }
            default -> retry(timer, out);
        }
    }

    /** Repeats the requests whose replies are overdue. */
    abstract void retry(Timer timer, Outbox out);

    /** Registers a peer's new process. The earlier process counts as dead, even if the host still reports it reachable. */
    void onPeerJoined(int peer, long process, Outbox out) {
        if (left.get(peer) && process >= newest[peer]) {
            left.clear(peer);
            reachable.set(peer);
        }
        if (process <= newest[peer]) {
            return;
        }
        newest[peer] = process;
        Message.PeerStatus last = statuses[peer];
        formerCounts[peer] = sum(formerCounts[peer], last);
        statuses[peer] =
                new Message.PeerStatus(last.tick(), last.model(), 0, 0, 0, last.wireBytes() < 0 ? -1 : 0, 0, 0);
        if (!method.survives()) {
            String reason = "peer " + peer + " has lost its model, which no neighbour can give back with this method;"
                    + " choco-sgd and d-psgd can, with a copy for each neighbour";
            hub.finish(Report.Outcome.FAILED, reason, out);
            return;
        }
        lose(peer, "a new process stands for it", out);
        onMembershipChange(out);
    }

    @Override
    public void onPeers(BitSet now, Outbox out) {
        if (hub.finished() || !method.survives()) {
            return;
        }
        int wereLive = live().cardinality();
        hosted.clear();
        hosted.or(now);
        hosted.clear(plan.n());
        reachable.clear();
        reachable.or(hosted);
        reachable.andNot(left);
        for (int i = 0; i < plan.n(); i++) {
            if (!reachable.get(i)) {
                lose(i, "it cannot be reached", out);
            }
        }
        if (isOver) {
            hub.onPeers(evaluators(), out);
        } else if (live().isEmpty()
                && left.cardinality() >= Math.max(1, wereLive)) { // As with a server, the few do not go on alone.
            endAsAllHaveLeft(out);
        } else {
            onMembershipChange(out);
        }
    }

    private void lose(int peer, String why, Outbox out) {
        if (live().get(peer)) {
            lost.set(peer);
            out.report(new Report.Incident(
                    Report.Incident.Kind.PEER_LOST,
                    peer,
                    round(),
                    why,
                    0,
                    Report.Incident.Cause.ofLoss(left.get(peer))));
        }
    }

    private static Message.PeerStatus sum(Message.PeerStatus a, Message.PeerStatus b) {
        return new Message.PeerStatus(
                b.tick(),
                b.model(),
                a.gossipBits() + b.gossipBits(),
                a.repeatedBits() + b.repeatedBits(),
                a.theoryBits() + b.theoryBits(),
                b.wireBytes() < 0 ? -1 : a.wireBytes() + b.wireBytes(),
                a.repairs() + b.repairs(),
                a.abandoned() + b.abandoned());
    }
}
