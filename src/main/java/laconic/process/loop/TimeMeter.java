package laconic.process.loop;

import static laconic.node.LoopProgress.Field.DONE;
import static laconic.node.LoopProgress.Field.EPOCH;
import static laconic.node.LoopProgress.Field.LINK_BUSY_SHARE;
import static laconic.node.LoopProgress.Field.LINK_WAIT_SHARE;
import static laconic.node.LoopProgress.Field.PEER_WAIT_SHARE;
import static laconic.node.LoopProgress.Field.ROUND_TRIP_S;
import static laconic.node.LoopProgress.Field.SAMPLES_PER_S;
import static laconic.node.LoopProgress.Field.SENT_MBIT_PER_S;
import static laconic.node.LoopProgress.Field.STEP;
import static laconic.node.LoopProgress.Field.STEP_S;
import static laconic.node.LoopProgress.Field.STEP_SHARE;
import static laconic.node.LoopProgress.Field.TIME_S;
import static laconic.node.LoopProgress.Field.TOKENS_PER_S;
import static laconic.node.LoopProgress.Field.TRAIN_LOSS;
import static laconic.node.LoopProgress.Field.TRAIN_SHARE;
import static laconic.node.LoopProgress.Field.TURN_STEPS;
import static laconic.node.LoopProgress.Field.VALIDATION_LOSS;
import static laconic.node.LoopProgress.Field.WINDOW_S;
import static laconic.node.LoopProgress.Field.WORKER;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.node.LoopProgress;
import laconic.node.Outbox;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.Timer;
import laconic.process.TimeSpent;

/**
 * Polls the workers from the hub for their progress, and splits their time into training, waiting for the network, and waiting for other
 * workers.
 *
 * <p>The slowest worker waits for nobody, so it has the shortest exchange. That exchange minus the slowest link's time is Laconic's
 * overhead. A worker waits for others as far as its exchange exceeds this overhead plus its own link's time. It also does while it is
 * held to the slowest worker's {@link Pace}. The rest of its wait counts as the link's.
 */
final class TimeMeter {

    /** Call to a worker. Arguments: a round, "bits" and "turns". The result is {@link LinkClock#answer} for the time since the last such call. */
    static final String SPENT = "spent";

    static final Timer POLL = new Timer(Timer.Cause.CALL, 2);

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** The poll interval is the run's age divided by this. Reports get rarer, because the server stores them. */
    private static final int POLLS = 200;

    /** The round trip is the shortest of this many calls, because a call may queue behind the model's messages. */
    private static final int ROUND_TRIPS = 12;

    private static final class Worker {
        private TimeSpent total = TimeSpent.NONE;
        private TimeSpent unreported = TimeSpent.NONE;
        private TimeSpent reported = TimeSpent.NONE;
        private Map<Integer, LinkClock.Sum> links = Map.of();
        /** The time in transit of an uplink and a downlink. */
        private double linkSeconds = Double.NaN;
        /** The bits sent since the last window; NaN if the worker runs an earlier release. */
        private double bits;
        /** The bits sent in the window of {@link #reported}. */
        private double reportedBits;
        /** The nanoseconds of the latest calls. */
        private final Deque<Long> roundTrips = new ArrayDeque<>();

        private long round = -1;
        /** Whether the last call to the worker has completed. Never true in virtual time. */
        private boolean idle;
    }

    private final BiFunction<Integer, String, CompletableFuture<byte[]>> call;
    private final LinkClock link;
    private final IntToDoubleFunction held;
    private final LongSupplier nanos;
    private final List<Worker> workers;
    /** The hub's end of the workers' {@link Worker#links}. */
    private Map<Integer, LinkClock.Sum> links = Map.of();

    private boolean started;
    private boolean isDealt;

    /**
     * {@code link} and {@code nanos} are the hub's. {@code held} is {@link Pace#takeHeld}. {@code call} takes a worker and a topic, and
     * completes on the hub's thread.
     */
    TimeMeter(
            int workers,
            LinkClock link,
            IntToDoubleFunction held,
            LongSupplier nanos,
            BiFunction<Integer, String, CompletableFuture<byte[]>> call) {
        this.call = call;
        this.link = link;
        this.held = held;
        this.nanos = nanos;
        this.workers = Stream.generate(Worker::new).limit(workers).toList();
    }

    /** An alarm has no effect in virtual time, so a simulation measures nothing and sends nothing. */
    void onStart(Outbox out) {
        out.alarm(POLL).run();
    }

    /** Says whether the workers train at their own pace. The reports then have their shares of the steps. */
    void setDealt(boolean whether) {
        isDealt = whether;
    }

    /** Reports the latest replies, and polls again. */
    void onTimer(long rounds, Outbox out) {
        if (started) {
            report(rounds, out);
            // All workers have reached this round, so the messages of earlier rounds have arrived.
            long end = workers.stream()
                    .mapToLong(each -> each.round)
                    .filter(round -> round >= 0)
                    .min()
                    .orElse(-1);
            links = link.takeBefore(end);
            poll(end);
        } else {
            started = true;
            workers.forEach(each -> each.idle = true);
        }
        out.wakeAfter(Math.max(POLL_NANOS, Math.min(POLL_NANOS_MAX, out.nanos() / POLLS)), POLL);
    }

