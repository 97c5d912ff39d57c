package laconic.research.figures;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import laconic.experiment.BadInputException;
import laconic.report.directory.Run;
import laconic.report.page.CurveStyle;
import laconic.report.page.SeedGroup;

/**
 * The names, colours and order of the curves and table rows for a paper. An entry's position decides its marker and colour, even if a
 * figure lacks earlier entries, so all figures with one legend match.
 *
 * @param entries none for the runs' own names and order
 */
public record Legend(List<Entry> entries) {

    private static final Pattern ENTRY = Pattern.compile("([^=]+)(?:=(.*?))?(#[0-9a-fA-F]{6})?");

    /**
     * A curve.
     *
     * @param label the runs' own label
     * @param name the name in the paper
     * @param colour {@code #rrggbb}; null for the default of its position
     */
    public record Entry(String label, String name, String colour) {

        /**
         * Reads {@code LABEL=NAME #rrggbb}, of which name and colour may be left out.
         *
         * @throws BadInputException if it is not of this form
         */
        public static Entry parse(String text) {
            Matcher entry = ENTRY.matcher(text.strip());
            if (!entry.matches()) {
                throw new BadInputException(
                        "--legend " + text
                                + " is not of the form LABEL=NAME, behind which a colour may stand, such as 'ef21=EF21 #d55e00'");
            }
            String label = entry.group(1).strip();
            String name = entry.group(2) == null ? "" : entry.group(2).strip();
            return new Entry(label, name.isEmpty() ? label : name, entry.group(3));
        }

        /** The automatic settings also answer to the name of their method, which {@code summary.json} has. */
        private boolean names(SeedGroup group, List<Run> runs) {
            Run run = runs.get(group.members().getFirst());
            return label.equals(group.label()) || label.equals(group.label().replace(run.methodLabel(), run.method()));
        }
    }

    /**
     * Groups runs under this legend's names and in its order. Groups without an entry come last.
     *
     * @throws BadInputException if it names none of them
     */
    public List<SeedGroup> of(List<Run> runs) {
        List<SeedGroup> rest = new ArrayList<>(SeedGroup.of(runs));
        if (entries.isEmpty()) {
            return rest;
        }
        List<SeedGroup> named = new ArrayList<>();
        List<CurveStyle> styles = CurveStyle.apart(IntStream.range(0, entries.size())
                .mapToObj(place -> new CurveStyle(place, entries.get(place).colour))
                .toList());
        for (int place = 0; place < entries.size(); place++) {
            Entry entry = entries.get(place);
            CurveStyle style = styles.get(place);
            rest.stream()
                    .filter(group -> entry.names(group, runs))
                    .forEach(group -> named.add(new SeedGroup(entry.name, group.members(), style)));
            rest.removeIf(group -> entry.names(group, runs));
        }
        if (named.isEmpty()) {
            throw new BadInputException("--legend names none of these runs, which are "
                    + rest.stream().map(SeedGroup::label).collect(Collectors.joining("; ")));
        }
        List<CurveStyle> all = CurveStyle.apart(Stream.concat(
                        styles.stream(),
                        rest.stream()
                                .map(group -> new CurveStyle(
                                        entries.size() + group.style().number())))
                .toList());
        for (int i = 0; i < rest.size(); i++) {
            SeedGroup group = rest.get(i);
            named.add(new SeedGroup(group.label(), group.members(), all.get(entries.size() + i)));
        }
        return named;
    }
}
