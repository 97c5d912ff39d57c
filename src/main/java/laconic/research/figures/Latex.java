package laconic.research.figures;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.stream.DoubleStream;
import laconic.report.directory.NumberText;
import laconic.report.page.CurveStyle;
import laconic.report.page.Plot;

/** Renders a plot as LaTeX (pgfplots) source, so that it uses the paper's fonts. */
final class Latex {

    private static final Map<String, String> FORMULAS = Map.of(
            "f(x) − f*", "$f(x) - f^\\star$",
            "f(x)", "$f(x)$",
            "‖∇f(x)‖²", "$\\|\\nabla f(x)\\|^2$");

    /** The markers of {@link CurveStyle} in its order, as pgfplots calls them. */
    private static final String[] MARKS = {
        "mark=*",
        "mark=square*",
        "mark=triangle*",
        "mark=diamond*",
        "mark=x",
        "mark=triangle*, mark options={rotate=180}",
        "mark=+",
        "mark=triangle*, mark options={rotate=90}",
        "mark=star",
        "mark=triangle*, mark options={rotate=270}"
    };

    private static final int MARKS_PER_CURVE = 6;

    private Latex() {}

    /** A figure for the package pgfplots, its numbers included. */
    static String figure(Plot plot, double width, double height, String caption) {
        StringBuilder text = new StringBuilder("% \\usepackage{pgfplots} \\pgfplotsset{compat=1.16}\n")
                .append(comment(caption))
                .append("\\begin{tikzpicture}\n");
        AxisScale across =
                AxisScale.of(plot.x(), plot.curves().stream().flatMapToDouble(curve -> DoubleStream.of(curve.x())), 0);
        boolean isScaled = plot.x().unit().equals("B") && !plot.x().log();
        double zero = across.zero() ? Math.pow(10, across.low()) : 0;
        text.append(String.format(
                Locale.ROOT,
                "\\begin{axis}[width=%.1fbp, height=%.1fbp, xlabel={%s}, ylabel={%s}, xmode=%s, ymode=%s, grid=major,%s%n"
                        + "  legend style={font=\\small, draw=none, at={(0.5,1.02)}, anchor=south, legend columns=3, cells={anchor=west}}]%n",
                width,
                height,
                isScaled ? escape(across.label()) : axis(plot.x()),
                axis(plot.y()),
                plot.x().log() ? "log" : "normal",
                plot.y().log() ? "log" : "normal",
                across.zero()
                        ? " xmin=%1$s, extra x ticks={%1$s}, extra x tick labels={0},"
                                .formatted(NumberText.number(zero, 7))
                        : ""));
        for (int c = 0; c < plot.curves().size(); c++) {
            Plot.Curve curve = plot.curves().get(c);
            CurveStyle style = plot.style(c);
            String colour = "c" + c;
            double[] x = Arrays.stream(curve.x())
                    .map(each -> plot.x().log() ? Math.max(zero, each) : isScaled ? across.scaled(each) : each)
                    .toArray();
            text.append("\\definecolor{%s}{HTML}{%s}\n"
                    .formatted(colour, style.colour().substring(1).toUpperCase(Locale.ROOT)));
            if (curve.low().length > 0) {
                text.append("\\addplot[fill=" + colour + ", fill opacity=0.18, draw=none, forget plot] coordinates {");
                points(text, plot, x, curve.high(), false);
                points(text, plot, x, curve.low(), true);
                text.append("} -- cycle;\n");
            }
            text.append("\\addplot[" + colour + ", thick, " + dashes(style) + MARKS[style.number() % MARKS.length]
                    + ", mark repeat=" + Math.max(1, x.length / MARKS_PER_CURVE) + ", mark phase="
                    + (1 + x.length / MARKS_PER_CURVE * c / plot.curves().size()) + "] coordinates {");
            points(text, plot, x, curve.y(), false);
            text.append("};\n\\addlegendentry{" + escape(curve.label()) + "}\n");
        }
        return text.append("\\end{axis}\n\\end{tikzpicture}\n").toString();
    }

    private static String dashes(CurveStyle style) {
        StringBuilder pattern = new StringBuilder();
        for (int k = 0; k < style.dashes().length; k++) {
            pattern.append(k % 2 == 0 ? "on " : "off ")
                    .append(NumberText.number(style.dashes()[k], 3))
                    .append("\\pgflinewidth ");
        }
        return pattern.isEmpty()
                ? ""
                : "dash pattern=" + pattern.toString().strip() + ", every mark/.append style={solid}, ";
    }

    /** The caption as a LaTeX comment. */
    static String comment(String caption) {
        return caption.isEmpty() ? "" : "% \\caption{" + escape(caption) + "}\n";
    }

    private static void points(StringBuilder text, Plot plot, double[] x, double[] y, boolean backwards) {
        for (int k = 0; k < x.length; k++) {
            int i = backwards ? x.length - 1 - k : k;
            boolean drawn = Double.isFinite(y[i])
                    && !(plot.x().log() && x[i] <= 0)
                    && !(plot.y().log() && y[i] <= 0);
            if (drawn) {
                text.append("(" + NumberText.number(x[i], 7) + "," + NumberText.number(y[i], 7) + ")");
            }
        }
    }

    private static String axis(Plot.Axis axis) {
        String unit = axis.unit().isEmpty() || axis.label().contains(axis.unit()) ? "" : " (" + axis.unit() + ")";
        return FORMULAS.getOrDefault(axis.label(), escape(axis.label() + unit));
    }

    static String escape(String text) {
        return text.replace("\\", "\\textbackslash ")
                .replaceAll("([&%$#_{}])", "\\\\$1")
                .replace("−", "$-$")
                .replace("²", "$^2$")
                .replace("f(x) $-$ f*", "$f(x) - f^\\star$");
    }
}
