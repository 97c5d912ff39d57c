package laconic.process.calibration;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import laconic.compress.Compressor;
import laconic.node.MeasuredLinks;
import laconic.node.Report;
import laconic.node.slice.SliceLayout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds and follows the automatic settings while the loops train. Worker 0 leads: it collects the workers' times of the last rounds, asks
 * its {@link Chooser}, and tells all from which round on the new settings hold. If the calls of the leader stop, the next worker leads.
 * A new leader keeps the choice of the last one, if any worker knows that choice.
 *
 * <p>The settings of a round never change once somebody has asked for them.
 */
public final class Calibration implements RoundSettings {

    private static final Logger LOG = LoggerFactory.getLogger("laconic.choice");

    /** The fewest rounds of a measurement, except of a run's first one. */
    private static final int ROUNDS = 3;

    /** New settings begin this many rounds after the newest round, so that all workers learn of them in time. */
    private static final int NOTICE_ROUNDS = 2;

    /** The time between two measurements once the run has chosen. */
    private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Worker k leads after k times this many rounds and nanoseconds without a call from a lower-numbered worker. */
    private static final int SILENT_ROUNDS = 16;

    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(20);

    static final int SCHEDULE_MAX = 64;
    private static final int CALL_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES + AutomaticChoice.BYTES;

    private final int workers;
    private final ServerRule rule;
    private final int sliceLength;
    private final int parts;
    /** The worker that serves the whole model; −1 if several share that work. */
    private final int onlyHost;

    private final UplinkSchedule uplink;
    private final LongSupplier clock;
    private final Map<Integer, RecentTimes> recent = new HashMap<>();

    /** The settings by their first round. */
    private final TreeMap<Long, AutomaticChoice> schedule = new TreeMap<>();

    private long newestRound = -1;
    private Supplier<MeasuredLinks> links = () -> MeasuredLinks.UNKNOWN;

    /** Null unless a worker of this JVM leads. */
    private Chooser chooser;

    /** The {@link Chooser#result} of the leader's last call. An empty call asks for it. */
    private byte[] result = {};

    private int leader;
    /** The first round of the next measurement. */
    private long measuredFrom;

    private boolean collecting;
    /** When the last measurement was made here, or the leader last called; null before the first round. */
    private Long calledNanos;

    private int silentRounds;

    /** @param clock in nanoseconds */
    public Calibration(int workers, ServerRule rule, SliceLayout slices, int dimension, LongSupplier clock) {
        this.rule = rule;
        this.workers = workers;
        this.clock = clock;
        parts = slices.parts();
        sliceLength = slices.widest(dimension);
        onlyHost = slices.count() == parts ? slices.hosts().get(0) : -1;
        uplink = new UplinkSchedule(dimension);
        schedule.put(Long.MIN_VALUE, AutomaticChoice.smallest(1, sliceLength));
    }

    @Override
    public synchronized void expectLinks(Supplier<MeasuredLinks> measured) {
        links = measured;
    }

    private synchronized AutomaticChoice at(long round) {
        newestRound = Math.max(newestRound, round);
        return schedule.get(schedule.floorKey(Math.max(round, schedule.firstKey())));
    }

    @Override
    public int steps(long round) {
        return at(round).steps();
    }

    @Override
    public int fragments(long round) {
        return at(round).fragments();
    }

    @Override
    public synchronized int turns(long round) {
        newestRound = Math.max(newestRound, round);
        return uplink.turns(round);
    }

    @Override
    public Compressor compressor(long round) {
        return at(round).compressor();
    }

    private AutomaticChoice latest() {
        return schedule.lastEntry().getValue();
    }

    private void change(long from, AutomaticChoice choice) {
        if (!choice.equals(latest())) {
            schedule.put(Math.max(Math.max(from, newestRound + 1), schedule.lastKey()), choice);
        }
        if (schedule.size() > SCHEDULE_MAX) {
            schedule.pollFirstEntry();
        }
        planUplink();
    }

    private void planUplink() {
        uplink.plan(Math.max(newestRound + 1, schedule.lastKey()), latest(), links.get(), recent.size());
    }

