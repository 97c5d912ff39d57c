package laconic.simulator.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.experiment.FaultsConfig;
import laconic.experiment.ParticipationConfig;
import laconic.experiment.trial.Trial;
import laconic.math.SeededRandomness;
import laconic.method.ServerMethod;
import laconic.node.Durable;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Timer;
import laconic.node.server.ServerNode;
import laconic.node.slice.SlicedNode;

/**
 * Checks a simulated run's invariants after every message and round. After every message two copies of a vector with equal versions have
 * equal digests; after every round the model is that of the plain method on the same participation; and without faults nobody joins and
 * nothing is repaired.
 */
public final class Invariants implements NodeFactory, Consumer<Report> {

    private static final long TIMEOUT_NANOS = 120_000_000_000L;

    private final Trial trial;
    private final FaultsConfig config;
    private final boolean faults;
    private final long healed;
    private final Node[] nodes;
    private ServerShadow plain;
    private final PeerShadow gossip;
    private final SliceShadows sliced;
    private final ReplicaCheck copies;
    private final List<String> violations = new ArrayList<>();
    private long round = -1;
    private Report.Finished finished;
    /** The peers that are lost at present, including those that have left at the run's end. */
    private final BitSet away = new BitSet();

    private long now;
    private long closed;
    private long resyncs;
    private long joined;
    private long lost;
    private long returned;
    private long askedAgain;
    private long forgotten;
    private long trace;
    private boolean everybody = true;
    private int term;
    private boolean returning;
    private boolean knows;

    /**
     * @param trial what makes the nodes
     * @param config the faults that are injected, which explain repairs
     */
    public Invariants(Trial trial, FaultsConfig config) {
        this.trial = trial;
        this.config = config;
        faults = !config.none() || trial.experiment().network().loss() > 0;
        healed = config.healedNanos();
        boolean served = trial.method() instanceof ServerMethod;
        nodes = new Node[trial.n() + 1];
        plain = served && trial.slices() == null ? new ServerShadow(trial) : null;
        sliced = trial.slices() == null
                ? null
                : new SliceShadows(trial.sliceSetup(), violations::add, () -> closed = now);
        copies = new ReplicaCheck(trial, nodes, what -> violations.add("after round " + round + ", " + what));
        gossip = !served && copies.exist ? new PeerShadow(trial, violations::add) : null;
    }

    @Override
    public Node start(int number, long process, boolean returning, UnaryOperator<Gradients> watch) {
        Node node = gossip != null && number < trial.n()
                ? gossip.start(number, process, returning, watch)
                : trial.start(
                        number,
                        process,
                        returning,
                        sliced == null ? watch : data -> recording(number, watch.apply(data)));
        if (node instanceof SlicedNode worker) {
            worker.observe(sliced);
        }
        nodes[number] = node;
        boolean again = returning && number == trial.n();
        term = again ? (int) process : term;
        return new Node() {
            @Override
            public void restore(SavedState snapshot, List<SavedState> entries) throws DecodeException {
                node.restore(snapshot, entries);
            }

            @Override
            public void onStart(Outbox out) {
                now = out.nanos();
                Invariants.this.returning = again;
                knows = false;
                node.onStart(out);
                if (again && !knows) {
                    backTo(Long.MIN_VALUE);
                }
                Invariants.this.returning = false;
            }

            @Override
            public void onMessage(int from, Message message, Outbox out) {
                now = out.nanos();
                long event = (from * 31L + number) * 31 + message.payloadBits();
                trace = SeededRandomness.mix(SeededRandomness.mix(trace + now) + event);
                if (plain != null && message instanceof Message.Uplink uplink) {
                    plain.delivered(from, uplink);
                }
                node.onMessage(from, message, out);
                copies.check(number, term);
            }

            @Override
            public void onTimer(Timer timer, Outbox out) {
                now = out.nanos();
                checkProgress();
                node.onTimer(timer, out);
                copies.check(number, term);
            }

            @Override
            public boolean leave(Outbox out) {
                return node.leave(out);
            }

            @Override
            public void onPeers(BitSet reachable, Outbox out) {
                everybody = number == trial.n() ? reachable.nextClearBit(0) >= trial.n() : everybody;
                node.onPeers(reachable, out);
            }
        };
    }

    /** A worker that trains alone with its own slices takes whole rounds within one event, so its replicas are also compared in a round. */
    private Gradients recording(int worker, Gradients source) {
        return sliced.recording(worker, source, () -> copies.check(worker, term));
    }

