package laconic.node.slice;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.SliceMessage;
import laconic.node.event.RunEvent;
import laconic.node.event.RunEvent.WentBack;

/**
 * Decides for the hub which worker serves which slice of the model. When workers join or are lost, it sends all a new
 * {@link SliceMessage.Assignment} and collects their status. A slice without a server then goes to the worker with its newest replica.
 *
 * <p>With {@link SliceSetup#returnsInBackground}, a worker that comes back takes no part until it says that it has caught up. A slice that
 * is away from its preferred host then moves in two assignments: the first freezes its server, and the second follows when all workers
 * have that server's last downlink.
 */
final class SliceAssigner {

    /** The hub's callbacks for changes of the assignment. */
    interface Listener {

        /** Stores the hub's state before a new assignment is sent. */
        void checkpoint(Outbox out);

        void onSliceMoved(int slice);

        /** All workers are new processes without a checkpoint, so the run could only start over. */
        void onCheckpointsMissing(Outbox out);

        /** All workers have answered, and every slice has its server. */
        void onSettled(Outbox out);
    }

    private static final long NONE = Message.Downlink.NONE;

    private final SliceSetup setup;
    private final int n;
    private final Listener listener;
    /** The workers that the host can reach. */
    private final BitSet connected = new BitSet();
    /** The workers that take no part in the rounds even if they are connected, because they have to catch up or are leaving. */
    private final BitSet aside = new BitSet();

    private final BitSet leaving = new BitSet();
    private final long[] processes;
    /** For each lost worker the round in which it was lost; -1 for the others. */
    private final long[] lostSince;

    private final SortedMap<Integer, SliceMessage.Status> answers = new TreeMap<>();
    private SliceMessage.Assignment assignment;
    private boolean polling;
    /** Whether the last answers left a slice without a server. */
    private boolean awaitsNewerModel;
    /** A round that all slices have reached. */
    private long known;
    /** Whether the slices are paused at that round, so that they can return to their first hosts. */
    private boolean balancing;

    private boolean hasHadCheckpoint;
    /** Holds until every slice has a server. */
    private boolean areAbsentGivenUp;

    private IntPredicate mayServe = worker -> true;

    SliceAssigner(SliceSetup setup, Listener listener) {
        this.setup = setup;
        this.listener = listener;
        n = setup.plan().n();
        assignment = setup.slices().firstAssignment();
        connected.set(0, n);
        processes = new long[n];
        lostSince = new long[n];
        Arrays.fill(processes, -1);
        Arrays.fill(lostSince, -1);
    }

    void save(StateWriter out) {
        Slices.save(assignment, out);
        out.number(known).numbers(lostSince);
    }

    void load(StateReader in) throws DecodeException {
        assignment = setup.slices().load(in);
        known = in.number();
        in.numbers(lostSince);
        IntStream.range(0, n).filter(i -> !assignment.reachable().get(i)).forEach(this::setAside);
    }

    void limitServers(IntPredicate to) {
        mayServe = to;
    }

    void giveUpAbsent() {
        areAbsentGivenUp = true;
    }

    void onCheckpoint() {
        hasHadCheckpoint = true;
    }

    boolean hasHadCheckpoint() {
        return hasHadCheckpoint;
    }

    SliceMessage.Assignment assignment() {
        return assignment;
    }

    /** The workers that take part in the rounds. */
    BitSet reachable() {
        BitSet reachable = (BitSet) connected.clone();
        reachable.andNot(aside);
        return reachable;
    }

    private boolean takesPart(int worker) {
        return connected.get(worker) && !aside.get(worker);
    }

    boolean isCatchingUp(int worker) {
        return aside.get(worker) && !leaving.get(worker);
    }

    private void setAside(int worker) {
        aside.set(worker, setup.returnsInBackground());
    }

    List<Report.Absent> absent() {
        return IntStream.range(0, n)
                .filter(i -> !takesPart(i))
                .mapToObj(i -> new Report.Absent(i, lostSince[i] < 0 ? known : lostSince[i]))
                .toList();
    }

    BitSet lost() {
        return IntStream.range(0, n).filter(i -> lostSince[i] >= 0).collect(BitSet::new, BitSet::set, BitSet::or);
    }

