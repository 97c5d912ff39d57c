package laconic.command.rehearsal;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.report.page.Plot;
import laconic.research.figures.AxisScale;

/** Draws the demonstration's test loss against time, beside the baselines. The letters are large, so that a small picture stays legible. */
final class Picture {

    private static final int WIDTH = 760;
    private static final int HEIGHT = 400;
    private static final int LEFT = 50;
    private static final int RIGHT = 570;
    private static final int TOP = 72;
    private static final int BOTTOM = 322;
    private static final int LABEL_HEIGHT = 46;
    private static final int TICKS = 5;
    private static final double HEADROOM = 1.04;
    private static final String INK = "#24292f";
    private static final String GREY = "#57606a";
    private static final String RED = "#b42318";

    /** @param dashes empty for a solid line */
    private record Curve(String name, Outcome outcome, String colour, String dashes) {}

    private final Comparison comparison;
    private final OptionalDouble killed;
    private final OptionalDouble returned;
    private final List<Curve> curves;
    private final AxisScale time;
    private final AxisScale loss;
    private final StringBuilder svg = new StringBuilder();

    /** The machine's death and its return are in seconds of the run. */
    Picture(Comparison comparison, OptionalDouble killed, OptionalDouble returned) {
        this.comparison = comparison;
        this.killed = killed;
        this.returned = returned;
        curves = Stream.of(
                        new Curve("all-reduce", comparison.allReduceInTime(), "#b35900", "7 5"),
                        new Curve("one machine", comparison.alone(), GREY, "7 5"),
                        new Curve("Laconic", comparison.laconic(), "#0b62c4", ""))
                .sorted(Comparator.comparingDouble(curve -> -curve.outcome.lastLoss()))
                .toList();
        DoubleStream ends = curves.stream().mapToDouble(curve -> curve.outcome.lastSeconds());
        DoubleStream losses = curves.stream().flatMapToDouble(curve -> Arrays.stream(curve.outcome.losses()));
        time = new AxisScale(new Plot.Axis("time", false), 0, ends.max().orElseThrow(), false);
        loss = new AxisScale(
                new Plot.Axis("test loss", false), 0, HEADROOM * losses.max().orElseThrow(), false);
    }

    String svg() {
        svg.setLength(0);
        add(
                "<svg xmlns='http://www.w3.org/2000/svg' width='%1$d' height='%2$d' viewBox='0 0 %1$d %2$d'"
                        + " font-family='Helvetica, Arial, sans-serif'>",
                WIDTH, HEIGHT);
        add("<rect width='%d' height='%d' fill='#ffffff'/>", WIDTH, HEIGHT);
        RingAllReduce run = comparison.allReduce();
        text(
                14,
                30,
                "start",
                21,
                INK,
                "Test loss on " + run.machines() + " machines " + LinkReport.described(run.link()));
        killed.ifPresent(this::drawAbsence);
        drawAxes();
        drawCurves();
        text(
                14,
                HEIGHT - 14,
                "start",
                15,
                GREY,
                "Steps are padded to " + LinkReport.seconds(comparison.stepSeconds())
                        + ". Dashed lines have measured losses at computed times.");
        add("</svg>");
        return svg.toString();
    }

    private void drawAbsence(double seconds) {
        double from = x(seconds);
        double to = x(returned.orElse(comparison.laconic().lastSeconds()));
        add("<rect x='%.1f' y='%d' width='%.1f' height='%d' fill='#fdecea'/>", from, TOP, to - from, BOTTOM - TOP);
        line(from, TOP - 6, from, BOTTOM, RED);
        text(from + 8, TOP - 11, "end", 16, RED, "one is killed");
        if (returned.isPresent()) {
            line(to, TOP - 6, to, BOTTOM, RED);
            text(Math.max(to - 8, from + 24), TOP - 11, "start", 16, RED, "and returns");
        }
    }

    private void drawAxes() {
        for (AxisScale.Tick tick : loss.ticks(TICKS)) {
            line(LEFT, y(tick.place()), RIGHT, y(tick.place()), "#d8dee4");
            text(LEFT - 8, y(tick.place()) + 5, "end", 16, GREY, tick.text());
        }
        line(LEFT, BOTTOM, RIGHT, BOTTOM, GREY);
        for (AxisScale.Tick tick : time.ticks(TICKS)) {
            line(x(tick.place()), BOTTOM, x(tick.place()), BOTTOM + 5, GREY);
            text(x(tick.place()), BOTTOM + 24, "middle", 16, GREY, tick.text() + " s");
        }
    }

    /** Each label stands at its curve's end, or below the label before it. */
    private void drawCurves() {
        double free = TOP;
        for (int i = 0; i < curves.size(); i++) {
            Curve curve = curves.get(i);
            Outcome outcome = curve.outcome;
            String points = IntStream.range(0, outcome.seconds().length)
                    .mapToObj(k ->
                            String.format(Locale.ROOT, "%.1f,%.1f", x(outcome.seconds()[k]), y(outcome.losses()[k])))
                    .collect(Collectors.joining(" "));
            add(
                    "<polyline points='%s' fill='none' stroke='%s' stroke-width='%d' stroke-linejoin='round' stroke-dasharray='%s'/>",
                    points,
                    curve.colour,
                    curve.dashes.isEmpty() ? 4 : 3,
                    curve.dashes.isEmpty() ? "none" : curve.dashes);
            double lowest = BOTTOM - LABEL_HEIGHT * (curves.size() - 1 - i);
            double at = Math.min(lowest, Math.max(free, y(outcome.lastLoss())));
            String figures = String.format(Locale.ROOT, "%.2f", outcome.lastLoss())
                    + (outcome.bytes() > 0 ? ", " + LinkReport.bytes(outcome.bytes()) + " sent" : "");
            text(RIGHT + 12, at, "start", 20, curve.colour, curve.name);
            text(RIGHT + 12, at + 20, "start", 16, curve.colour, figures);
            free = at + LABEL_HEIGHT;
        }
    }

    private double x(double seconds) {
        return LEFT + (RIGHT - LEFT) * time.share(seconds);
    }

    private double y(double value) {
        return BOTTOM - (BOTTOM - TOP) * loss.share(value);
    }

    private void line(double x1, double y1, double x2, double y2, String colour) {
        add("<path d='M%.1f %.1fL%.1f %.1f' stroke='%s'/>", x1, y1, x2, y2, colour);
    }

    private void text(double x, double y, String anchor, int size, String colour, String text) {
        add(
                "<text x='%.1f' y='%.1f' text-anchor='%s' font-size='%d' fill='%s'>%s</text>",
                x, y, anchor, size, colour, text);
    }

    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