    /** Polls all workers that have replied to the last call. */
    void poll() {
        poll(-1);
    }

    private void poll(long end) {
        for (int number = 0; number < workers.size(); number++) {
            Worker worker = workers.get(number);
            if (worker.idle) {
                worker.idle = false;
                long asked = nanos.getAsLong();
                double heldSeconds = held.applyAsDouble(number);
                call.apply(number, SPENT + " " + end + " bits turns")
                        .thenAccept(bytes -> add(worker, bytes, heldSeconds, nanos.getAsLong() - asked));
            }
        }
    }

    /** @param bytes null from a worker that is lost, or runs an earlier release */
    private static void add(Worker worker, byte[] bytes, double held, long roundTrip) {
        worker.idle = true;
        if (bytes == null) {
            worker.unreported = TimeSpent.NONE;
            worker.reported = TimeSpent.NONE;
            worker.round = -1;
            worker.bits = 0;
            worker.roundTrips.clear();
            return;
        }
        worker.roundTrips.addLast(roundTrip);
        if (worker.roundTrips.size() > ROUND_TRIPS) {
            worker.roundTrips.removeFirst();
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        TimeSpent spent = TimeSpent.read(in).plus(TimeSpent.of(TimeSpent.HELD, held));
        worker.round = in.getLong();
        Map<Integer, LinkClock.Sum> sums = LinkClock.read(in);
        worker.links = sums.isEmpty() ? worker.links : sums;
        worker.bits += in.remaining() >= Long.BYTES ? in.getLong() : Double.NaN;
        spent = spent.plus(TimeSpent.of(TimeSpent.TURNS, in.hasRemaining() ? in.getFloat() : Double.NaN));
        worker.unreported = worker.unreported.plus(spent);
        worker.total = worker.total.plus(spent);
    }

    /** Reports each worker's latest rounds and position. */
    void report(long rounds, Outbox out) {
        IntStream.range(0, workers.size()).forEach(this::measureLink);
        workers.forEach(each ->
                each.reported = each.unreported.isEmpty() ? each.reported.plus(each.unreported) : each.unreported);
        List<LoopProgress.Line> lines = lines(each -> each.reported);
        double rates = lines.stream()
                .mapToDouble(line -> line.steps() / line.get(WINDOW_S))
                .sum();
        for (LoopProgress.Line line : lines) {
            Worker worker = workers.get(line.worker());
            double seconds = line.get(WINDOW_S);
            line.set(STEP_SHARE, isDealt ? line.steps() / seconds / rates : Double.NaN);
            if (worker.unreported.isEmpty()) {
                line.set(WINDOW_S, 0);
            } else {
                worker.reportedBits = worker.bits;
                worker.bits = 0;
            }
            line.set(TIME_S, out.nanos() / 1e9)
                    .set(SENT_MBIT_PER_S, worker.reportedBits / 1e6 / seconds)
                    .set(ROUND_TRIP_S, Collections.min(worker.roundTrips) / 1e9);
        }
        workers.forEach(each -> each.unreported = TimeSpent.NONE);
        if (!lines.isEmpty()) {
            out.report(new Report.Script(
                    Report.Script.Kind.PROGRESS, workers.size(), rounds, 0, new LoopProgress(lines).text()));
        }
    }

    /** With slices a worker has a link to every other worker. The median prevents another worker's slow link from counting as its own. */
    private void measureLink(int number) {
        Worker worker = workers.get(number);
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

    private List<LoopProgress.Line> lines(Function<Worker, TimeSpent> time) {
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
        double peers =
                Math.min(spent.waiting(), Math.max(spent.get(TimeSpent.HELD), spent.exchange() - own * spent.rounds()));
        return new LoopProgress.Line()
                .set(STEP, spent.get("step"))
                .set(EPOCH, spent.get("epoch"))
                .set(DONE, spent.get("done"))
                .set(TRAIN_LOSS, spent.get("loss_sum") / spent.get("loss_steps"))
                .set(VALIDATION_LOSS, spent.get("validation_loss"))
                .set(SAMPLES_PER_S, spent.get("samples") / all)
                .set(TOKENS_PER_S, spent.get("tokens") / all)
                .set(STEP_S, spent.train() / spent.get("steps"))
                .set(TRAIN_SHARE, spent.train() / all)
                .set(LINK_WAIT_SHARE, (spent.waiting() - peers) / all)
                .set(PEER_WAIT_SHARE, peers / all)
                .set(LINK_BUSY_SHARE, Math.min(1, linkSeconds * spent.rounds() / all))
                .set(TURN_STEPS, spent.get("steps") / spent.get(TimeSpent.TURNS))
                .set(WINDOW_S, all);
    }
}