    /** Whether the slices are below their quorum, or a slice cannot be continued, so that only an absent worker can help. */
    boolean lacksWorkers() {
        boolean sampled = setup.participation().sampling().probability() < 1;
        return reachable().cardinality() < (sampled ? 1 : setup.participation().quorumOf(n))
                || !polling && awaitsNewerModel;
    }

    /** Whether some workers have not answered the current assignment. */
    boolean isPolling() {
        return polling;
    }

    /** Polls the workers, because the previous hub may have died during a reassignment. */
    void onStart(Outbox out) {
        if (assignment.number() > 0) {
            poll(out);
        }
    }

    void onPeers(BitSet now, Outbox out) {
        if (!now.get(0, n).equals(connected)) {
            connected.clear();
            connected.or(now.get(0, n));
            IntStream.range(0, n).filter(i -> !connected.get(i)).forEach(this::setAside);
            poll(out);
        }
    }

    /** Registers a process that replaces a lost one. */
    void onJoin(int worker, long process, Outbox out) {
        if (process > processes[worker]) {
            processes[worker] = process;
            leaving.clear(worker);
            setAside(worker);
            poll(out);
        }
    }

    void onPresence(int worker, SliceMessage.Presence presence, Outbox out) {
        if (presence.number() == assignment.number()
                && connected.get(worker)
                && presence.takesPart() != takesPart(worker)) {
            aside.set(worker, !presence.takesPart());
            leaving.set(worker, !presence.takesPart());
            poll(out);
        }
    }

    /** Called when all slices have paused after this round. Returns whether they must wait for {@link Listener#onSettled}. */
    boolean startRebalancing(long round, Outbox out) {
        known = round;
        balancing = !setup.returnsInBackground() && !away().isEmpty();
        if (balancing) {
            poll(out);
        }
        return balancing;
    }

    /** The slices that are not at their preferred hosts. */
    private BitSet away() {
        return IntStream.range(0, setup.slices().count())
                .filter(s -> assignment.hosts().get(s).worker() != preferredHost(s))
                .collect(BitSet::new, BitSet::set, BitSet::or);
    }

    /** The slice's first host, if that takes part. Otherwise the slice stays, unless its host is leaving or a better one has a share. */
    private int preferredHost(int slice) {
        int first = setup.slices().host(slice);
        int present = assignment.hosts().get(slice).worker();
        if (takesPart(first) && hasShare(first)) {
            return first;
        }
        boolean stays = !leaving.get(present);
        return reachable().stream()
                .filter(i -> !stays || hasShare(i) && !hasShare(present))
                .boxed()
                .min(Comparator.<Integer, Boolean>comparing(i -> !hasShare(i))
                        .thenComparingLong(i -> load(i, slice, assignment.hosts())))
                .orElse(present);
    }

    /** The slices that a worker serves. The parts of this slice's share do not count, so that they stay together. */
    private long load(int worker, int slice, List<SliceMessage.Host> hosts) {
        return IntStream.range(0, hosts.size())
                .filter(s -> hosts.get(s).worker() == worker && (s == slice || shareOf(s) != shareOf(slice)))
                .count();
    }

    private int shareOf(int slice) {
        return setup.slices().layout().shareOf(slice);
    }

    /** Whether a slice goes where the previous part of its share has just gone. The user then hears of that share only once. */
    private boolean followsPrevious(int slice, List<SliceMessage.Host> hosts) {
        return slice > 0
                && shareOf(slice - 1) == shareOf(slice)
                && !hosts.get(slice - 1).equals(assignment.hosts().get(slice - 1))
                && hosts.get(slice - 1).worker() == hosts.get(slice).worker();
    }

    private boolean hasShare(int worker) {
        return setup.slices().layout().hasShare(worker) && mayServe.test(worker);
    }

    private void poll(Outbox out) {
        announce(assignment.round(), assignment.hosts(), new BitSet(), out);
    }

    private void announce(long round, List<SliceMessage.Host> hosts, BitSet frozen, Outbox out) {
        List<Long> newest = Arrays.stream(processes).boxed().toList();
        assignment = new SliceMessage.Assignment(assignment.number() + 1, round, reachable(), newest, hosts, frozen);
        answers.clear();
        polling = true;
        listener.checkpoint(out);
        retry(out);
    }

    /** Sends the assignment to the workers that have not answered. */
    void retry(Outbox out) {
        connected.stream().filter(i -> polling && !answers.containsKey(i)).forEach(i -> out.send(i, assignment));
    }

