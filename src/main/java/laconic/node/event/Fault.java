package laconic.node.event;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * An injected fault with a time of its own. As an event it says that the fault begins. Times are as the experiment has them.
 *
 * @param backNanos {@link Long#MAX_VALUE} for never
 */
public record Fault(Kind kind, List<Integer> workers, long atNanos, long backNanos) implements RunEvent.News {

    /** The order is the format of a server's log. */
    public enum Kind {
        CRASH("back"),
        PARTITION("whole_again"),
        PAUSE("goes_on"),
        SPOIL("sound_again"),
        BANDWIDTH("unlimited_again");

        private final String end;

        Kind(String end) {
            this.end = end;
        }

        /** The names of the fault's start and end in {@code incidents.csv}. */
        public String start() {
            return name().toLowerCase(Locale.ROOT);
        }

        public String end() {
            return end;
        }

        /** Whether a worker's node injects such a fault into itself. Other faults hit a machine's links. */
        public boolean isInNode() {
            return this == PAUSE || this == SPOIL;
        }

        public boolean cutsNetwork() {
            return this == CRASH || this == PARTITION;
        }
    }

    /** A fault has ended. Its workers may need longer to return. */
    public record Healed(Fault fault) implements RunEvent.News {
        @Override
        public String text() {
            return "An injected fault ends: " + fault.description() + ".";
        }
    }

    /**
     * The scripts have begun to train. Only a run whose faults have times reports that.
     *
     * @param nanos the first step's time on the run's clock
     * @param elapsedNanos the time since then, which is 0 unless the run is continued
     */
    public record FirstStep(long nanos, long elapsedNanos) implements RunEvent {}

    public boolean heals() {
        return backNanos < Long.MAX_VALUE;
    }

    public Fault of(List<Integer> others) {
        return new Fault(kind, others, atNanos, backNanos);
    }

    /** Such as "a crash of worker 3 from 20 s to 40 s". */
    public String description() {
        String what = switch (kind) {
            case SPOIL -> "spoiled updates";
            case BANDWIDTH -> "a limited bandwidth";
            case CRASH, PARTITION, PAUSE -> "a " + kind.start();
        };
        return what + " of " + names(workers) + " from " + time(atNanos) + (heals() ? " to " + time(backNanos) : " on");
    }

    @Override
    public String text() {
        return "An injected fault begins: " + description() + ".";
    }

    /** A negative number is the server. */
    public static String names(List<Integer> workers) {
        return workers.stream().anyMatch(each -> each < 0)
                ? "the server"
                : workers.stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(", ", workers.size() == 1 ? "worker " : "workers ", ""));
    }

    public static String time(long nanos) {
        return BigDecimal.valueOf(nanos, 9).stripTrailingZeros().toPlainString() + " s";
    }
}