    @Override
    public synchronized void onRound(Worker worker, Times times) {
        recent.computeIfAbsent(worker.number(), absent -> new RecentTimes()).add(times);
        uplink.onRound(times);
        planUplink();
        String news = uplink.takeNews(worker.number());
        if (news != null) {
            worker.tell(news);
        }
        long now = clock.getAsLong();
        calledNanos = calledNanos == null ? now : calledNanos;
        int number = worker.number();
        if (chooser == null
                && ++silentRounds > (long) number * SILENT_ROUNDS
                && now - calledNanos >= number * SILENT_NANOS) {
            lead(worker, times.round());
        }
        if (chooser != null
                && number == leader
                && !collecting
                && times.round() + 1 >= measuredFrom + (isHurried() || chooser.isOpening() ? 2 : ROUNDS)
                && (!chooser.hasChosen() || now - calledNanos >= WATCH_NANOS)) {
            calledNanos = now;
            // The other workers may not have timed the newest round yet. Without a median that would spoil the
            // measurement.
            long to = times.round() + (isHurried() ? 0 : 1);
            measure(worker, Math.max(measuredFrom, to - RecentTimes.ROUNDS), to);
        }
    }

    /** With long steps a search measures single rounds, and its trials begin in the next round. */
    private boolean isHurried() {
        return chooser.hasLongSteps() && !chooser.hasChosen();
    }

    private void lead(Worker worker, long round) {
        MeasuredLinks measured = links.get();
        chooser = new Chooser(sliceLength, sliceLength * (1 + 1.0 / parts) / measured.slowest(), measured.roundTrip());
        leader = worker.number();
        measuredFrom = round;
        if (round > 0) {
            collect(callAll(worker, new byte[0]), results -> takeOver(worker, results));
        }
    }

    /** Without a result a search begins. The others may have large messages, and must change before its first measurement. */
    private void takeOver(Worker worker, List<byte[]> results) {
        AutomaticChoice choice = results.stream()
                .filter(each -> each != null && each.length == Chooser.RESULT_BYTES)
                .findFirst()
                .map(chooser::resume)
                .orElse(AutomaticChoice.smallest(1, sliceLength));
        change(newestRound + NOTICE_ROUNDS, choice);
        measuredFrom = Math.max(schedule.lastKey(), newestRound + 1 + NOTICE_ROUNDS);
        callAll(worker, measuredFrom, 0);
    }

    private void measure(Worker worker, long from, long to) {
        measuredFrom = to;
        collect(callAll(worker, from, (int) (to - from)), replies -> onTimes(worker, replies));
    }

    /** Passes the replies on, unless another worker leads by then. */
    private void collect(List<CompletableFuture<byte[]>> replies, Consumer<List<byte[]>> then) {
        Chooser asking = chooser;
        collecting = true;
        CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new)).thenRun(() -> {
            synchronized (this) {
                collecting = false;
                if (chooser == asking) {
                    then.accept(replies.stream().map(CompletableFuture::join).toList());
                }
            }
        });
    }

    private void onTimes(Worker worker, List<byte[]> replies) {
        Measurement measured = RecentTimes.combine(latest(), replies, onlyHost);
        if (Double.isNaN(measured.exchange())) {
            return;
        }
        AutomaticChoice next = chooser.next(measured);
        if (!next.equals(latest())) {
            LOG.debug("round {}: {}; next {}", newestRound, measured, next);
            change(newestRound + (chooser.hasLongSteps() ? 1 : NOTICE_ROUNDS), next);
            measuredFrom = schedule.lastKey();
            callAll(worker, measuredFrom, 0);
        }
        Measurement news = chooser.takeNews();
        if (news != null) {
            String explained = news.choice().explained(rule, worker.hasOwnPace(), news.step(), news.exchange());
            worker.announce(
                    Report.Script.CHOSEN + explained + "\n" + news.choice().keys(rule));
        }
    }

    /** Tells all workers the latest settings, and asks for their times of {@code count} rounds. */
    private List<CompletableFuture<byte[]>> callAll(Worker worker, long from, int count) {
        result = chooser.result();
        ByteBuffer out =
                ByteBuffer.allocate(CALL_BYTES + result.length).putInt(leader).putLong(schedule.lastKey());
        return callAll(
                worker,
                latest().write(out).putLong(from).putInt(count).put(result).array());
    }

    private List<CompletableFuture<byte[]>> callAll(Worker worker, byte[] argument) {
        return IntStream.range(0, workers)
                .mapToObj(other -> worker.call(other, argument))
                .toList();
    }

    @Override
    public synchronized byte[] answer(int worker, byte[] argument) {
        if (argument.length == 0) {
            return result;
        }
        ByteBuffer in = ByteBuffer.wrap(argument);
        int caller = in.getInt();
        long begins = in.getLong();
        AutomaticChoice choice = AutomaticChoice.read(in);
        if (caller < (chooser == null ? worker : leader)) {
            chooser = null;
            calledNanos = clock.getAsLong();
            silentRounds = 0;
            result = Arrays.copyOfRange(argument, CALL_BYTES, argument.length);
            change(begins, choice);
        }
        return recent.getOrDefault(worker, new RecentTimes()).bytes(in.getLong(), in.getInt());
    }
}