    void onStatus(int worker, SliceMessage.Status status, Outbox out) {
        if (polling && status.number() == assignment.number() && connected.get(worker)) {
            answers.put(worker, status);
            if (answers.size() == connected.cardinality()) {
                polling = false;
                decide(out);
            }
        }
    }

    private SliceMessage.Holding holding(int worker, int slice) {
        return answers.get(worker).slices().get(slice);
    }

    private void decide(Outbox out) {
        if (admitsAll()) {
            poll(out);
            return;
        }
        long round = answers.values().stream()
                .flatMap(status -> status.slices().stream())
                .mapToLong(each -> Math.max(each.replicaRound(), each.serverRound()))
                .max()
                .orElseThrow();
        BitSet lostBefore = lost();
        reportWorkers(Math.max(0, round), out);
        if (!lost().equals(lostBefore)) { // Else the next hub would not report a return.
            listener.checkpoint(out);
        }
        int[] lost = IntStream.range(0, setup.slices().count())
                .filter(s -> !isServed(s))
                .toArray();
        boolean startsOver = hasHadCheckpoint && round <= 0;
        if (startsOver && answers.size() == n) {
            listener.onCheckpointsMissing(out);
            return;
        }
        awaitsNewerModel = startsOver
                || !areAbsentGivenUp
                        && answers.size() < setup.workersMin()
                        && !Arrays.stream(lost).allMatch(this::canContinue);
        if (awaitsNewerModel) {
            return; // An unreachable worker may have a newer model.
        }
        List<SliceMessage.Host> hosts = new ArrayList<>(assignment.hosts());
        if (lost.length > 0) {
            replace(lost, hosts, Math.max(0, round), out);
            known = Math.max(0, round - 1);
        } else if (balancing) {
            returnToPreferredHosts(hosts, out);
        } else if (setup.returnsInBackground() && !away().equals(assignment.frozen())) {
            announce(assignment.round(), hosts, away(), out);
            return;
        } else if (!moveFrozen(hosts, round, out)) {
            return;
        }
        balancing = false;
        if (hosts.equals(assignment.hosts())) {
            areAbsentGivenUp = false;

            listener.onSettled(out);
        } else {
            announce(round, hosts, new BitSet(), out);
        }
    }

    /** Below the quorum nobody trains, so there is nothing to catch up with. Returns whether that has admitted a worker. */
    private boolean admitsAll() {
        BitSet before = reachable();
        if (before.cardinality() < setup.participation().quorumOf(n)) {
            connected.stream().filter(i -> !leaving.get(i)).forEach(aside::clear);
        }
        return !before.equals(reachable());
    }

    /** Moves the frozen slices, unless a worker still lacks a last downlink. Then returns false, and waits for that worker's next status. */
    private boolean moveFrozen(List<SliceMessage.Host> hosts, long round, Outbox out) {
        BitSet moving = movable();
        int[] behind = reachable().stream()
                .filter(i -> moving.stream()
                        .anyMatch(s -> holding(i, s).replicaRound()
                                < holding(hosts.get(s).worker(), s).serverRound()))
                .toArray();
        Arrays.stream(behind).forEach(answers::remove);
        polling = behind.length > 0;
        if (!polling) {
            moving.stream().forEach(s -> {
                String detail =
                        "slice " + shareOf(s) + ", from worker " + hosts.get(s).worker();
                move(s, preferredHost(s), hosts);
                if (!followsPrevious(s, hosts)) {
                    out.report(new Report.Incident(Report.Incident.Kind.SLICE_MOVED, preferredHost(s), round, detail));
                }
            });
        }
        return !polling;
    }

    /**
     * The frozen slices that can move now. A slice that has paused for an evaluation sends its downlink only when all slices have reached
     * that round. A frozen slice of an earlier round never does, so that one moves first.
     */
    private BitSet movable() {
        IntFunction<SliceMessage.Holding> atHost =
                s -> holding(assignment.hosts().get(s).worker(), s);
        long earliest = assignment.frozen().stream()
                .mapToLong(s -> atHost.apply(s).serverRound())
                .min()
                .orElse(NONE);
        return assignment.frozen().stream()
                .filter(s -> atHost.apply(s).serverRound()
                        <= Math.max(earliest, atHost.apply(s).replicaRound()))
                .collect(BitSet::new, BitSet::set, BitSet::or);
    }

