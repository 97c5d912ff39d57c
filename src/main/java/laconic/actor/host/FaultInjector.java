package laconic.actor.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import laconic.experiment.FaultsConfig;
import laconic.math.Purpose;
import laconic.math.SeededRandomness;
import laconic.network.routing.ServerEndpoint;
import laconic.node.Message;
import laconic.node.Odds;
import laconic.node.event.Fault;

/**
 * Injects network faults for one node's process: it decides whether each sent message is lost, corrupted, duplicated or delayed. The random
 * draw depends only on the run's seed, the link and the message's number on that link, not on timing.
 *
 * <p>The hub applies partitions between a worker and itself, in both directions, by its own clock. With a token the hub has
 * the machines cut or limit their own links instead, so that the cluster reacts as to a real fault.
 */
final class FaultInjector {

    /** The offset between the message numbers of a node's successive processes. */
    private static final long NUMBERS_PER_PROCESS = 1L << 40;

    private static final long LATENESS_NANOS = 10_000_000L;

    /** Linux's shortest time-out before TCP sends a packet again. */
    private static final long RETRANSMISSION_NANOS = 200_000_000L;

    /** Null unless the first step matters. */
    final FaultClock clock;

    private final InjectedFaults injected;
    private final FaultsConfig faults;
    private final SeededRandomness randomness;
    private final int self;
    private final int n;
    private final long process;
    private final long[] sent;
    private final int[] inFlight;

    /** When this node's limited uplink has carried its messages, and when each receiver's limited downlink has. */
    private long uplinkFreeAt;

    private final long[] downlinksFreeAt;

    FaultInjector(InjectedFaults injectedFaults, int self, int n, long process) {
        injected = injectedFaults;
        faults = injectedFaults.faults();
        clock = injectedFaults.firstSteps() == null ? null : new FaultClock(injectedFaults.firstSteps());
        randomness = new SeededRandomness(injectedFaults.seed(), n);
        this.self = self;
        this.n = n;
        this.process = process;
        sent = new long[n + 1];
        inFlight = new int[n + 1];
        downlinksFreeAt = new long[n + 1];
    }

    boolean awaitsFirstStep() {
        return injected.awaitsFirstStep();
    }

    /** The faults' time, which all other methods take as {@code now}. It is negative before a first step that they wait for. */
    long timeAt(long runNanos) {
        return awaitsFirstStep() ? clock.nanos() : runNanos;
    }

    /** Decides the faults of a message sent at {@code now}. */
    Odds.Fate fate(int to, long now) {
        long number = process * NUMBERS_PER_PROCESS + sent[to]++;
        boolean calm = now >= faults.untilNanos();
        boolean full = !calm && faults.queue() > 0 && inFlight[to] >= faults.queue();
        if (full || (to != n || self == n) && cuts(self, to, now)) {
            return new Odds.Fate(true, false, 0, -1);
        }
        if (calm) {
            return Odds.Fate.FAIR;
        }
        Odds.Fate fate =
                faults.odds().fate(randomness.draw(Purpose.NETWORK, self * (n + 1) + to, number), LATENESS_NANOS);
        return fate.later(faults.slowNanos(self));
    }

    /** The time that a message waits for limited links. It is 0 with a token, where the machines limit their connections. */
    long transferNanos(int to, Message message, long runNanos) {
        if (injected.endpoint() != null || faults.limits().isEmpty()) {
            return 0;
        }
        long bits = message.payloadBits();
        long origin = runNanos - Math.max(0, timeAt(runNanos)); // A limit from 0 on also holds before the first step.
        uplinkFreeAt = origin + carried(bits, self, FaultsConfig.Way.OUT, Math.max(uplinkFreeAt, runNanos) - origin);
        downlinksFreeAt[to] =
                origin + carried(bits, to, FaultsConfig.Way.IN, Math.max(downlinksFreeAt[to], runNanos) - origin);
        return Math.max(uplinkFreeAt, downlinksFreeAt[to]) - runNanos;
    }

