package laconic.report.directory;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import laconic.node.event.SiteTable;

/** The field {@code sites} of {@code summary.json}, and its table for the terminal and the report. */
public record SiteSummary(List<Entry> entries) {

    public static final String FIELD = "sites";

    /** The field with {@link #score}. */
    public static final String SCORE_FIELD = "sites_score";

    private static final String UNKNOWN = "-";

    /** As {@link SiteTable.Site}. */
    public record Entry(
            String name,
            Long rows,
            Long steps,
            @JsonProperty("steps_skipped") Long skipped,
            @JsonProperty("absent_s") Double absent,
            Map<String, Double> score) {}

    public static SiteSummary of(SiteTable table) {
        return new SiteSummary(table.sites().stream()
                .map(it -> new Entry(it.name(), it.rows(), it.steps(), it.skipped(), it.absentSeconds(), it.score()))
                .toList());
    }

    public static SiteSummary of(Run run) {
        Object field = run.summary().getOrDefault(FIELD, List.of());
        return new SiteSummary(List.of(SummaryJson.JSON.convertValue(field, Entry[].class)));
    }

    private List<String> metrics() {
        return entries.stream()
                .flatMap(each -> each.score.keySet().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** The headings, a row for each site, and a row for all. */
    public List<List<String>> cells() {
        List<String> headings = new ArrayList<>(List.of("site", "rows", "steps", "skipped", "absent"));
        headings.addAll(metrics());
        List<List<String>> rows = new ArrayList<>(List.of(headings));
        entries.forEach(each -> rows.add(row(each)));
        rows.add(row(new Entry("all", sum(Entry::rows), sum(Entry::steps), sum(Entry::skipped), null, score())));
        return rows;
    }

    /** The sites' mean of each figure that all have, weighted by rows. */
    public Map<String, Double> score() {
        return metrics().stream()
                .filter(name -> entries.stream().allMatch(each -> each.score.containsKey(name)))
                .collect(Collectors.toMap(name -> name, this::mean, (same, again) -> same, TreeMap::new));
    }

    /** All sites' steps that have reached the model; empty unless a dealer has counted them. */
    public OptionalLong dealtSteps() {
        boolean isCounted = !entries.isEmpty() && sum(Entry::skipped) != null;
        return isCounted ? OptionalLong.of(sum(Entry::steps)) : OptionalLong.empty();
    }

    private Long sum(Function<Entry, Long> field) {
        boolean isKnown = entries.stream().map(field).allMatch(Objects::nonNull);
        return isKnown ? entries.stream().map(field).reduce(0L, Long::sum) : null;
    }

    private double mean(String metric) {
        Long rows = sum(Entry::rows);
        return entries.stream()
                .mapToDouble(each ->
                        each.score.get(metric) * (rows == null ? 1.0 / entries.size() : (double) each.rows / rows))
                .sum();
    }

    private List<String> row(Entry site) {
        List<String> cells = new ArrayList<>(List.of(
                site.name,
                Objects.toString(site.rows, UNKNOWN),
                Objects.toString(site.steps, UNKNOWN),
                Objects.toString(site.skipped, UNKNOWN),
                absence(site)));
        metrics().stream()
                .map(site.score::get)
                .forEach(it -> cells.add(it == null ? UNKNOWN : NumberText.number(it, 4)));
        return cells;
    }

    /** A checkpoint from the beginning of an absence has skipped steps, but no time yet. */
    private static String absence(Entry site) {
        if (site.absent == null || site.absent == 0 && site.skipped != null && site.skipped > 0) {
            return UNKNOWN;
        }
        return site.absent == 0 ? "never" : NumberText.duration(site.absent);
    }

    /** What the scores are, or how to get them. */
    public String caption() {
        return metrics().isEmpty()
                ? "A finished run has each site's score, if laconic.sync has evaluate=, or if a Trainer evaluates."
                : "Each site has scored the common model on its own rows. The last line has their mean"
                        + (sum(Entry::rows) == null ? "." : ", weighted by rows.");
    }

    /** The table in aligned columns; empty for a run without sites. */
    public List<String> lines() {
        if (entries.isEmpty()) {
            return List.of();
        }
        List<List<String>> cells = cells();
        String format = IntStream.range(0, cells.get(0).size())
                .map(k -> cells.stream().mapToInt(row -> row.get(k).length()).reduce(1, Math::max))
                .mapToObj(width -> width + "s")
                .collect(Collectors.joining("  %", "%-", ""));
        List<String> lines = new ArrayList<>();
        cells.forEach(row -> lines.add(format.formatted(row.toArray())));
        lines.add(caption());
        return lines;
    }
}
