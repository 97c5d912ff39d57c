package laconic.simulator;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.experiment.FaultsConfig;
import laconic.experiment.NetworkConfig;
import laconic.math.Draw;
import laconic.math.Purpose;
import laconic.math.Ranges;
import laconic.math.SeededRandomness;
import laconic.method.Oracle;
import laconic.node.Durable;
import laconic.node.GlobalSnapshot;
import laconic.node.Gradients;
import laconic.node.Message;
import laconic.node.Node;
import laconic.node.NodeFactory;
import laconic.node.NodeFuture;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Timer;
import laconic.node.WatchedGradients;

/**
 * A deterministic discrete-event simulator: runs all nodes on one thread in virtual time, over a network that delays, loses, duplicates and
 * reorders messages. The same seed gives the same run, event by event.
 */
public final class Simulator {

    private static final int WORLD = -1;
    private static final int DISK = -1;
    private static final int FUTURES = -2;
    private static final long DETECTION_NANOS = 1_000_000_000L;

    /** @param link on which a message arrives; null for none */
    private record Event(long at, long order, Links.Link link, int node, Action action) implements Comparable<Event> {

        @Override
        public int compareTo(Event other) {
            return at == other.at ? Long.compare(order, other.order) : Long.compare(at, other.at);
        }
    }

    private interface Action {
        void on(Node node, Host out);
    }

    private final int n;
    private final NetworkConfig network;
    private final SeededRandomness randomness;
    private final NodeFactory processes;
    private final Consumer<Report> reports;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Node[] nodes;
    private final Host[] hosts;
    private final int[] starts;
    private final BitSet reachable = new BitSet();
    private final Disk disk;
    private long diskEvents;
    private final Links links;
    private long now;
    private long order;
    private long messages;
    private long faults;
    private boolean finished;
    private final boolean hubDies;
    private final ArrayDeque<Row> rows = new ArrayDeque<>();
    private Consumer<GlobalSnapshot> cuts;
    private long lateNanos;
    private long callback;
    private long timeout = Long.MAX_VALUE;
    private long progressed;

    /**
     * @param n workers or peers; node n is the hub, which has a disk
     * @param config what happens to processes and messages
     * @param reports receives the reports of all nodes
     */
    public Simulator(
            int n,
            NetworkConfig network,
            FaultsConfig config,
            long seed,
            NodeFactory processes,
            Consumer<Report> reports) {
        this.n = n;
        this.network = network;
        this.processes = processes;
        this.reports = reports;
        randomness = new SeededRandomness(seed, n);
        hubDies = config.crashes().stream().anyMatch(FaultsConfig.Crash::ofServer);
        links = new Links(n, network, config, randomness);
        disk = new Disk(config.disk());
        progressed = config.lastReturnNanos();
        nodes = new Node[n + 1];
        hosts = new Host[n + 1];
        starts = new int[n + 1];
        reachable.set(0, n + 1);
        for (int i = 0; i <= n; i++) {
            boot(i);
        }
        config.crashes().forEach(this::schedule);
        config.partitions().forEach(this::schedule);
        for (FaultsConfig.Pause each : config.pauses()) {
            at(each.atNanos(), each.worker(), (node, out) -> out.pause(each.backNanos()));
        }
    }

    private void boot(int i) {
        Host host = new Host(i);
        hosts[i] = host;
        links.renew(i);
        nodes[i] = processes.start(i, starts[i], starts[i] > 0, host::charging);
        if (i == n && starts[i] > 0) {
            disk.restore(nodes[i]);
            nodes[i].recall(List.copyOf(rows));
        }
        starts[i]++;
        at(now, i, (node, out) -> node.onStart(out));
    }

