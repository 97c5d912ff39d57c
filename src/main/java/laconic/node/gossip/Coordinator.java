package laconic.node.gossip;

import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.math.Ranges;
import laconic.math.Vectors;
import laconic.method.GossipMethod;
import laconic.node.Column;
import laconic.node.Epoch;
import laconic.node.Hub;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Schedule;
import laconic.node.Timer;
import laconic.topology.Mixing;

/**
 * The coordinator of a gossip run: it starts, observes and stops, and takes no part in training. It knows which process stands for
 * each peer and who is lost, and looks at the mean of the others' models.
 */
abstract class Coordinator implements Node {

    final Plan plan;
    final GossipMethod method;
    final Mixing mixing;
    final Hub hub;
    /** What each peer's process has told last. */
    final Message.PeerStatus[] statuses;

    /** The newest process of each peer. */
    final long[] newest;

    final BitSet lost = new BitSet();
    final BitSet reachable = new BitSet();
    private final BitSet left = new BitSet();
    /** Those that the host can reach, whether they have left or not. */
    private final BitSet hosted = new BitSet();
    /** Whose models count when all have left. */
    BitSet last = new BitSet();

    /** Why a run ends whose method needs peers that have left, unless the others leave at the same tick; null while it goes on. */
    private String stuck;

    final double[] mean;
    Epoch epoch;
    private final Message.PeerStatus[] before;

    /**
     * @param mixing of the whole graph
     * @param starts x_i at the start, shape (n, d)
     */
    Coordinator(Plan plan, Schedule schedule, GossipMethod method, Mixing mixing, double[][] starts) {
        this.plan = plan;
        this.method = method;
        this.mixing = mixing;
        hub = new Hub(plan, schedule, this::meanModel, this::absent);
        statuses = new Message.PeerStatus[plan.n()];
        before = new Message.PeerStatus[plan.n()];
        for (int i = 0; i < plan.n(); i++) {
            statuses[i] = new Message.PeerStatus(0, starts[i], 0, 0, 0, 0, 0, 0);
            before[i] = statuses[i];
        }
        newest = new long[plan.n()];
        mean = new double[starts[0].length];
        reachable.set(0, plan.n());
        hosted.or(reachable);
        last.or(reachable);
        epoch = Epoch.first(plan.n());
    }

    private Ranges meanModel() {
        return Ranges.of(mean);
    }

    /** The mean of the live peers' models as they told them last. */
    public final double[] model() {
        return mean;
    }

    /** Members that are not lost. */
    public final BitSet live() {
        BitSet live = epoch.members();
        live.andNot(lost);
        return live;
    }

    /** Those whose models count: the live peers, or where all have left, those that did so last. */
    final BitSet present() {
        return left.cardinality() < plan.n() ? live() : last;
    }

    /** Those who can say what a model is like: a peer that has left only where no other is there. */
    final BitSet witnesses() {
        BitSet there = live();
        if (there.isEmpty()) {
            there.or(left);
            there.and(hosted);
        }
        return there;
    }

    private List<Report.Absent> absent() {
        BitSet present = present();
        return IntStream.range(0, plan.n())
                .filter(i -> !present.get(i))
                .mapToObj(i -> new Report.Absent(i, statuses[i].tick()))
                .toList();
    }

    /** Writes what all processes have sent, as of those that are gone: who is left tells it again. */
    final void save(StateWriter out) {
        out.numbers(newest);
        for (int i = 0; i < plan.n(); i++) {
            Message.PeerStatus earlier = epoch.has(i) ? before[i] : sum(before[i], statuses[i]);
            PeerCounts.of(earlier).save(out);
            out.number(earlier.wireBytes()).count(statuses[i].tick());
        }
        hub.save(out);
    }

    /** Takes over what {@link #save} wrote after so many rounds. */
    final void load(StateReader in, long rounds) throws DecodeException {
        long[] known = new long[plan.n()];
        in.numbers(known);
        if (!hub.losesRounds()) { // With a log it is the coordinator alone that was lost.
            System.arraycopy(known, 0, newest, 0, known.length);
        }
        for (int i = 0; i < before.length; i++) {
            PeerCounts counts = new PeerCounts();
            counts.load(in);
            before[i] = counts.status(0, before[i].model(), in.number());
            statuses[i] = new PeerCounts().status(in.isBefore(3) ? rounds : in.count(), statuses[i].model(), 0);
        }
        hub.load(in, rounds);
    }

    @Override
    public final void recall(List<Row> rows) {
        hub.recall(rows);
    }

