package laconic.report.page;

import java.util.List;
import java.util.function.ToDoubleFunction;

/** The data of a line chart: a title, two axes and at least one curve. */
public record Plot(String title, Axis x, Axis y, List<Curve> curves) {

    /** The curve's own style, or the default for its index. */
    public CurveStyle style(int curve) {
        CurveStyle own = curves.get(curve).style;
        return own != null ? own : new CurveStyle(curve);
    }

    /**
     * An axis.
     *
     * @param unit such as {@code bit} or {@code s}; empty for none
     * @param log whether it shows powers of ten; values that are not above 0 are then left out
     */
    public record Axis(String label, String unit, boolean log) {

        public Axis(String label, boolean log) {
            this(label, "", log);
        }

        public Axis logarithmic(boolean other) {
            return new Axis(label, unit, other);
        }
    }

    /**
     * Points (x_k, y_k) in the order in which they are joined, and a band around them.
     *
     * @param low the band's lower end at each point; empty for no band, and then {@code high} is empty too
     * @param style null for the default of its index
     */
    public record Curve(String label, double[] x, double[] y, double[] low, double[] high, CurveStyle style) {

        private static final double[] NONE = {};

        public Curve(String label, double[] x, double[] y) {
            this(label, x, y, NONE, NONE, null);
        }

        public Curve named(String other) {
            return new Curve(other, x, y, low, high, style);
        }

        public Curve in(CurveStyle other) {
            return new Curve(label, x, y, low, high, other);
        }
    }

    public static <T> Curve curve(String label, List<T> points, ToDoubleFunction<T> x, ToDoubleFunction<T> y) {
        return new Curve(
                label,
                points.stream().mapToDouble(x).toArray(),
                points.stream().mapToDouble(y).toArray());
    }
}