    private void schedule(FaultsConfig.Crash crash) {
        int node = crash.ofServer() ? n : crash.worker();
        at(crash.atNanos(), WORLD, (hub, out) -> {
            nodes[node] = null;
            hosts[node] = null;
            if (node == n) {
                disk.lose(now, diskDraw());
            }
        });
        at(crash.atNanos() + DETECTION_NANOS, WORLD, (hub, out) -> {
            if (nodes[node] == null) {
                reachable.clear(node);
                notifyHub();
            }
        });
        if (crash.backNanos() < Long.MAX_VALUE) {
            at(crash.backNanos(), WORLD, (hub, out) -> {
                boot(node);
                reachable.set(node, !links.parted(node, now, DETECTION_NANOS));
                notifyHub();
            });
        }
    }

    /** Schedules a partition. The hub notices it after a second, and then takes the other side for unreachable. */
    private void schedule(FaultsConfig.Partition cut) {
        at(cut.atNanos() + DETECTION_NANOS, WORLD, (hub, out) -> believe());
        if (cut.backNanos() < Long.MAX_VALUE) {
            at(cut.backNanos(), WORLD, (hub, out) -> believe());
        }
    }

    private void notifyHub() {
        at(now, n, (hub, out) -> hub.onPeers(reachable, out));
    }

    private Draw diskDraw() {
        return randomness.draw(Purpose.NETWORK, DISK, diskEvents++);
    }

    /**
     * Delays the futures of gradients beyond their computing time. Call before {@link #run}.
     *
     * @param nanosMax the longest extra delay; each delay is drawn at random
     */
    public Simulator lateFutures(long nanosMax) {
        lateNanos = nanosMax;
        return this;
    }

    /** Passes on a snapshot of all nodes whenever the hub stores its state. Call before {@link #run}. */
    public Simulator onSnapshot(Consumer<GlobalSnapshot> listener) {
        cuts = listener;
        return this;
    }

    /** Resumes the nodes from a snapshot, at that snapshot's time. Call before {@link #run}. */
    public Simulator from(GlobalSnapshot cut) throws DecodeException {
        now = cut.nanos();
        for (int i = 0; i <= n; i++) {
            if (cut.states().get(i).length() > 0) {
                nodes[i].restore(cut.states().get(i), List.of());
            }
        }
        return this;
    }

    private void believe() {
        for (int i = 0; i < n; i++) {
            reachable.set(i, !links.parted(i, now, DETECTION_NANOS) && (reachable.get(i) || nodes[i] != null));
        }
        notifyHub();
    }

    /** Fails a run that makes no progress for this long after the last node has returned. Call before {@link #run}. */
    public Simulator giveUpAfter(long nanos) {
        timeout = nanos;
        return this;
    }

    /** Runs until the hub reports the end, or nothing is left to happen. */
    public void run() {
        while (!finished && !events.isEmpty()) {
            step();
            if (now - progressed > timeout) {
                giveUp();
                return;
            }
        }
    }

    private void giveUp() {
        long seconds = timeout / 1_000_000_000L;
        String reason = "who is away stays away, and no round has closed for " + seconds + " s of virtual time";
        reports.accept(new Report.Finished(Report.Outcome.FAILED, reason, new double[0]));
    }

    private void step() {
        Event event = events.poll();
        now = Math.max(now, event.at);
        if (event.link != null) {
            event.link.arrived();
        }
        if (event.node == WORLD) {
            event.action.on(null, null);
            return;
        }
        Node node = nodes[event.node];
        Host host = hosts[event.node];
        if (node == null) {
            faults += event.link != null ? 1 : 0;
            return;
        }
        if (host.busyUntil > now) {
            faults += event.link != null && host.pausedUntil > now ? 1 : 0;
            events.add(new Event(host.busyUntil, order++, null, event.node, event.action));
            return;
        }
        event.action.on(node, host);
        host.flush();
    }

    /** Virtual nanoseconds since the start. */
    public long nanos() {
        return now;
    }

    /** Messages sent so far. */
    public long messages() {
        return messages;
    }

    /**
     * How often a message was lost, repeated or delayed so far, beyond what its links ask for: by the network, by a
     * pause, or because its receiver was dead.
     */
    public long faults() {
        return faults + links.faults();
    }

