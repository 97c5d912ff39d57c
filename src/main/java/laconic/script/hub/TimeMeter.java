package laconic.script.hub;

import static laconic.node.event.LoopProgress.Field.DONE;
import static laconic.node.event.LoopProgress.Field.EPOCH;
import static laconic.node.event.LoopProgress.Field.LINK_BUSY_SHARE;
import static laconic.node.event.LoopProgress.Field.LINK_WAIT_SHARE;
import static laconic.node.event.LoopProgress.Field.MEMORY_BYTES;
import static laconic.node.event.LoopProgress.Field.PEER_WAIT_SHARE;
import static laconic.node.event.LoopProgress.Field.RECEIVED_MBIT_PER_S;
import static laconic.node.event.LoopProgress.Field.ROUND;
import static laconic.node.event.LoopProgress.Field.ROUND_TRIP_S;
import static laconic.node.event.LoopProgress.Field.SAMPLES_PER_S;
import static laconic.node.event.LoopProgress.Field.SENT_MBIT_PER_S;
import static laconic.node.event.LoopProgress.Field.STEP;
import static laconic.node.event.LoopProgress.Field.STEP_S;
import static laconic.node.event.LoopProgress.Field.STEP_SHARE;
import static laconic.node.event.LoopProgress.Field.TIME_S;
import static laconic.node.event.LoopProgress.Field.TOKENS_PER_S;
import static laconic.node.event.LoopProgress.Field.TRAIN_LOSS;
import static laconic.node.event.LoopProgress.Field.TRAIN_SHARE;
import static laconic.node.event.LoopProgress.Field.TURN_STEPS;
import static laconic.node.event.LoopProgress.Field.UPLINK_MBIT_PER_S;
import static laconic.node.event.LoopProgress.Field.VALIDATION_LOSS;
import static laconic.node.event.LoopProgress.Field.WINDOW_S;
import static laconic.node.event.LoopProgress.Field.WORKER;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.node.Row;
import laconic.node.event.LoopProgress;
import laconic.script.message.LinkClock;
import laconic.script.message.Note;
import laconic.script.message.TimeSpent;
import laconic.script.message.TimeSpent.Figure;

/**
 * Collects the workers' progress in the hub, and splits their time into training, waiting for the network, and waiting for other
 * workers.
 *
 * <p>The slowest worker waits for nobody, so it has the shortest exchange. That exchange minus the slowest link's time is Laconic's
 * overhead. A worker waits for others as far as its exchange exceeds this overhead plus its own link's time. It also does while it is
 * held to the slowest worker's pace. The rest of its wait counts as the link's.
 */
final class TimeMeter {

    /** The round trip is the shortest of this many calls, because a call may queue behind the model's messages. */
    private static final int ROUND_TRIPS = 12;

    private static final class WorkerTimes {
        private TimeSpent total = TimeSpent.NONE;
        private TimeSpent unreported = TimeSpent.NONE;
        private TimeSpent reported = TimeSpent.NONE;
        private Map<Integer, LinkClock.Sum> links = Map.of();
        /** The time in transit of an uplink and a downlink. */
        private double linkSeconds = Double.NaN;
        /** The bits since the last window. */
        private LinkClock.Bits bits = LinkClock.Bits.NONE;
        /** The bits in the window of {@link #reported}. */
        private LinkClock.Bits reportedBits = LinkClock.Bits.NONE;
        /** The seconds of the latest notes. */
        private final Deque<Double> roundTrips = new ArrayDeque<>();

        private long round = -1;
        private boolean isLost;

        /** Whether {@link #bits} has those of a return, during which the worker's loop has measured no time. */
        private boolean hasReturned;

        /** The last report at which {@link #bits} had none. */
        private long bitsBeganNanos;

        /** The time in which {@link #reportedBits} have travelled. */
        private double reportedSeconds;
    }