    /** The moment at which a worker's link has carried so many bits, at the rates that it has meanwhile. */
    private long carried(double bits, int worker, FaultsConfig.Way direction, long begin) {
        double rate = faults.rate(worker, direction, begin);
        long change = faults.nextChangeOfLimits(begin);
        long nanos = Math.round(1e9 * bits / rate);
        return nanos <= change - begin
                ? begin + nanos
                : carried(bits - rate * (change - begin) / 1e9, worker, direction, change);
    }

    /** The hub calls it whenever a limit begins or ends, and whenever a worker gets a machine. */
    void limitMachines(IntFunction<String> hosts, long now) {
        if (self == n && injected.endpoint() instanceof ServerEndpoint first) {
            InjectedFaults.limit(
                    first, faults, IntStream.range(0, n).mapToObj(hosts).toList(), Math.max(0, now));
        }
    }

    /** The moments from {@code now} on at which a limit begins or ends. */
    LongStream changesOfLimits(long now) {
        return LongStream.iterate(
                faults.nextChangeOfLimits(now),
                nanos -> self == n && nanos < Long.MAX_VALUE,
                faults::nextChangeOfLimits);
    }

    /** When a message that is lost now is sent again; −1 if that is left to the protocol. */
    long retransmissionNanos(int to, long now) {
        return injected.retransmits() && !cuts(self, to, now) ? RETRANSMISSION_NANOS : -1;
    }

    /** Whether a partition drops a message that arrives now. Only ever true at the hub. */
    boolean loses(int from, long now) {
        return self == n && cuts(from, self, now);
    }

    /** A copy of the frame with one wrong bit. */
    static byte[] corrupt(byte[] frame) {
        byte[] copy = frame.clone();
        copy[copy.length / 2] ^= 1;
        return copy;
    }

    private boolean cuts(int from, int to, long now) {
        return injected.endpoint() == null && faults.partitions().stream().anyMatch(each -> each.cuts(from, to, now));
    }

    /** Counts a message as in flight. */
    void onSent(int to) {
        inFlight[to]++;
    }

    /** Counts a message as delivered. */
    void onDelivered(int to) {
        inFlight[to]--;
    }

    /** The faults that this node begins and reports. A continued run does not repeat those before {@code now}. */
    List<Fault> timed(long now) {
        return faults.timed().stream()
                .filter(each -> self == n && injected.isReported() && each.atNanos() >= now)
                .toList();
    }

    /** The faults that an earlier leader has begun, and whose end this node reports. */
    List<Fault> inherited(long now) {
        boolean hasElection = injected.endpoint() != null && injected.endpoint().hasElection();
        return timed(0).stream()
                .filter(each -> hasElection && each.atNanos() < now && each.heals() && each.backNanos() > now)
                .toList();
    }

    /**
     * Begins a fault, and returns it with the workers that it has hit. Of a partition's two sides, the one without the hub is cut off.
     *
     * @param hosts each worker's endpoint; empty for a worker that has none
     */
    Fault begin(Fault fault, IntFunction<String> hosts) {
        if (!(injected.endpoint() instanceof ServerEndpoint first)) {
            return fault;
        }
        Set<String> named = fault.workers().stream().map(hosts::apply).collect(Collectors.toSet());
        if (!fault.kind().cutsNetwork()) {
            named.forEach(endpoint -> first.inject(endpoint, fault));
            return fault;
        }
        boolean isOtherSide = fault.kind() == Fault.Kind.PARTITION && named.contains(first.name());
        List<Integer> hit = new ArrayList<>();
        IntStream.range(0, n)
                .boxed()
                .collect(Collectors.groupingBy(hosts::apply))
                .forEach((endpoint, workers) -> {
                    if (named.contains(endpoint) != isOtherSide && first.inject(endpoint, fault.of(workers))) {
                        hit.addAll(workers);
                    }
                });
        return fault.of(hit.stream().sorted().toList());
    }

    /** The pauses to inject into this process. A restarted process has none. */
    List<FaultsConfig.Pause> pauses() {
        return process > 0
                ? List.of()
                : faults.pauses().stream().filter(each -> each.worker() == self).toList();
    }
}