    private boolean isServed(int slice) {
        int host = assignment.hosts().get(slice).worker();
        return connected.get(host) && holding(host, slice).serverRound() != NONE;
    }

    /** Whether a quorum has answered, and one of its workers has an up-to-date replica of the slice. With sampling any live one will do. */
    private boolean canContinue(int slice) {
        long least = setup.participation().sampling().probability() == 1 ? known - 1 : 0;
        return answers.size() >= setup.participation().quorumOf(n)
                && answers.keySet().stream()
                        .map(worker -> holding(worker, slice))
                        .anyMatch(each -> each.live() && Math.max(0, each.replicaRound()) >= least);
    }

    private void replace(int[] lost, List<SliceMessage.Host> hosts, long round, Outbox out) {
        boolean survivors = answers.values().stream()
                .flatMap(status -> status.slices().stream())
                .anyMatch(SliceMessage.Holding::live);
        for (int s : lost) {
            int before = hosts.get(s).worker();
            int next = successor(s, hosts);
            move(s, next, hosts);
            if (survivors && !followsPrevious(s, hosts)) {
                long modelRound = Math.max(0, holding(next, s).replicaRound());
                out.report(new Report.Script(
                        n, round, new RunEvent.SliceLost(shareOf(s), before, next, round, modelRound)));
            }
        }
        if (!survivors) {
            out.report(new Report.Script(
                    n, round, new WentBack(WentBack.WORKERS, round > 0 ? round : -1, WentBack.After.LOSS)));
        }
    }

    /**
     * The worker with the newest replica of a lost slice. Workers with a share come first, also if they lack the last round: the lost
     * server may have sent that round to some workers only.
     */
    private int successor(int slice, List<SliceMessage.Host> hosts) {
        Comparator<Integer> order = Comparator.<Integer>comparingLong(
                        i -> -holding(i, slice).replicaRound())
                .thenComparing(i -> !takesPart(i))
                .thenComparing(i -> !hasShare(i))
                .thenComparing(i -> i != setup.slices().host(slice))
                .thenComparingLong(i -> load(i, slice, hosts));
        int newest = answers.keySet().stream().min(order).orElseThrow();
        if (hasShare(newest)) {
            return newest;
        }
        long least = holding(newest, slice).replicaRound() - 1;
        return answers.keySet().stream()
                .filter(i -> hasShare(i)
                        && holding(i, slice).live()
                        && holding(i, slice).replicaRound() >= least)
                .min(order)
                .orElse(newest);
    }

    private void returnToPreferredHosts(List<SliceMessage.Host> hosts, Outbox out) {
        // If the hub receives the model, the workers receive it only with the next round.
        long least = setup.sendsModel() ? known - 1 : known;
        for (int s : away().stream().toArray()) {
            int next = preferredHost(s);
            if (holding(next, s).live() && holding(next, s).replicaRound() >= least) {
                move(s, next, hosts);
                String moves = next == setup.slices().host(s) ? "returns" : "moves";
                if (!followsPrevious(s, hosts)) {
                    String text = "Slice " + shareOf(s) + " of the server " + moves + " to worker " + next
                            + " in round " + known + "." + RunEvent.SliceLost.ANEW;
                    out.report(new Report.Script(n, known, new RunEvent.Warning(text)));
                }
            }
        }
    }

    private void move(int slice, int worker, List<SliceMessage.Host> hosts) {
        hosts.set(slice, new SliceMessage.Host(worker, hosts.get(slice).term() + 1));
        listener.onSliceMoved(slice);
    }

    private void reportWorkers(long round, Outbox out) {
        for (int i = 0; i < n; i++) {
            if (!takesPart(i) && lostSince[i] < 0) {
                lostSince[i] = round;
                String why = leaving.get(i)
                        ? "it was told to leave"
                        : connected.get(i) ? "it has restarted" : "it cannot be reached";
                out.report(new Report.Incident(Report.Incident.Kind.WORKER_LOST, i, round, why));
            } else if (takesPart(i) && lostSince[i] >= 0) {
                lostSince[i] = -1;
                out.report(new Report.Incident(Report.Incident.Kind.WORKER_RETURNED, i, round, "it takes part again"));
            }
        }
    }
}