    private void at(long time, int node, Action action) {
        events.add(new Event(time, order++, null, node, action));
    }

    /** One process's outbox; what it sends leaves when its gradient step is done. */
    private final class Host implements Outbox {

        private final int self;
        private long busyUntil;
        private long pausedUntil;
        private long work;

        Host(int self) {
            this.self = self;
        }

        void pause(long until) {
            pausedUntil = Math.max(pausedUntil, until);
            busyUntil = Math.max(busyUntil, until);
        }

        /** The node's gradients, whose computing takes time. */
        Gradients charging(Gradients source) {
            return new WatchedGradients(source) {

                @Override
                public void begin(long round) {
                    work += network.computeNanos(self, n);
                    source.begin(round);
                }

                @Override
                public Oracle.Gradient gradient(Ranges x) {
                    return source.gradient(x);
                }
            };
        }

        void flush() {
            if (work > 0) {
                busyUntil = now + work;
                work = 0;
            }
        }

        @Override
        public void send(int to, Message message) {
            if (self == n && disk.free() > now) {
                at(disk.free(), n, (node, out) -> {
                    if (out == this) {
                        leave(to, message);
                    }
                });
            } else {
                leave(to, message);
            }
        }

        private void leave(int to, Message message) {
            messages++;
            if (links.shares(self, to)) {
                at(now + work, WORLD, (hub, none) -> {
                    links.share(self, to, message.payloadBits(), now);
                    at(now, WORLD, (same, nobody) -> carry(to, message, now));
                });
            } else {
                carry(to, message, now + work);
            }
        }

        private void carry(int to, Message message, long start) {

            for (Links.Arrival each : links.carry(self, to, message.payloadBits(), now, start)) {
                events.add(new Event(each.at(), order++, each.link(), to, (node, out) -> {
                    if (each.changed()) {
                        out.report(new Report.Incident(Report.Incident.Kind.UNDECODABLE, to, -1, "a wrong checksum"));
                    } else {
                        node.onMessage(self, message, out);
                    }
                }));
            }
        }

        @Override
        public void persist(Durable part) {
            if (self == n) {
                disk.write(part, now, diskDraw());
            }
            if (cuts != null && self == n && part.isCheckpoint()) {
                List<SavedState> states = new ArrayList<>();
                for (int i = 0; i < n; i++) {
                    states.add(
                            nodes[i] == null
                                    ? SavedState.NOTHING
                                    : nodes[i].save().copied());
                }
                states.add(part.saved().copied());
                cuts.accept(new GlobalSnapshot(part.round(), now, states));
            }
        }

        @Override
        public void wakeAfter(long nanos, Timer timer) {

            at(now + work + Math.max(1, nanos), self, (node, out) -> {
                if (out == this) {
                    node.onTimer(timer, out);
                }
            });
        }

        /** A pending gradient is computed elsewhere, so the node is not busy meanwhile. */
        @Override
        public void wakeWhenDone(NodeFuture of, Timer timer) {

            double late = lateNanos
                    * randomness.draw(Purpose.NETWORK, FUTURES, callback++).uniform(0);
            at(now + work + (long) late, self, (node, out) -> {
                if (out == this) {
                    of.await();
                    node.onTimer(timer, out);
                }
            });
            work = 0;
        }

        @Override
        public void report(Report report) {
            reports.accept(Report.Incident.at(now, report));
            progressed = report instanceof Report.Incident ? progressed : Math.max(progressed, now);
            if (hubDies && report instanceof Report.Evaluated evaluated) {
                while (!rows.isEmpty()
                        && rows.getLast().round() >= evaluated.row().round()) {
                    rows.removeLast(); // These rows are of rounds that were lost.
                }
                rows.add(evaluated.row());
            }
            finished |= report instanceof Report.Finished;
        }

        @Override
        public long nanos() {
            return now;
        }

        @Override
        public long wireBytes() {
            return -1;
        }
    }
}