    private final LinkClock link = new LinkClock();
    private final List<WorkerTimes> workers;
    /** The hub's end of the workers' {@link WorkerTimes#links}. */
    private Map<Integer, LinkClock.Sum> links = Map.of();

    private long arrivedRound = -1;

    TimeMeter(int workers) {
        this.workers = Stream.generate(WorkerTimes::new).limit(workers).toList();
    }

    LinkClock link() {
        return link;
    }

    /** As {@link laconic.script.message.Board#arrivedRound}. */
    long arrivedRound() {
        return arrivedRound;
    }

    boolean hasSteps() {
        return workers.stream().anyMatch(each -> each.total.get(Figure.STEPS) > 0);
    }

    /** Of the worker that has had the most. */
    double turns() {
        return workers.stream()
                .mapToDouble(each -> each.total.get(Figure.TURNS))
                .filter(Double::isFinite)
                .max()
                .orElse(0);
    }

    void onLost(int number) {
        WorkerTimes worker = workers.get(number);
        worker.round = -1;
        worker.isLost = true;
    }

    void add(int number, Note.Meter meter) {
        WorkerTimes worker = workers.get(number);
        worker.roundTrips.addLast(meter.roundTrip());
        if (worker.roundTrips.size() > ROUND_TRIPS) {
            worker.roundTrips.removeFirst();
        }
        TimeSpent spent = meter.spent();
        worker.hasReturned |= worker.isLost;
        worker.isLost = false;
        worker.round = meter.link().round();
        worker.links =
                meter.link().sums().isEmpty() ? worker.links : meter.link().sums();
        worker.bits = worker.bits.plus(meter.link().bits());
        worker.unreported = worker.unreported.plus(spent);
        worker.total = worker.total.plus(spent);
    }

    /** Each worker's latest rounds and position. Workers at their own pace also get their shares of the steps. */
    LoopProgress take(long nanos, boolean isDealt) {
        IntStream.range(0, workers.size()).forEach(this::measureLink);
        workers.forEach(each -> each.reported =
                each.unreported.isEmpty() && !each.isLost ? each.reported.plus(each.unreported) : each.unreported);
        List<LoopProgress.Line> lines = lines(each -> each.reported);
        double rates = lines.stream()
                .mapToDouble(line -> line.steps() / line.get(WINDOW_S))
                .sum();
        for (LoopProgress.Line line : lines) {
            WorkerTimes worker = workers.get(line.worker());
            double seconds = line.get(WINDOW_S);
            line.set(STEP_SHARE, isDealt ? line.steps() / seconds / rates : Double.NaN);
            if (worker.unreported.isEmpty()) {
                line.set(WINDOW_S, 0);
            } else {
                worker.reportedBits = worker.bits;
                worker.reportedSeconds =
                        worker.hasReturned ? Math.max(seconds, (nanos - worker.bitsBeganNanos) / 1e9) : seconds;
                worker.bits = LinkClock.Bits.NONE;
                worker.hasReturned = false;
            }
            line.set(TIME_S, nanos / 1e9)
                    .set(SENT_MBIT_PER_S, worker.reportedBits.sent() / 1e6 / worker.reportedSeconds)
                    .set(UPLINK_MBIT_PER_S, worker.reportedBits.uplinks() / 1e6 / worker.reportedSeconds)
                    .set(RECEIVED_MBIT_PER_S, worker.reportedBits.received() / 1e6 / worker.reportedSeconds)
                    .set(ROUND, worker.round < 0 ? Double.NaN : worker.round)
                    .set(ROUND_TRIP_S, Collections.min(worker.roundTrips));
        }
        for (WorkerTimes each : workers) {
            each.unreported = TimeSpent.NONE;
            each.bitsBeganNanos = each.bits.equals(LinkClock.Bits.NONE) ? nanos : each.bitsBeganNanos;
        }
        arrivedRound = workers.stream()
                .mapToLong(each -> each.round)
                .filter(round -> round >= 0)
                .min()
                .orElse(-1);
        links = link.takeBefore(arrivedRound);
        return new LoopProgress(lines);
    }

