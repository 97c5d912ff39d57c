package laconic.node.server;

import java.util.Arrays;
import java.util.stream.IntStream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;

/** The server's statistics of past rounds: when each worker was asked, which workers answered, response times and staleness. */
final class RoundStatistics {

    private static final double MEDIAN_DECAY = 0.9;

    /** For each worker, the number of its newest exchange. {@link #askedAt} has the round in which that exchange began. */
    private final long[] numbers;

    private final long[] askedAt;
    private final long[] responseNanos;
    private long openedAt;
    private double medianNanos;

    private int[] answered;
    private int[] responders = {};
    private int participants;
    private int stalenessMax;

    /** @param last the first round's number minus one */
    RoundStatistics(int n, long last) {
        numbers = new long[n];
        askedAt = new long[n];
        responseNanos = new long[n];
        answered = IntStream.range(0, n).toArray();
        Arrays.fill(numbers, last);
    }

    void save(StateWriter out) {
        out.real(medianNanos).count(stalenessMax).numbers(numbers).numbers(askedAt);
        out.count(participants).workers(responders).workers(answered);
    }

    void load(StateReader in) throws DecodeException {
        medianNanos = in.real();
        stalenessMax = in.size();
        in.numbers(numbers);
        in.numbers(askedAt);
        participants = in.size();
        responders = in.workers(numbers.length);
        answered = in.workers(numbers.length);
    }

    /** Reads a checkpoint of a format before 3, whose fields depend on the round policy. {@code last} is its last round. */
    void loadLegacy(StateReader in, long last, boolean isAsynchronous) throws DecodeException {
        if (isAsynchronous) {
            stalenessMax = in.size();
            in.numbers(numbers);
            in.numbers(askedAt);
        } else {
            medianNanos = in.real();
            Arrays.fill(askedAt, last);
        }
        participants = in.size();
        responders = in.workers(numbers.length);
        answered = isAsynchronous ? in.workers(numbers.length) : responders;
    }

    /** Begins a worker's next exchange. */
    void begin(int worker, long round) {
        numbers[worker]++;
        askedAt[worker] = round;
    }

    /** The number of a worker's newest exchange. */
    long number(int worker) {
        return numbers[worker];
    }

    /** The round in which a worker's newest exchange began. */
    long askedAt(int worker) {
        return askedAt[worker];
    }

    /** Records when the round's downlinks are sent. */
    void open(long nanos) {
        openedAt = nanos;
    }

    void answer(int worker, long nanos) {
        responseNanos[worker] = nanos - openedAt;
    }

    /** The running median of response times; 0 while unknown. */
    double medianNanos() {
        return medianNanos;
    }

    /** Restores the median when a round is replayed from the log. */
    void medianNanos(double nanos) {
        medianNanos = nanos;
    }

    /** Updates the running median with these workers' response times. */
    void measure(IntStream workers) {
        long[] times = workers.mapToLong(i -> responseNanos[i]).sorted().toArray();
        if (times.length > 0) {
            double median = times[times.length / 2];
            medianNanos = medianNanos == 0 ? median : MEDIAN_DECAY * medianNanos + (1 - MEDIAN_DECAY) * median;
        }
    }

    /**
     * Records a closed round.
     *
     * @param answered the workers whose answers the round accepted
     * @param responders those among them whose answers count, perhaps with repeats
     */
    void close(long round, int participants, int[] answered, int[] responders) {
        this.participants = participants;
        this.answered = answered;
        this.responders = responders;
        for (int i : responders) {
            stalenessMax = Math.max(stalenessMax, (int) (round - askedAt[i]));
        }
    }

    /** The workers whose answers the last round accepted; all workers before the first round. */
    int[] answered() {
        return answered;
    }

    int[] responders() {
        return responders;
    }

    int participants() {
        return participants;
    }

    int stalenessMax() {
        return stalenessMax;
    }
}
