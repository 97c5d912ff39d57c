package laconic.simulator.job;

import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What happens to the machines of a {@link MainJob}. Messages may be lost, repeated and reordered in each case.
 *
 * @param at in seconds
 * @param outageSeconds how long the victim is silent, or is cut off before the cluster removes it; 0 for any other kind
 */
record Fate(Kind kind, int victim, double at, double outageSeconds) {

    enum Kind {
        NOTHING,
        /** A machine is told to leave, and may come back. */
        DEPARTURE,
        /** The first machine asks for a checkpoint, or each machine writes one at once. Then all stop, and are started again. */
        STOP,
        KILLS,
        /** The first machine is killed, or another one is cut off for a while. */
        OUTAGE,
        /** The cluster removes a machine during an outage. That machine's messages then arrive again, until it starts anew. */
        REMOVAL,
        /** A machine is silent from shortly before the last step, and the cluster does not remove it. */
        SILENCE,
        /** No machine fails, but there are {@link ScriptKills}. */
        RESTART
    }

    static final int NOTICE_SECONDS = 15;

    /** A machine that the cluster has removed learns of that so long after its link is back. */
    private static final int UNAWARE_SECONDS = 15;

    boolean is(Kind other) {
        return kind == other;
    }

    /** As an experiment's section {@code faults} has them. */
    String faults(int n, boolean firstTrains, SplittableRandom random) {
        Stream<String> first = firstTrains ? Stream.of("server", "worker-0") : Stream.of("server");
        Stream<String> others = IntStream.range(firstTrains ? 1 : 0, n).mapToObj(worker -> "worker-" + worker);
        if (kind == Kind.OUTAGE && random.nextBoolean()) {
            return "partition = [{ nodes = [worker-" + victim + "], " + times(random, at, true) + " }]";
        }
        Stream<String> crashes = switch (kind) {
            case NOTHING, SILENCE, RESTART -> Stream.empty();
            case DEPARTURE ->
                Stream.of("worker-" + victim + ", " + times(random, at + NOTICE_SECONDS, random.nextBoolean()));
            case STOP -> Stream.concat(first, others).map(node -> node + ", " + times(random, at + 6, true));
            case KILLS ->
                others.limit(Math.max(1, victim))
                        .map(node -> node + ", " + times(random, at + random.nextDouble(2), random.nextInt(4) > 0));
            case OUTAGE -> first.map(node -> node + ", " + times(random, at, true));
            case REMOVAL -> Stream.of("worker-" + victim + ", " + times(random, restartSeconds(), true));
        };
        String form = kind == Kind.SILENCE ? "pause = [{ node = worker-%d" : "partition = [{ nodes = [worker-%d]";
        String outage = (form + ", at = %dms, back = %dms }], ")
                .formatted(victim, (long) (1000 * at), (long) (1000 * (at + outageSeconds)));
        return (outageSeconds > 0 ? outage : "") + "crash = "
                + crashes.map(each -> "{ node = " + each + " }").toList();
    }

    double restartSeconds() {
        return at + outageSeconds + UNAWARE_SECONDS;
    }

    private static String times(SplittableRandom random, double seconds, boolean returns) {
        long millis = (long) (1000 * seconds);
        return "at = " + millis + "ms" + (returns ? ", back = " + (millis + random.nextInt(200, 8000)) + "ms" : "");
    }
}