    /** With slices a worker has a link to every other worker. The median prevents another worker's slow link from counting as its own. */
    private void measureLink(int number) {
        WorkerTimes worker = workers.get(number);
        double[] seconds = worker.links.entrySet().stream()
                .filter(each -> each.getKey() != number)
                .mapToDouble(each ->
                        each.getValue().secondsWith(linksOf(each.getKey()).get(number)))
                .sorted()
                .toArray();
        double median = seconds.length == 0 ? Double.NaN : seconds[(seconds.length - 1) / 2];
        worker.linkSeconds = Double.isNaN(median) ? worker.linkSeconds : median;
    }

    private Map<Integer, LinkClock.Sum> linksOf(int node) {
        return node < workers.size() ? workers.get(node).links : links;
    }

    /** Sets the time-share columns over all rounds so far, if any worker has measured a round. */
    void fill(Row row) {
        LoopProgress all = new LoopProgress(lines(each -> each.total));
        if (!all.lines().isEmpty()) {
            row.set("train_share", all.mean(TRAIN_SHARE))
                    .set("train_share_min", all.min(TRAIN_SHARE))
                    .set("link_wait_share", all.mean(LINK_WAIT_SHARE))
                    .set("peer_wait_share", all.mean(PEER_WAIT_SHARE));
        }
    }

    private List<LoopProgress.Line> lines(Function<WorkerTimes, TimeSpent> time) {
        double shortest = workers.stream()
                .map(time)
                .filter(spent -> !spent.isEmpty())
                .mapToDouble(spent -> spent.exchange() / spent.rounds())
                .min()
                .orElse(0);
        return IntStream.range(0, workers.size())
                .filter(number -> !time.apply(workers.get(number)).isEmpty())
                .mapToObj(number -> line(time.apply(workers.get(number)), workers.get(number).linkSeconds, shortest)
                        .set(WORKER, number))
                .toList();
    }

    private LoopProgress.Line line(TimeSpent spent, double linkSeconds, double shortest) {
        double slowestLink = workers.stream()
                .mapToDouble(each -> each.linkSeconds)
                .filter(Double::isFinite)
                .max()
                .orElse(0);
        double all = spent.train() + spent.waiting();
        double own = Double.isNaN(linkSeconds) ? shortest : linkSeconds + Math.max(0, shortest - slowestLink);
        double peers = Math.min(spent.waiting(), Math.max(spent.held(), spent.exchange() - own * spent.rounds()));
        return new LoopProgress.Line()
                .set(STEP, spent.get(Figure.STEP))
                .set(EPOCH, spent.get(Figure.EPOCH))
                .set(DONE, spent.get(Figure.DONE))
                .set(TRAIN_LOSS, spent.get(Figure.LOSS_SUM) / spent.get(Figure.LOSS_STEPS))
                .set(VALIDATION_LOSS, spent.get(Figure.VALIDATION_LOSS))
                .set(SAMPLES_PER_S, spent.get(Figure.SAMPLES) / all)
                .set(TOKENS_PER_S, spent.get(Figure.TOKENS) / all)
                .set(STEP_S, spent.train() / spent.get(Figure.STEPS))
                .set(TRAIN_SHARE, spent.train() / all)
                .set(LINK_WAIT_SHARE, (spent.waiting() - peers) / all)
                .set(PEER_WAIT_SHARE, peers / all)
                .set(LINK_BUSY_SHARE, Math.min(1, linkSeconds * spent.rounds() / all))
                .set(TURN_STEPS, spent.get(Figure.STEPS) / spent.get(Figure.TURNS))
                .set(MEMORY_BYTES, spent.get(Figure.MEMORY))
                .set(WINDOW_S, all);
    }
}