    @Override
    public void accept(Report report) {
        switch (report) {
            case Report.RoundClosed closed -> {
                round = closed.round();
                this.closed = now;
                if (returning) {
                    knows = true;
                    backTo(round);
                } else if (sliced == null) {
                    follow(closed);
                    checkQuorum(closed);
                }
            }
            case Report.Incident incident -> {
                if (plain != null) {
                    plain.happened(incident);
                }
                joined += incident.kind() == Report.Incident.Kind.JOINED ? 1 : 0;
                if (incident.kind() == Report.Incident.Kind.PEER_LOST) {
                    lost++;
                    away.set(incident.node());
                } else if (incident.kind() == Report.Incident.Kind.PEER_RETURNED) {
                    away.clear(incident.node());
                }
                returned += incident.kind() == Report.Incident.Kind.PEER_RETURNED ? 1 : 0;
                askedAgain += incident.kind() == Report.Incident.Kind.ASKED_AGAIN ? 1 : 0;
                boolean wrong = incident.kind() == Report.Incident.Kind.DIGEST_MISMATCH
                        || incident.kind() == Report.Incident.Kind.GAP
                        || incident.kind() == Report.Incident.Kind.UNDECODABLE
                                && config.odds().corrupt() == 0;
                if (!faults || wrong) {
                    violations.add("round " + incident.round() + ", node " + incident.node() + ": " + incident.kind()
                            + " (" + incident.detail() + ")" + (faults ? "" : " without a fault"));
                }
            }
            case Report.Evaluated evaluated -> {
                resyncs = evaluated.row().resyncs();
                boolean known = plain != null && (!returning || knows);
                if (known && evaluated.row().stalenessMax() != plain.stalenessMax()) {
                    violations.add("round " + evaluated.row().round() + ": a staleness of "
                            + evaluated.row().stalenessMax() + ", not " + plain.stalenessMax());
                }
                if (!faults && (resyncs > 0 || evaluated.row().resyncBits() > 0)) {
                    violations.add("round " + evaluated.row().round() + ": "
                            + evaluated.row().resyncs() + " repairs without a fault");
                }
            }
            case Report.Finished end -> {
                finished = end;
                if (gossip != null) {
                    end.absent().forEach(each -> away.set(each.node()));
                    gossip.compare(away);
                }
            }
            case Report.Script _, Report.ModelFile _, Report.Checkpointed _ -> {}
        }
    }

    /** Replays a round with the plain method on the same participation, which must give the same model, bit for bit. */
    private void follow(Report.RoundClosed closed) {
        if (plain == null) {
            return;
        }
        try {
            plain.closed(closed);
            compareModels();
        } catch (DecodeException | RuntimeException e) {
            violations.add("in round " + round + ", the plain method fails: " + e);
            plain = null;
        }
    }

    private void compareModels() {
        if (!Arrays.equals(plain.model(), ((ServerNode) nodes[trial.n()]).model())) {
            violations.add("after round " + round + ", the model differs from the plain method's");
            plain = null;
        }
    }

    /** A restarted server continues after this round, with that round's model. */
    private void backTo(long round) {
        boolean strict = trial.experiment().durability(Durable.Mode.RELAXED).mode() == Durable.Mode.STRICT;
        forgotten += strict ? 0 : trial.n();
        if (plain == null) {
            return;
        }
        try {
            forgotten += plain.backTo(round);
            if (knows) {
                compareModels();
            }
        } catch (DecodeException | RuntimeException e) {
            violations.add("after round " + round + ", the plain method fails: " + e);
            plain = null;
        }
    }

    /** I11: a round that asks everybody closes with a quorum, and an update with a full buffer where everybody can be reached. */
    private void checkQuorum(Report.RoundClosed closed) {
        ParticipationConfig participation = trial.experiment().participation();
        int buffer = trial.experiment().buffer();
        if (buffer > 0 && round >= 0 && everybody && closed.responders().length != buffer) {
            violations.add(
                    "update " + round + " closed with " + closed.responders().length + " uplinks, not " + buffer);
        }
        boolean all =
                trial.method() instanceof ServerMethod && trial.sampling() != null && participation.fraction() == 1;
        if (all && closed.responders().length < participation.quorum() * closed.participants()) {
            violations.add("round " + round + " closed with " + closed.responders().length + " of "
                    + closed.participants() + " uplinks");
        }
    }

    /** I21: once the last fault is over, rounds close. */
    private void checkProgress() {
        long waited = now - Math.max(healed, closed);
        if (healed < Long.MAX_VALUE && waited > TIMEOUT_NANOS) {
            throw new IllegalStateException("no round closed for " + waited / 1_000_000_000L + " s after round " + round
                    + ", with no fault any more");
        }
    }

    /**
     * What was violated, one sentence each; also when nothing could be compared, or the run did not end.
     *
     * @param injected how many messages the network lost, repeated or delayed
     */
    public List<String> violations(long injected) {
        List<String> all = new ArrayList<>(violations);
        long servers = config.serverCrashes();
        long returns = config.crashes().size() - servers;
        // After a slice has moved, each worker may need its state.
        long forgotten = sliced == null ? this.forgotten : trial.n() * sliced.moves();
        if (joined > 2 * (returns + forgotten)) {
            all.add(joined + " joins after " + returns + " returns and " + servers + " of the server, which forgot "
                    + forgotten);
        }
        long explained =
                injected + joined + 2 * (returns + forgotten) + trial.n() * (servers + askedAgain + 4 * returned);
        int each = sliced == null || returns == 0 ? 1 : trial.slices().count(); // A new process joins every slice.
        if (injected < Long.MAX_VALUE && resyncs > explained * each) {
            all.add(resyncs + " repairs, more than " + injected + " faults explain");
        }
        if (finished == null) {
            all.add("the run did not end");
        } else if (finished.outcome() == Report.Outcome.FAILED) {
            all.add("the run failed: " + finished.reason());
        } else if (copies.compared() == 0 && lost == 0 && copies.exist) {
            all.add("no two copies ever had equal versions");
        }
        return all;
    }

    /** A hash of all delivered messages, with their senders, receivers and times. */
    public long trace() {
        return trace;
    }
}
