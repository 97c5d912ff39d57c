package laconic.experiment;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import laconic.node.Odds;
import laconic.node.event.Fault;

/**
 * The experiment's section {@code faults}: the message faults, crashes, partitions, pauses and spoiled updates to inject, in the simulator or on actors.
 * Times count from the run's start, or from its first step. {@link FaultsSection} has the keys.
 *
 * @param odds the fault probabilities of each message
 * @param queue messages that a link holds at most, further ones are lost; 0 for no limit
 * @param disk the server's disk
 * @param untilNanos when all message faults except partitions end; {@link Long#MAX_VALUE} for never
 * @param fromFirstStep whether the times count from the moment at which all workers have begun their first step
 */
public record FaultsConfig(
        Odds odds,
        int queue,
        List<Crash> crashes,
        List<Partition> partitions,
        List<Pause> pauses,
        List<Slow> slow,
        List<Limit> limits,
        Disk disk,
        long untilNanos,
        List<Spoil> spoils,
        boolean fromFirstStep) {

    /** Without spoiled updates, and timed from the run's start. */
    public FaultsConfig(
            Odds odds,
            int queue,
            List<Crash> crashes,
            List<Partition> partitions,
            List<Pause> pauses,
            List<Slow> slow,
            List<Limit> limits,
            Disk disk,
            long untilNanos) {
        this(odds, queue, crashes, partitions, pauses, slow, limits, disk, untilNanos, List.of(), false);
    }

    /** No faults. */
    public static final FaultsConfig NONE = new FaultsConfig(
            Odds.NONE, 0, List.of(), List.of(), List.of(), List.of(), List.of(), Disk.FAST, Long.MAX_VALUE);

    /** The worker number that stands for the server. */
    public static final int SERVER = -1;

    /** Which messages a partition loses, or a limit slows down: both ways, those from its workers, or those to them. */
    public enum Way {
        BOTH,
        OUT,
        IN
    }

    /** Drops messages between {@code workers} and all other nodes until {@code backNanos} ({@link Long#MAX_VALUE} for ever). */
    public record Partition(List<Integer> workers, Way way, long atNanos, long backNanos) {

        /** Whether this partition drops a message from node {@code from} to node {@code to} at time {@code now}. */
        public boolean cuts(int from, int to, long now) {
            if (now < atNanos || now >= backNanos) {
                return false;
            }
            boolean out = workers.contains(from);
            return out != workers.contains(to) && (way == Way.BOTH || (way == Way.OUT) == out);
        }
    }

    /** A worker's process that pauses, and then handles all messages that arrived meanwhile. */
    public record Pause(int worker, long atNanos, long backNanos) {}

    /** A training loop whose learning rate is multiplied by a factor until {@code backNanos} ({@link Long#MAX_VALUE} for ever). */
    public record Spoil(int worker, double factor, long atNanos, long backNanos) {}

    /** Workers whose messages are all delayed by {@code delayNanos} &gt; 0. */
    public record Slow(List<Integer> workers, long delayNanos) {}

    /**
     * A process crash, with an optional restart that has lost its memory.
     *
     * @param worker its number, or {@link #SERVER}
     * @param backNanos when a new process starts; {@link Long#MAX_VALUE} for never
     */
    public record Crash(int worker, long atNanos, long backNanos) {

        /** Whether the server crashes. It restarts with its disk. */
        public boolean ofServer() {
            return worker == SERVER;
        }
    }

    /**
     * A temporary bandwidth limit on the links of some workers.
     *
     * @param bitsPerSecond at most in each direction of {@code way}, &gt; 0
     * @param backNanos when the limit ends; {@link Long#MAX_VALUE} for never
     */
    public record Limit(List<Integer> workers, double bitsPerSecond, long atNanos, long backNanos, Way way) {

        /** In both directions. */
        public Limit(List<Integer> workers, double bitsPerSecond, long atNanos, long backNanos) {
            this(workers, bitsPerSecond, atNanos, backNanos, Way.BOTH);
        }

        private Fault fault() {
            return new Fault(Fault.Kind.BANDWIDTH, workers, atNanos, backNanos);
        }

        private String text() {
            String direction = switch (way) {
                case BOTH -> " each way";
                case OUT -> " out";
                case IN -> " in";
            };
            return bitsPerSecond == Double.POSITIVE_INFINITY
                    ? "unlimited"
                    : bitsPerSecond < 1e6
                            ? Decimal.exact(bitsPerSecond / 1e3) + " kbit/s" + direction
                            : Decimal.exact(bitsPerSecond / 1e6) + " Mbit/s" + direction;
        }

        /** @param direction {@link Way#OUT} or {@link Way#IN} */
        public boolean holds(int worker, Way direction, long now) {
            return workers.contains(worker)
                    && (way == Way.BOTH || way == direction)
                    && atNanos <= now
                    && now < backNanos;
        }
    }

    /**
     * The simulated disk of a server that crashes.
     *
     * @param latencyNanos mean time until what is written is durable
     * @param torn probability that a crash leaves a record in progress half-written
     */
    public record Disk(long latencyNanos, double torn) {

        /** A disk whose writes are durable at once. */
        public static final Disk FAST = new Disk(0, 0);
    }

    FaultsConfig with(Limit further) {
        List<Limit> all = Stream.concat(limits.stream(), Stream.of(further)).toList();
        return new FaultsConfig(
                odds, queue, crashes, partitions, pauses, slow, all, disk, untilNanos, spoils, fromFirstStep);
    }

    /** The section {@code faults} as HOCON that gives these faults again; keys at their defaults are left out. */
    public String text() {
        return FaultsSection.text(this);
    }

    /** The crashes, partitions, pauses, spoiled workers and limits, by their start. */
    public List<Fault> timed() {
        List<Fault> all = new ArrayList<>();
        crashes.forEach(it -> all.add(new Fault(Fault.Kind.CRASH, List.of(it.worker), it.atNanos, it.backNanos)));
        partitions.forEach(it -> all.add(new Fault(Fault.Kind.PARTITION, it.workers, it.atNanos, it.backNanos)));
        pauses.forEach(it -> all.add(new Fault(Fault.Kind.PAUSE, List.of(it.worker), it.atNanos, it.backNanos)));
        spoils.forEach(it -> all.add(new Fault(Fault.Kind.SPOIL, List.of(it.worker), it.atNanos, it.backNanos)));
        limits.forEach(it -> all.add(it.fault()));
        return all.stream()
                .distinct()
                .sorted(Comparator.comparingLong(Fault::atNanos))
                .toList();
    }

    /** One of the {@link #timed} faults, with a limit's rates and with the clock of its times. */
    public String describe(Fault fault) {
        String rates = limitsOf(fault).map(Limit::text).collect(Collectors.joining(", "));
        return fault.description()
                + (fromFirstStep ? ", counted from the first step" : "")
                + (rates.isEmpty() ? "" : " (" + rates + ")");
    }

    /** The limits behind one of the {@link #timed} faults; none for another kind. */
    public Stream<Limit> limitsOf(Fault fault) {
        return limits.stream().filter(each -> each.fault().equals(fault));
    }

    /** Whether the time of the first step matters: as the clock's origin, or because a fault may be over by then. */
    public boolean needsFirstStep() {
        return fromFirstStep || untilNanos < Long.MAX_VALUE || timed().stream().anyMatch(Fault::heals);
    }

    /** The number of server crashes. */
    public int serverCrashes() {
        return (int) crashes.stream().filter(Crash::ofServer).count();
    }

    /** Whether no fault is configured. */
    public boolean none() {
        return odds.none()
                && queue == 0
                && crashes.isEmpty()
                && partitions.isEmpty()
                && pauses.isEmpty()
                && spoils.isEmpty()
                && slow.isEmpty()
                && limits.isEmpty();
    }

    /** The factor of a worker's learning rate at a time; 1 without a fault. */
    public double spoiling(int worker, long nanos) {
        return spoils.stream()
                .filter(each -> each.worker == worker && each.atNanos <= nanos && nanos < each.backNanos)
                .mapToDouble(Spoil::factor)
                .reduce(1, (product, factor) -> product * factor);
    }

    /** The bits a second of a worker's link in one direction, at a time; infinite without a limit. */
    public double rate(int worker, Way direction, long nanos) {
        return limits.stream()
                .filter(each -> each.holds(worker, direction, nanos))
                .mapToDouble(Limit::bitsPerSecond)
                .reduce(Double.POSITIVE_INFINITY, Math::min);
    }

    /** The first moment after {@code nanos} at which a limit begins or ends; {@link Long#MAX_VALUE} for none. */
    public long nextChangeOfLimits(long nanos) {
        return limits.stream()
                .flatMapToLong(each -> LongStream.of(each.atNanos, each.backNanos))
                .filter(each -> each > nanos)
                .reduce(Long.MAX_VALUE, Math::min);
    }

    /** The delay of a worker's messages. */
    public long slowNanos(int worker) {
        return slow.stream()
                .filter(each -> each.workers.contains(worker))
                .mapToLong(Slow::delayNanos)
                .sum();
    }

    /** The end time of each timed fault. */
    private LongStream returns() {
        return Stream.of(
                        crashes.stream().mapToLong(Crash::backNanos),
                        partitions.stream().mapToLong(Partition::backNanos),
                        pauses.stream().mapToLong(Pause::backNanos),
                        limits.stream().mapToLong(Limit::backNanos))
                .flatMapToLong(each -> each);
    }

    /** The latest end of a temporary fault; 0 if there is none. */
    public long lastReturnNanos() {
        return returns().filter(back -> back < Long.MAX_VALUE).max().orElse(0);
    }

    /** The time when the last fault ends; {@link Long#MAX_VALUE} if one never does. */
    public long healedNanos() {
        boolean messages = !odds.none() || queue > 0 || !slow.isEmpty();
        return Math.max(messages ? untilNanos : 0, returns().max().orElse(0));
    }
}
