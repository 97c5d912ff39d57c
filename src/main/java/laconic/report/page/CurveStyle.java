package laconic.report.page;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.experiment.Catalogue;

/**
 * The colour, marker and dash pattern of a plotted curve. Each cycles separately with the curve's number, so curves of one colour differ in
 * their markers. The HTML pages use the same styles.
 *
 * @param number at least 0
 * @param own a colour {@code #rrggbb} in place of the number's; null for none
 */
public record CurveStyle(int number, String own) {

    /** Okabe and Ito's colours for colour-blind readers, without the yellow, which is faint on paper, and two of Tol's. */
    static final List<String> COLOURS =
            List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#1b1f24", "#882255", "#999933");

    /** The corners of each marker relative to its centre; x to the right, y down. */
    static final double[][][] MARKERS = {
        circle(),
        {{-1, -1}, {1, -1}, {1, 1}, {-1, 1}},
        {{0, -1.3}, {1.2, 1}, {-1.2, 1}},
        {{0, -1.4}, {1.4, 0}, {0, 1.4}, {-1.4, 0}},
        cross(Math.PI / 4),
        {{0, 1.3}, {1.2, -1}, {-1.2, -1}},
        cross(0),
        {{-1.3, 0}, {1, -1.2}, {1, 1.2}},
        star(),
        {{1.3, 0}, {-1, -1.2}, {-1, 1.2}}
    };

    /** Dash patterns, in line widths. */
    static final double[][] DASHES = {
        {}, {5, 2}, {1.2, 1.8}, {6, 1.8, 1.2, 1.8}, {10, 2.4}, {2.6, 1.6}, {6, 1.6, 1.2, 1.6, 1.2, 1.6}
    };

    /** The number of distinct pairs of a colour and a marker. */
    private static final int PAIRS = COLOURS.size() * MARKERS.length;

    private static final int APART = 13;

    public CurveStyle(int number) {
        this(number, null);
    }

    /** One style per curve. As far as colours allow, a method has the same style in every figure. */
    static List<CurveStyle> ofMethods(List<String> methods) {
        List<String> all = Catalogue.entries(Catalogue.Section.METHODS).stream()
                .map(each -> each.name())
                .toList();
        return apart(methods.stream()
                .map(method -> new CurveStyle(
                        all.contains(method) ? all.indexOf(method) : Math.floorMod(method.hashCode(), PAIRS)))
                .toList());
    }

    /** Makes styles distinct: by colour while colours last, then by colour and marker. Explicit colours win, then earlier curves. */
    public static List<CurveStyle> apart(List<CurveStyle> wanted) {
        Set<String> colours = new HashSet<>();
        wanted.stream().filter(each -> each.own != null).forEach(each -> colours.add(each.colour()));
        List<CurveStyle> styles = new ArrayList<>(wanted);
        List<Integer> rest = IntStream.range(0, wanted.size())
                .filter(i ->
                        wanted.get(i).own == null && !colours.add(wanted.get(i).colour()))
                .boxed()
                .toList();
        Set<Integer> taken = wanted.stream().map(CurveStyle::number).collect(Collectors.toCollection(HashSet::new));
        for (int i : rest) {
            boolean left = !colours.containsAll(COLOURS);
            CurveStyle style = wanted.get(i);
            if (left || wanted.indexOf(style) < i) {
                for (int k = 0;
                        k < PAIRS && (taken.contains(style.number) || left && colours.contains(style.colour()));
                        k++) {
                    style = new CurveStyle((style.number + APART) % PAIRS);
                }
            }
            taken.add(style.number);
            colours.add(style.colour());
            styles.set(i, style);
        }
        return styles;
    }

    public String colour() {
        return own != null ? own.toLowerCase(Locale.ROOT) : COLOURS.get(number % COLOURS.size());
    }

    public double[][] marker() {
        return MARKERS[number % MARKERS.length];
    }

    public double[] dashes() {
        return DASHES[number % DASHES.length];
    }

    private static double[][] circle() {
        return around(16, at -> 1.1);
    }

    private static double[][] star() {
        return around(10, at -> at % 2 == 0 ? 1.6 : 0.7);
    }

    private static double[][] around(int corners, IntToDoubleFunction radius) {
        return IntStream.range(0, corners)
                .mapToObj(at -> turned(new double[] {0, -radius.applyAsDouble(at)}, 2 * Math.PI * at / corners))
                .toArray(double[][]::new);
    }

    private static double[][] cross(double angle) {
        double thin = 0.35;
        double reach = 1.5;
        return IntStream.range(0, 4)
                .boxed()
                .flatMap(arm -> Stream.of(
                                new double[] {-thin, -reach}, new double[] {thin, -reach}, new double[] {thin, -thin})
                        .map(corner -> turned(corner, angle + Math.PI / 2 * arm)))
                .toArray(double[][]::new);
    }

    private static double[] turned(double[] corner, double angle) {
        double cos = Math.cos(angle);
        double sin = Math.sin(angle);
        return new double[] {cos * corner[0] - sin * corner[1], sin * corner[0] + cos * corner[1]};
    }
}
