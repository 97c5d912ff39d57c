package laconic.research.figures;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;
import laconic.report.directory.NumberText;
import laconic.report.page.Plot;

/**
 * Maps values to positions on a linear or logarithmic plot axis, and chooses its ticks and label.
 *
 * @param low the lower end; its logarithm on a logarithmic axis
 * @param zero whether a logarithmic axis has zero values, drawn at its lower end behind a break of {@link #ZERO_SHARE}
 */
public record AxisScale(Plot.Axis axis, double low, double high, boolean zero) {

    /** The fraction of the axis that the break at zero takes. */
    public static final double ZERO_SHARE = 0.08;

    private static final double[] STEPS = {1, 2, 5, 10};
    private static final double[] WITHIN_DECADE = {1, 2, 5};
    private static final double EDGE = 1e-9;

    /**
     * A tick with its label.
     *
     * @param place the value, or its logarithm on a logarithmic axis
     * @param raised an exponent; empty for none
     */
    public record Tick(double place, String text, String raised) {}

    /** @param pad the share of the extent that is left free at each end */
    public static AxisScale of(Plot.Axis axis, DoubleStream values, double pad) {
        double[] all = values.filter(Double::isFinite).sorted().toArray();
        double[] places = Arrays.stream(all)
                .filter(value -> !axis.log() || value > 0)
                .map(value -> axis.log() ? Math.log10(value) : value)
                .toArray();
        if (places.length == 0) {
            return new AxisScale(axis, 0, 1, false);
        }
        double low = places[0];
        double high = places[places.length - 1];
        double space = high > low ? pad * (high - low) : Math.max(0.5, Math.abs(high) / 2);
        boolean zero = places.length < all.length;
        double begin = zero ? low - ZERO_SHARE / (1 - ZERO_SHARE) * (high + space - low) : low - space;
        return new AxisScale(axis, begin, high + space, zero);
    }

    /** On a logarithmic axis a negative value, which rounding can cause, counts as zero. */
    private double place(double value) {
        return !axis.log() ? value : value > 0 ? Math.log10(value) : zero ? low : Double.NaN;
    }

    /** Where a value lies, 0 at the lower end and 1 at the upper one; not finite where the axis has no place for it. */
    public double share(double value) {
        return (place(value) - low) / (high - low);
    }

    /** About {@code count} ticks. */
    public List<Tick> ticks(int count) {
        List<Tick> ticks = axis.log() ? logarithmic(count) : linear(count);
        if (zero) {
            ticks.removeIf(tick -> tick.place < low + ZERO_SHARE * (high - low) * (1 - EDGE));
            ticks.add(0, new Tick(low, "0", ""));
        }
        return ticks;
    }

    private List<Tick> linear(int count) {
        double rough = (high - low) / count;
        double power = Math.pow(10, Math.floor(Math.log10(rough)));
        double step = 10 * power;
        for (int i = STEPS.length - 1; i >= 0; i--) {
            step = STEPS[i] * power >= rough * (1 - EDGE) ? STEPS[i] * power : step;
        }
        List<Tick> ticks = new ArrayList<>();
        for (long k = (long) Math.ceil(low / step - EDGE); k * step <= high + EDGE * step; k++) {
            ticks.add(new Tick(k * step, number(k * step / unit().factor), ""));
        }
        return ticks;
    }

    private List<Tick> logarithmic(int count) {
        int first = (int) Math.ceil(low - EDGE);
        int last = (int) Math.floor(high + EDGE);
        int stride = Math.max(1, (last - first + count) / count);
        List<Tick> ticks = new ArrayList<>();
        if (last > first) {
            for (int e = Math.floorDiv(first + stride - 1, stride) * stride; e <= last; e += stride) {
                ticks.add(
                        hasUnitInTicks()
                                ? new Tick(e, NumberText.quantity(Math.pow(10, e), axis.unit()), "")
                                : new Tick(e, "10", Integer.toString(e).replace('-', '−')));
            }
            return ticks;
        }
        for (int e = first - 1; e <= last; e++) {
            for (double step : WITHIN_DECADE) {
                double value = step * Math.pow(10, e);
                if (Math.log10(value) >= low - EDGE && Math.log10(value) <= high + EDGE) {
                    ticks.add(new Tick(Math.log10(value), number(value / unit().factor), ""));
                }
            }
        }
        return ticks;
    }

    /** Several decades of bytes read best as 10 kB, 1 MB and so on. */
    private boolean hasUnitInTicks() {
        return axis.unit().equals("B") && axis.log() && Math.floor(high + EDGE) > Math.ceil(low - EDGE);
    }

    private static String number(double value) {
        return NumberText.number(value, 6).replace('-', '−');
    }

    /** A prefix of the unit, which the numbers are divided by. */
    private record Unit(String prefix, double factor) {}

    private Unit unit() {
        double most = axis.log() ? Math.pow(10, high) : Math.max(Math.abs(low), Math.abs(high));
        boolean size = axis.unit().equals("bit") || axis.unit().equals("B");
        if (!size || axis.log() && Math.floor(high) > Math.ceil(low)) {
            return new Unit("", 1);
        }
        int power = (int) Math.max(0, Math.min(6, Math.floor(Math.log10(most) / 3 + EDGE)));
        return new Unit(NumberText.PREFIXES[power], Math.pow(10, 3 * power));
    }

    /** A value in the unit of the {@link #label}. */
    double scaled(double value) {
        return value / unit().factor;
    }

    String label() {
        String unit = unit().prefix + axis.unit();
        boolean omitUnit = unit.isEmpty()
                || hasUnitInTicks()
                || axis.label().endsWith(unit)
                || axis.label().endsWith(unit + "s");
        return axis.label() + (omitUnit ? "" : " (" + unit + ")");
    }
}
