package laconic.research.figures;

import static laconic.report.page.Page.escape;

import java.util.List;
import java.util.Locale;

/**
 * A vector drawing of paths and text, in points of 1/72 inch from its upper left corner. Every shape has an explicit colour and size, so
 * that all viewers draw the same.
 *
 * @param shapes in the order in which they are painted
 */
record Drawing(double width, double height, List<Shape> shapes) {

    /** Colours are {@code #rrggbb}. */
    sealed interface Shape permits Path, Text {}

    /**
     * A polyline or filled polygon.
     *
     * @param closed whether it is filled; else it is a line
     * @param opacity in (0, 1]
     * @param width of the line, 0 where it is filled
     * @param dash lengths of dashes and gaps; empty for a solid line
     */
    record Path(double[] x, double[] y, boolean closed, String colour, double opacity, double width, double[] dash)
            implements Shape {

        static Path line(double x1, double y1, double x2, double y2, String colour, double width) {
            return new Path(new double[] {x1, x2}, new double[] {y1, y2}, false, colour, 1, width, new double[] {});
        }
    }

    /** Which point of a text its coordinates refer to. */
    enum Anchor {
        START,
        MIDDLE,
        END
    }

    /**
     * A line of text.
     *
     * @param raised an exponent after it; empty for none
     * @param upwards whether it is written from bottom to top
     */
    record Text(double x, double y, Anchor anchor, double size, String text, String raised, boolean upwards)
            implements Shape {

        /** An exponent's size and elevation, as fractions of its text's size. */
        static final double RAISED_SIZE = 0.7;

        static final double RAISED_BY = 0.38;

        double width() {
            return Typeface.width(text, size) + Typeface.width(raised, RAISED_SIZE * size);
        }

        /** The offset of the text's start from its anchor, in the direction of writing. */
        double begin() {
            return anchor == Anchor.START ? 0 : anchor == Anchor.MIDDLE ? -width() / 2 : -width();
        }
    }

    String svg() {
        StringBuilder svg = new StringBuilder(format(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%.2fpt\" height=\"%.2fpt\" viewBox=\"0 0 %.2f %.2f\">%n",
                width, height, width, height));
        svg.append(format("<rect width=\"%.2f\" height=\"%.2f\" fill=\"#ffffff\"/>%n", width, height));
        for (Shape shape : shapes) {
            svg.append(shape instanceof Path path ? svg(path) : svg((Text) shape));
        }
        return svg.append("</svg>\n").toString();
    }

    private static String svg(Path path) {
        StringBuilder points = new StringBuilder();
        for (int i = 0; i < path.x.length; i++) {
            points.append(format("%s%.2f %.2f", i == 0 ? "M" : "L", path.x[i], path.y[i]));
        }
        if (path.closed) {
            return format("<path d=\"%sZ\" fill=\"%s\" fill-opacity=\"%.2f\"/>%n", points, path.colour, path.opacity);
        }
        StringBuilder dash = new StringBuilder();
        for (double length : path.dash) {
            dash.append(dash.isEmpty() ? "" : " ").append(format("%.2f", length));
        }
        return format(
                "<path d=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"%.2f\" stroke-linejoin=\"round\"%s/>%n",
                points, path.colour, path.width, dash.isEmpty() ? "" : " stroke-dasharray=\"" + dash + "\"");
    }

    private static String svg(Text text) {
        String turned = text.upwards ? format(" transform=\"rotate(-90 %.2f %.2f)\"", text.x, text.y) : "";
        String raised = text.raised.isEmpty()
                ? ""
                : format(
                        "<tspan dy=\"%.2f\" font-size=\"%.2f\">%s</tspan>",
                        -Text.RAISED_BY * text.size, Text.RAISED_SIZE * text.size, escape(text.raised));
        return format(
                "<text x=\"%.2f\" y=\"%.2f\" font-size=\"%.2f\" fill=\"#000000\" text-anchor=\"%s\" font-family=\"%s\"%s>%s%s</text>%n",
                text.x,
                text.y,
                text.size,
                text.anchor.name().toLowerCase(Locale.ROOT),
                Typeface.FAMILIES,
                turned,
                escape(text.text),
                raised);
    }

    private static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format.replace("%n", "\n"), values);
    }
}
