package laconic.experiment;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import laconic.node.Odds;
import laconic.node.event.Fault;

/**
 * The experiment's section {@code faults}: the message faults, crashes, partitions, pauses and spoiled updates to inject, in the simulator or on actors.
 * Times count from the run's start, or from its first step.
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

    private enum Origin {
        START,
        FIRST_STEP
    }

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

    private static final Key<Double> LOSS = Key.of("loss", Kind.probability(), 0.0, "share of messages lost");
    private static final Key<Double> DUPLICATE =
            Key.of("duplicate", Kind.probability(), 0.0, "share of messages delivered twice");
    private static final Key<Double> REORDER =
            Key.of("reorder", Kind.probability(), 0.0, "share of messages that later ones overtake");
    private static final Key<Double> CORRUPT =
            Key.of("corrupt", Kind.probability(), 0.0, "share of messages with changed bytes; a checksum detects them");
    private static final Key<Long> DELAY =
            Key.of("delay", Kind.duration(), 0L, "mean of an exponentially distributed delay of every message");
    private static final Key<Long> QUEUE = Key.of(
            "queue", Kind.whole(0, 1 << 20), 0L, "longest queue of a link; further messages are lost; 0: no limit");

    private static final Key<String> DIES = Key.required(
            "node", Kind.text("server, worker-0, worker-1, …", "server|worker-\\d{1,9}"), "the process that crashes");
    private static final Key<Long> AT = Key.required("at", Kind.duration(), "time of the crash");
    private static final Key<Long> BACK =
            Key.optional("back", Kind.duration(), "time of the restart; by default never");
    private static final Key<List<Settings>> CRASH = Key.of(
            "crash",
            Kind.listOf(Settings.kind(List.of(DIES, AT, BACK), "a crash")),
            List.of(),
            "processes that crash: { node = worker-3, at = 2s, back = 4s }. In simulate also node = server, "
                    + "which restarts from its disk as durability says");
    private static final Key<String> NODE =
            Key.required("node", Kind.text("worker-0, worker-1, …", "worker-\\d{1,9}"), "the process that pauses");
    private static final Key<List<String>> NODES =
            Key.required("nodes", Kind.listOf(NODE.kind()), "the workers on one side");
    private static final Key<Way> WAY = Key.of(
            "way", Kind.choice(Way.class), Way.BOTH, "direction of lost messages: both, from the nodes, or to them");
    private static final Key<Long> FROM = Key.required("at", Kind.duration(), "start");
    private static final Key<Long> WHOLE = Key.optional("back", Kind.duration(), "end; by default never");
    private static final Key<List<Settings>> PARTITION = Key.of(
            "partition",
            Kind.listOf(Settings.kind(List.of(NODES, WAY, FROM, WHOLE), "a partition")),
            List.of(),
            "partitions between some workers and all others: { nodes = [worker-0], way = out, at = 1s, back "
                    + "= 3s }. way: both, out or in");
    private static final Key<Long> PAUSE_END = Key.required("back", Kind.duration(), "end of the pause");
    private static final Key<List<Settings>> PAUSE = Key.of(
            "pause",
            Kind.listOf(Settings.kind(List.of(NODE, FROM, PAUSE_END), "a pause")),
            List.of(),
            "processes that pause: { node = worker-3, at = 2s, back = 4s }");
    private static final Key<String> SPOILED =
            Key.required("node", NODE.kind(), "the worker whose updates are spoiled");
    private static final Key<Double> FACTOR = Key.of("factor", Kind.above(0), 1000.0, "multiplies the learning rate");
    private static final Key<List<Settings>> SPOIL = Key.of(
            "spoil",
            Kind.listOf(Settings.kind(List.of(SPOILED, FACTOR, FROM, WHOLE), "a spoiled worker")),
            List.of(),
            "training loops whose learning rate is multiplied: { node = worker-1, factor = 1000, at = 20s, back = 40s }");
    private static final Key<Long> LATE = Key.required("delay", Kind.duration(), "delay of each message");
    private static final Key<List<Settings>> SLOW = Key.of(
            "slow",
            Kind.listOf(Settings.kind(List.of(NODES, LATE), "slow workers")),
            List.of(),
            "workers whose messages are delayed: { nodes = [worker-3], delay = 200ms }");
    private static final Key<Double> RATE =
            Key.required("rate", Kind.rate(), "bits per second at most, in each limited direction");
    private static final Key<Way> LIMITED = Key.optional(
            "way", Kind.choice(Way.class), "limited direction: from the nodes, or to them; by default both");
    private static final Key<List<Settings>> BANDWIDTH = Key.of(
            "bandwidth",
            Kind.listOf(Settings.kind(List.of(NODES, RATE, LIMITED, FROM, WHOLE), "a limit")),
            List.of(),
            "links with less bandwidth for a while: { nodes = [worker-0], rate = 100 kbit, at = 1s, back = "
                    + "3s }. way: both, out or in");
    private static final Key<Long> DISK_LATENCY =
            Key.of("latency", Kind.duration(), 0L, "mean time until a write of the server is durable; simulate only");
    private static final Key<Double> TORN = Key.of(
            "torn", Kind.probability(), 0.0, "probability that a server's crash during a write leaves half a record");
    private static final Key<Settings> DISK =
            Settings.section("disk", List.of(DISK_LATENCY, TORN), "disk of a server that crashes; simulate only");
    private static final Key<Long> UNTIL =
            Key.optional("until", Kind.duration(), "end of message faults, apart from partitions; by default never");
    private static final Key<Origin> ORIGIN = Key.optional(
            "from",
            Kind.choice(Origin.class),
            "the moment from which at, back and until count; at start, scripts may still be loading; by default start");

    static final List<Key<?>> KEYS = List.of(
            LOSS, DUPLICATE, REORDER, CORRUPT, DELAY, QUEUE, CRASH, PARTITION, PAUSE, SPOIL, SLOW, BANDWIDTH, DISK,
            UNTIL, ORIGIN);

    static FaultsConfig of(Settings s, int workers) {
        List<Crash> crashes =
                s.get(CRASH).stream().map(each -> crash(each, workers)).toList();
        List<Partition> partitions =
                s.get(PARTITION).stream().map(each -> partition(each, workers)).toList();
        List<Pause> pauses =
                s.get(PAUSE).stream().map(each -> pause(each, workers)).toList();
        List<Slow> slow = s.get(SLOW).stream()
                .map(each -> new Slow(numbers(each, workers), each.get(LATE)))
                .toList();
        Odds odds = new Odds(s.get(LOSS), s.get(DUPLICATE), s.get(REORDER), s.get(CORRUPT), s.get(DELAY));
        List<Limit> limits =
                s.get(BANDWIDTH).stream().map(each -> limit(each, workers)).toList();
        Disk disk = new Disk(s.get(DISK).get(DISK_LATENCY), s.get(DISK).get(TORN));
        int queue = s.get(QUEUE).intValue();
        List<Spoil> spoils =
                s.get(SPOIL).stream().map(each -> spoil(each, workers)).toList();
        long until = s.getOr(UNTIL, Long.MAX_VALUE);
        boolean fromFirstStep = s.get(ORIGIN) == Origin.FIRST_STEP;
        return new FaultsConfig(
                odds, queue, crashes, partitions, pauses, slow, limits, disk, until, spoils, fromFirstStep);
    }

    FaultsConfig with(Limit further) {
        List<Limit> all = Stream.concat(limits.stream(), Stream.of(further)).toList();
        return new FaultsConfig(
                odds, queue, crashes, partitions, pauses, slow, all, disk, untilNanos, spoils, fromFirstStep);
    }

    private static Spoil spoil(Settings s, int workers) {
        checkBack(s, FROM, WHOLE);
        int worker = number(s.get(SPOILED), s.place(SPOILED), workers);
        return new Spoil(worker, s.get(FACTOR), s.get(FROM), s.getOr(WHOLE, Long.MAX_VALUE));
    }

    private static Crash crash(Settings s, int workers) {
        checkBack(s, AT, BACK);
        boolean server = s.get(DIES).equals("server");
        if (server && s.get(BACK) == null) {
            throw s.place(DIES).refuse("= server needs back: without its server a run does not end");
        }
        int worker = server ? SERVER : number(s.get(DIES), s.place(DIES), workers);
        return new Crash(worker, s.get(AT), s.getOr(BACK, Long.MAX_VALUE));
    }

    private static Partition partition(Settings s, int workers) {
        checkBack(s, FROM, WHOLE);
        return new Partition(numbers(s, workers), s.get(WAY), s.get(FROM), s.getOr(WHOLE, Long.MAX_VALUE));
    }

    private static Limit limit(Settings s, int workers) {
        checkBack(s, FROM, WHOLE);
        return new Limit(
                numbers(s, workers),
                s.get(RATE),
                s.get(FROM),
                s.getOr(WHOLE, Long.MAX_VALUE),
                s.getOr(LIMITED, Way.BOTH));
    }

    private static Pause pause(Settings s, int workers) {
        checkBack(s, FROM, PAUSE_END);
        return new Pause(number(s.get(NODE), s.place(NODE), workers), s.get(FROM), s.get(PAUSE_END));
    }

    private static List<Integer> numbers(Settings s, int workers) {
        return s.get(NODES).stream()
                .map(name -> number(name, s.place(NODES), workers))
                .distinct()
                .toList();
    }

    private static int number(String name, Place place, int workers) {
        int worker = Integer.parseInt(name.substring("worker-".length()));
        if (worker >= workers) {
            throw place.refuse("= " + name + " does not exist; it must be worker-0 to worker-" + (workers - 1));
        }
        return worker;
    }

    private static void checkBack(Settings s, Key<Long> at, Key<Long> back) {
        if (s.get(back) != null && s.get(back) <= s.get(at)) {
            throw s.place(back).refuse("is not after at; it must be later");
        }
    }

    /** The section {@code faults} as HOCON that gives these faults again; keys at their defaults are left out. */
    public String text() {
        List<String> parts = new ArrayList<>();
        unusual(LOSS, odds.loss(), parts);
        unusual(DUPLICATE, odds.duplicate(), parts);
        unusual(REORDER, odds.reorder(), parts);
        unusual(CORRUPT, odds.corrupt(), parts);
        unusual(DELAY, odds.delayNanos(), parts);
        unusual(QUEUE, (long) queue, parts);
        list(CRASH, crashes, each -> node(each.worker) + span(each.atNanos, each.backNanos), parts);
        list(
                PARTITION,
                partitions,
                each -> names(each.workers) + ", way = " + WAY.kind().text(each.way)
                        + span(each.atNanos, each.backNanos),
                parts);
        list(PAUSE, pauses, each -> node(each.worker) + span(each.atNanos, each.backNanos), parts);
        list(
                SPOIL,
                spoils,
                each -> node(each.worker) + ", " + assignment(FACTOR, each.factor) + span(each.atNanos, each.backNanos),
                parts);
        list(SLOW, slow, each -> names(each.workers) + ", " + assignment(LATE, each.delayNanos), parts);
        list(
                BANDWIDTH,
                limits,
                each -> names(each.workers) + ", " + assignment(RATE, each.bitsPerSecond)
                        + (each.way == Way.BOTH ? "" : ", " + assignment(LIMITED, each.way))
                        + span(each.atNanos, each.backNanos),
                parts);
        if (!disk.equals(Disk.FAST)) {
            parts.add(DISK.name() + " { " + assignment(DISK_LATENCY, disk.latencyNanos) + ", "
                    + assignment(TORN, disk.torn) + " }");
        }
        unusual(UNTIL, untilNanos == Long.MAX_VALUE ? null : untilNanos, parts);
        unusual(ORIGIN, fromFirstStep ? Origin.FIRST_STEP : null, parts);
        return parts.isEmpty() ? "{}" : "{\n  " + String.join("\n  ", parts) + "\n}";
    }

    private static <T> void unusual(Key<T> key, T value, List<String> into) {
        if (!Objects.equals(value, key.fallback())) {
            into.add(assignment(key, value));
        }
    }

    private static <T> String assignment(Key<T> key, T value) {
        return key.name() + " = " + key.kind().text(value);
    }

    private static <T> void list(Key<?> key, List<T> all, Function<T, String> text, List<String> into) {
        if (!all.isEmpty()) {
            into.add(key.name() + " = ["
                    + all.stream().map(each -> "{ " + text.apply(each) + " }").collect(Collectors.joining(", ")) + "]");
        }
    }

    private static String node(int worker) {
        return "node = " + (worker == SERVER ? "server" : "worker-" + worker);
    }

    private static String names(List<Integer> workers) {
        return "nodes = [" + workers.stream().map(i -> "worker-" + i).collect(Collectors.joining(", ")) + "]";
    }

    private static String span(long at, long back) {
        return ", " + assignment(AT, at) + (back < Long.MAX_VALUE ? ", " + assignment(BACK, back) : "");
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
