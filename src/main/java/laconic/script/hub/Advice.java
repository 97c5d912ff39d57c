package laconic.script.hub;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import laconic.node.event.Limit;

/**
 * What one measurement says of a run's limit.
 *
 * @param workers those that the remedy is for. Two measurements agree if these and the cause are equal
 * @param text the limit, the figures that show it, and a remedy
 */
record Advice(Cause cause, List<Integer> workers, String text) {

    /** The names are the words of {@link Limit#cause}. */
    enum Cause {
        STEPS,
        SLOW_MACHINE,
        PROCESSOR,
        FIRST_LINK,
        SLOW_LINK,
        LINKS,
        ROUND_TRIP,
        UNCLEAR
    }

    static final Advice UNCLEAR =
            new Advice(Cause.UNCLEAR, List.of(), "No single link, processor or machine limits this run any more.");

    private static final int NAMED_MAX = 4;

    boolean agreesWith(Advice other) {
        return cause == other.cause && workers.equals(other.workers);
    }

    Limit event() {
        return new Limit(cause.name().toLowerCase(Locale.ROOT), text);
    }

    /** In the form to which {@link laconic.node.event.WorkerNames} adds the machines' names. */
    static String named(List<Integer> workers) {
        int count = workers.size();
        if (count == 1) {
            return "worker " + workers.getFirst();
        }
        int listed = Math.min(count, NAMED_MAX) - 1;
        return workers.stream()
                        .limit(listed)
                        .map(String::valueOf)
                        .collect(Collectors.joining(", ", "workers ", " and "))
                + (count > NAMED_MAX ? count - listed + " more" : workers.getLast());
    }

    static String percent(double share) {
        return Math.round(100 * Math.min(1, share)) + " %";
    }

    static String time(double seconds) {
        return seconds < 0.995 ? rounded(1e3 * seconds) + " ms" : rounded(seconds) + " s";
    }

    static String rate(double bitsPerSecond) {
        return rounded(bitsPerSecond / 1e6) + " Mbit/s";
    }

    /** To two digits. */
    static String rounded(double value) {
        return new BigDecimal(value, new MathContext(2)).stripTrailingZeros().toPlainString();
    }
}
