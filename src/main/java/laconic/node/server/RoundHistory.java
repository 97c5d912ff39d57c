package laconic.node.server;

import java.util.Arrays;
import java.util.stream.IntStream;
import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;

/** What a server remembers of its rounds: when each worker was asked, who answered last, and how long answers take. */
final class RoundHistory {

    private static final double MEDIAN_MEMORY = 0.9;

    /** For each worker, the number of its newest exchange. {@link #askedAt} has the round in which that began. */
    private final long[] numbers;

    private final long[] askedAt;
    private final long[] responseNanos;
    private long opened;
    private double medianNanos;

    private int[] answered;
    private int[] responders = {};
    private int participants;
    private int stalenessMax;

    /** @param last the number before that of the first round */
    RoundHistory(int n, long last) {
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

    /** Takes over what {@link #save} wrote. */
    void load(StateReader in) throws DecodeException {
        medianNanos = in.real();
        stalenessMax = in.size();
        in.numbers(numbers);
        in.numbers(askedAt);
        participants = in.size();
        responders = in.workers(numbers.length);
        answered = in.workers(numbers.length);
    }

    /**
     * Reads the same from the first format, whose fields depend on the kind of closing.
     *
     * @param last the last round
     */
    void loadFirst(StateReader in, long last, boolean isAsynchronous) throws DecodeException {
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

    /** A worker is asked in a round. */
    void begin(int worker, long round) {
        numbers[worker]++;
        askedAt[worker] = round;
    }

    /** The number of a worker's newest exchange. */
    long number(int worker) {
        return numbers[worker];
    }

    /** The round in which that began. */
    long askedAt(int worker) {
        return askedAt[worker];
    }

    /** A round's messages leave. */
    void open(long nanos) {
        opened = nanos;
    }

    void answer(int worker, long nanos) {
        responseNanos[worker] = nanos - opened;
    }

    /** The running median of the time in which workers answer; 0 while it is not known. */
    double medianNanos() {
        return medianNanos;
    }

    /** Takes over that of a round that is repeated from the log. */
    void medianNanos(double nanos) {
        medianNanos = nanos;
    }

    /** Adds the times of those who have answered in a round to the median. */
    void measure(IntStream workers) {
        long[] times = workers.mapToLong(i -> responseNanos[i]).sorted().toArray();
        if (times.length > 0) {
            double median = times[times.length / 2];
            medianNanos = medianNanos == 0 ? median : MEDIAN_MEMORY * medianNanos + (1 - MEDIAN_MEMORY) * median;
        }
    }

    /**
     * A round closes.
     *
     * @param answered the workers whose answers it took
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

    /** The workers whose answers the last round took; everybody before the first. */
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