    /** Takes the mean of the live peers' models; what all have sent so far. */
    final Row counts(BitSet live, Outbox out) {
        Vectors.zero(mean);
        live.stream().forEach(i -> Vectors.add(statuses[i].model(), mean));
        Vectors.divide(mean, live.cardinality());
        double distance = 0;
        for (int i = live.nextSetBit(0); i >= 0; i = live.nextSetBit(i + 1)) {
            distance += Vectors.squaredDistance(statuses[i].model(), mean);
        }
        Row row = new Row()
                .set(Column.PARTICIPANTS, plan.n())
                .set(Column.RESPONDERS, live.cardinality())
                .set(Column.THEORY_BITS, 0)
                .set(Column.WIRE_BYTES, out.wireBytes())
                .set(Column.ABANDONED_FLOWS, 0)
                .set(Column.CONSENSUS_DISTANCE, distance / live.cardinality())
                .set(Column.LIVE_PEERS, live.cardinality())
                .set(Column.SUSPENDED_EDGES, suspendedEdges(live))
                .set(Column.EPOCH, epoch.number());
        for (int i = 0; i < plan.n(); i++) {
            PeerCounts.add(before[i], row);
            PeerCounts.add(statuses[i], row);
        }
        return row;
    }

    final int suspendedEdges(BitSet live) {
        int suspended = 0;
        for (int i = 0; live.cardinality() < plan.n() && i < plan.n(); i++) {
            for (int j : mixing.neighbours(i)) {
                suspended += i < j && !(live.get(i) && live.get(j)) ? 1 : 0;
            }
        }
        return suspended;
    }

    /** Payload bits that all have sent so far. */
    final long gossipBits() {
        long bits = 0;
        for (int i = 0; i < plan.n(); i++) {
            bits += before[i].gossipBits() + statuses[i].gossipBits();
        }
        return bits;
    }

    @Override
    public final void onMessage(int from, Message message, Outbox out) {
        if (hub.finished()) {
            return;
        }
        if (message instanceof Message.Broken broken) {
            if (broken.outcome() == Report.Outcome.STOPPED) {
                leaves(from, broken.reason(), out);
            } else {
                hub.finish(broken.outcome(), broken.reason(), out);
            }
        } else if (message instanceof Message.Working working) {
            hub.onHeartbeat(from, working, out);
        } else if (message instanceof Message.Join join) {
            hub.onJoin(from, witnesses(), out);
            if (!hub.ends()) {
                joins(from, join.nonce(), out);
            }
        } else {
            hears(from, message, out);
        }
    }

    /** A peer tells something. */
    abstract void hears(int peer, Message message, Outbox out);

    /** Others are there than before. */
    abstract void goOn(Outbox out);

    /** All have left: the run ends with where they stood. */
    abstract void end(Outbox out);

    /** How far the run is, for incidents. */
    abstract long round();

    /** A peer takes no part any more: it is lost until another process stands for it. */
    private void leaves(int peer, String why, Outbox out) {
        if (left.get(peer)) {
            return;
        }
        left.set(peer);
        reachable.clear(peer);
        if (method.survives()) {
            lose(peer, "it has left: " + why, out);
        }
        if (left.cardinality() == plan.n()) {
            hub.end("all peers have" + Report.Finished.LEFT + why);
            end(out);
        } else if (method.survives()) {
            goOn(out);
        } else if (stuck == null) {
            stuck = "peer " + peer + " has" + Report.Finished.LEFT + why
                    + " (this method needs all peers; choco-sgd and d-psgd do not)";
            out.wakeAfter(plan.timeoutNanos(), new Timer(Timer.Cause.DEADLINE, 0));
        }
    }

    @Override
    public final void onTimer(Timer timer, Outbox out) {
        if (hub.finished()) {
            return;
        }
        switch (timer.cause()) {
            case EVALUATION -> hub.onTimer(timer, witnesses(), out);
            case DEADLINE -> {
                if (!hub.ends()) {
                    hub.finish(Report.Outcome.STOPPED, stuck, out);
                }
            }
            default -> askAgain(timer, out);
        }
    }

    /** Asks for what is overdue. */
    abstract void askAgain(Timer timer, Outbox out);

    /** A new process: the earlier one is gone, whatever the host believes. */
    void joins(int peer, long process, Outbox out) {
        if (left.get(peer) && process >= newest[peer]) {
            left.clear(peer);
            reachable.set(peer);
        }
        if (process <= newest[peer]) {
            return;
        }
        newest[peer] = process;
        Message.PeerStatus last = statuses[peer];
        before[peer] = sum(before[peer], last);
        statuses[peer] =
                new Message.PeerStatus(last.tick(), last.model(), 0, 0, 0, last.wireBytes() < 0 ? -1 : 0, 0, 0);
        if (!method.survives()) {
            String reason = "peer " + peer + " has lost its model, which no neighbour can give back with this method;"
                    + " choco-sgd and d-psgd can, with a copy for each neighbour";
            hub.finish(Report.Outcome.FAILED, reason, out);
            return;
        }
        lose(peer, "a new process stands for it", out);
        goOn(out);
    }

    @Override
    public void onPeers(BitSet now, Outbox out) {
        if (hub.finished() || !method.survives()) {
            return;
        }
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
        goOn(out);
    }

    private void lose(int peer, String why, Outbox out) {
        if (live().get(peer)) {
            lost.set(peer);
            out.report(new Report.Incident(Report.Incident.Kind.PEER_LOST, peer, round(), why));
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
