package laconic.experiment;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import laconic.experiment.FaultsConfig.Crash;
import laconic.experiment.FaultsConfig.Disk;
import laconic.experiment.FaultsConfig.Limit;
import laconic.experiment.FaultsConfig.Partition;
import laconic.experiment.FaultsConfig.Pause;
import laconic.experiment.FaultsConfig.Slow;
import laconic.experiment.FaultsConfig.Spoil;
import laconic.experiment.FaultsConfig.Way;
import laconic.node.Odds;

/** The keys of the experiment's section {@code faults}. It reads them into a {@link FaultsConfig}, and writes such faults as text again. */
final class FaultsSection {

    private enum Origin {
        START,
        FIRST_STEP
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

    private FaultsSection() {}

    static FaultsConfig read(Settings s, int workers) {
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
        int worker = server ? FaultsConfig.SERVER : number(s.get(DIES), s.place(DIES), workers);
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

    /** As {@link FaultsConfig#text}. */
    static String text(FaultsConfig faults) {
        List<String> parts = new ArrayList<>();
        unusual(LOSS, faults.odds().loss(), parts);
        unusual(DUPLICATE, faults.odds().duplicate(), parts);
        unusual(REORDER, faults.odds().reorder(), parts);
        unusual(CORRUPT, faults.odds().corrupt(), parts);
        unusual(DELAY, faults.odds().delayNanos(), parts);
        unusual(QUEUE, (long) faults.queue(), parts);
        list(CRASH, faults.crashes(), each -> node(each.worker()) + span(each.atNanos(), each.backNanos()), parts);
        list(
                PARTITION,
                faults.partitions(),
                each -> names(each.workers()) + ", way = " + WAY.kind().text(each.way())
                        + span(each.atNanos(), each.backNanos()),
                parts);
        list(PAUSE, faults.pauses(), each -> node(each.worker()) + span(each.atNanos(), each.backNanos()), parts);
        list(
                SPOIL,
                faults.spoils(),
                each -> node(each.worker()) + ", " + assignment(FACTOR, each.factor())
                        + span(each.atNanos(), each.backNanos()),
                parts);
        list(SLOW, faults.slow(), each -> names(each.workers()) + ", " + assignment(LATE, each.delayNanos()), parts);
        list(
                BANDWIDTH,
                faults.limits(),
                each -> names(each.workers()) + ", " + assignment(RATE, each.bitsPerSecond())
                        + (each.way() == Way.BOTH ? "" : ", " + assignment(LIMITED, each.way()))
                        + span(each.atNanos(), each.backNanos()),
                parts);
        if (!faults.disk().equals(Disk.FAST)) {
            parts.add(
                    DISK.name() + " { " + assignment(DISK_LATENCY, faults.disk().latencyNanos()) + ", "
                            + assignment(TORN, faults.disk().torn()) + " }");
        }
        unusual(UNTIL, faults.untilNanos() == Long.MAX_VALUE ? null : faults.untilNanos(), parts);
        unusual(ORIGIN, faults.fromFirstStep() ? Origin.FIRST_STEP : null, parts);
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
        return "node = " + (worker == FaultsConfig.SERVER ? "server" : "worker-" + worker);
    }

    private static String names(List<Integer> workers) {
        return "nodes = [" + workers.stream().map(i -> "worker-" + i).collect(Collectors.joining(", ")) + "]";
    }

    private static String span(long at, long back) {
        return ", " + assignment(AT, at) + (back < Long.MAX_VALUE ? ", " + assignment(BACK, back) : "");
    }
}
