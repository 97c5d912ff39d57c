package laconic.research.claims;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import laconic.experiment.Decimal;
import laconic.report.page.Plot;

/**
 * The result of testing a paper's claim: the expected and the measured values, and the verdict.
 *
 * @param expected what was claimed, in numbers
 * @param measured what came out; what does not fit is marked
 * @param plot null for none
 */
public record Finding(Verdict verdict, String expected, String measured, Plot plot) {

    /** The source of expected figures that no formula gives: the same experiment, rewritten in NumPy, with other random numbers. */
    static final String REFERENCE = "from an independent reference in float64";

    /** The source of bounds on numbers that the papers compare, but do not predict. */
    static final String BOUNDS = "bounds of this check";

    /** Whether a claim holds. */
    public enum Verdict {
        HOLDS,
        FAILS,
        SKIPPED
    }

    /**
     * One measured number and its criterion. Every expected figure belongs here, so that none is printed without being checked.
     *
     * @param expected with its tolerance; empty for a baseline of other numbers
     * @param holds whether the number is as expected
     */
    record Measured(String label, String expected, String value, boolean holds) {

        /** A number within a distance of the expected one. */
        static Measured near(String label, double expected, double value, double distance, String format) {
            return new Measured(
                    label,
                    text(format, expected) + " +- " + number(distance),
                    text(format, value),
                    Math.abs(value - expected) <= distance);
        }

        /** A number of the expected one's size: at most half as large again, at least two thirds of it. */
        static Measured about(String label, double expected, double value, String format) {
            boolean holds = value <= 1.5 * expected && expected <= 1.5 * value;
            return new Measured(label, text(format, expected) + " within a factor of 1.5", text(format, value), holds);
        }

        static Measured atMost(String label, double bound, double value) {
            return new Measured(label, "at most " + number(bound), number(value), value <= bound);
        }

        static Measured atLeast(String label, double bound, double value) {
            return new Measured(label, "at least " + number(bound), number(value), value >= bound);
        }

        /** A number that others are judged by. */
        static Measured beside(String label, double value, String format) {
            return new Measured(label, "", text(format, value), true);
        }

        private static String number(double value) {
            return Double.isFinite(value)
                    ? Decimal.text(new BigDecimal(value).round(new MathContext(3)))
                    : String.valueOf(value);
        }

        private static String text(String format, double value) {
            return String.format(Locale.ROOT, format, value);
        }
    }

    /**
     * The finding for these measured numbers.
     *
     * @param what a description of the numbers
     * @param source of the expected figures
     */
    static Finding of(String what, String source, List<Measured> measured, Plot plot) {
        boolean holds = measured.stream().allMatch(Measured::holds);
        String expected = measured.stream()
                .filter(each -> !each.expected.isEmpty())
                .map(each -> each.label + " " + each.expected)
                .collect(Collectors.joining(", ", what + ": ", " (" + source + ")"));
        String text = measured.stream()
                .map(each -> each.label + " " + each.value + (each.holds ? "" : " (not as claimed)"))
                .collect(Collectors.joining(", "));
        return new Finding(holds ? Verdict.HOLDS : Verdict.FAILS, expected, text, plot);
    }

    static Finding skipped(String reason) {
        return new Finding(Verdict.SKIPPED, "", reason, null);
    }
}
