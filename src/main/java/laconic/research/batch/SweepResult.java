package laconic.research.batch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.Decimal;
import laconic.report.Units;
import laconic.report.page.Plot;
import laconic.report.page.SweepPage;

/** Presents a sweep's results so far as a table, summary sentences, JSON and plots. */
public final class SweepResult {

    private final Study study;
    private final RankingMetric by;
    private final double gap;
    private final String obstacle;
    private final List<Found> found = new ArrayList<>();

    /** One configuration's result: its tuning, its best combination, and that combination with the validation seeds (null for none). */
    private record Found(Study.Configuration configuration, Tuning tuning, Combination best, Combination validation) {

        List<Combination> combinations() {
            return Stream.concat(tuning.tried().stream(), Stream.ofNullable(validation))
                    .toList();
        }

        Combination result() {
            return validation == null ? best : validation;
        }
    }

    /**
     * @param gap at which runs stop; negative where they do not
     * @param obstacle why the runs cannot be ranked; null if they can
     */
    public SweepResult(Study study, List<RunOutcome> outcomes, RankingMetric by, double gap, String obstacle) {
        this.study = study;
        this.by = by;
        this.gap = gap;
        for (Study.Configuration each : study.configurations()) {
            Tuning tuning = study.tuning(each, outcomes, by);
            if (tuning != null) {
                Combination best = tuning.best();
                found.add(new Found(each, tuning, best, study.validation(best, outcomes)));
            }
        }
        this.obstacle = found.size() > 1 ? obstacle : null;
    }

    /** The best configuration first. */
    private List<Found> ordered() {
        return found.stream()
                .sorted(Comparator.comparing(Found::result, Combination.by(by)))
                .toList();
    }

    private List<Found> ranked() {
        return ordered().stream().filter(each -> each.result().isRankable(by)).toList();
    }

    public boolean none() {
        return ranked().isEmpty();
    }

    private boolean isBest(Found of, Combination combination) {
        return study.keys().isEmpty()
                ? obstacle == null && !none() && ranked().get(0) == of
                : combination == of.best && combination.isRankable(by);
    }

    private List<Combination> all() {
        return found.stream().flatMap(each -> each.tuning.tried().stream()).toList();
    }

    /** The table's columns. Some appear only if the runs have values for them. */
    private List<RankingMetric> columns() {
        return Stream.concat(RankingMetric.USUAL.stream(), Stream.of(by))
                .distinct()
                .filter(what -> what.equals(RankingMetric.ACCURACY) || what.equals(RankingMetric.GAP)
                        ? all().stream().anyMatch(each -> !Double.isNaN(each.of(what)))
                        : what.equals(by)
                                || !what.equals(RankingMetric.CONSENSUS) && !what.equals(RankingMetric.SECONDS)
                                || all().stream().anyMatch(each -> each.of(what) > 0))
                .toList();
    }

    public List<String> heads() {
        return Stream.of(Stream.of(""), columns().stream().map(RankingMetric::toString), Stream.of(""))
                .flatMap(heads -> heads)
                .toList();
    }

    public List<SweepPage.Line> lines() {
        List<SweepPage.Line> lines = new ArrayList<>();
        for (Found each : found) {
            for (Combination combination : each.tuning.tried()) {
                lines.add(line(each, combination, isBest(each, combination)));
            }
        }
        ordered().stream()
                .filter(each -> each.validation != null)
                .forEach(each -> lines.add(line(each, each.validation, false)));
        return lines;
    }

    private SweepPage.Line line(Found of, Combination combination, boolean best) {
        List<String> cells = new ArrayList<>();
        cells.add(study.label(of.configuration, combination.values())
                + (combination == of.validation ? ", seeds " + study.others() : ""));
        columns().forEach(column -> cells.add(text(column, combination.of(column))));
        cells.add(
                combination.diverged()
                        ? "diverged"
                        : best ? "best" : by.isCost() && !combination.reachedGap() ? "not there" : "");
        return new SweepPage.Line(cells, best);
    }

    private static String text(RankingMetric what, double value) {
        if (Double.isNaN(value)) {
            return "-";
        }
        return switch (what.name()) {
            case "seconds" -> Units.seconds(value);
            case "rounds" -> String.format(Locale.ROOT, "%.0f", value);
            case "accuracy" -> String.format(Locale.ROOT, "%.4f", value);
            case "gap", "consensus" -> String.format(Locale.ROOT, "%.3g", value);
            default -> what.isCost() ? Units.bits(value) : String.format(Locale.ROOT, "%.6g", value);
        };
    }

    /** The conclusion and its caveats, as sentences. */
    public List<String> sentences() {
        List<String> sentences = new ArrayList<>();
        String what = by + (by.isCost() ? " to a gap of " + Decimal.exact(gap) : "");
        List<Found> ranked = ranked();
        if (ranked.isEmpty()) {
            sentences.add(
                    all().stream().allMatch(Combination::diverged)
                            ? "every run diverged"
                            : "no configuration came to a gap of " + Decimal.exact(gap)
                                    + " with all seeds; give more stop.rounds");
        } else if (obstacle != null) {
            sentences.add(obstacle);
        } else if (study.keys().isEmpty()) {
            sentences.add("best by " + what + ": " + ranked.get(0).configuration.name());
        } else {
            sentences.add("best " + String.join(", ", study.keys()) + " for each, by " + what
                    + (study.others() == null ? "" : " over the seeds " + study.others()) + ": "
                    + ranked.stream()
                            .map(each -> study.label(each.configuration, each.best.values()) + " ("
                                    + text(by, each.result().of(by)) + ")")
                            .collect(Collectors.joining("; ")));
        }
        String ties = obstacle == null ? ranked.stream().flatMap(this::ties).collect(Collectors.joining("; ")) : "";
        if (!ties.isEmpty()) {
            sentences.add("as good as the best: " + ties);
        }
        for (Found each : found) {
            if (!study.lacking(each.configuration).isEmpty()) {
                sentences.add(each.configuration.name() + " has no "
                        + String.join(" and no ", study.lacking(each.configuration)) + ", and ran without");
            }
            for (Tuning.Edge edge : each.tuning.edges()) {
                sentences.add("the best " + edge.key() + " of " + each.configuration.name() + " is the "
                        + (edge.largest() ? "largest" : "smallest") + " tried, " + edge.value());
            }
        }
        return sentences;
    }

    /** The labels of a configuration's combinations that equal the best one, and have lost only by their order. */
    private Stream<String> ties(Found of) {
        double best = (study.keys().isEmpty() ? ranked().get(0) : of).best.of(by);
        return of.tuning.tried().stream()
                .filter(each -> each.isRankable(by) && each.of(by) == best && !isBest(of, each))
                .map(each -> study.label(of.configuration, each.values()));
    }

    public List<Map<String, Object>> objects() {
        List<Map<String, Object>> objects = new ArrayList<>();
        for (Found each : found) {
            for (Combination combination : each.combinations()) {
                Map<String, Object> object = new LinkedHashMap<>();
                object.put("name", each.configuration.name());
                object.putAll(combination.values());
                object.put("runs", combination.runs().size());
                object.put("diverged", combination.diverged());
                object.put("met", combination.reachedGap());
                for (RankingMetric metric : Stream.concat(RankingMetric.USUAL.stream(), Stream.of(by))
                        .toList()) {
                    double value = combination.of(metric);
                    object.put(
                            metric.equals(RankingMetric.ROUNDS) ? metric.name() : metric.column(),
                            Double.isFinite(value) ? value : null);
                }
                object.put(
                        "digests",
                        combination.runs().stream().map(RunOutcome::digest).toList());
                object.put(
                        "run_directories",
                        combination.runs().stream()
                                .map(run -> run.directory().toString())
                                .toList());
                object.put("best", isBest(each, combination));
                object.put("reported", combination == each.result());
                objects.add(object);
            }
        }
        return objects;
    }

    /** The best runs of each configuration by its name, the best configuration first. */
    public Map<String, List<RunOutcome>> best() {
        Map<String, List<RunOutcome>> best = new LinkedHashMap<>();
        ordered()
                .forEach(each ->
                        best.put(each.configuration.name(), each.result().runs()));
        return best;
    }

    /** The result against each tuned number, a curve for each configuration. */
    public List<Plot> plots() {
        List<Plot> plots = new ArrayList<>();
        for (String key : study.keys()) {
            List<Plot.Curve> curves = new ArrayList<>();
            for (Found each : ordered()) {
                if (!each.tuning.keys().contains(key)) {
                    continue;
                }
                List<Combination> points = each.tuning.along(key).stream()
                        .filter(combination -> combination.isRankable(by))
                        .toList();
                if (!points.isEmpty()) {
                    curves.add(Plot.curve(
                            each.configuration.name(), points, point -> Tuning.number(point, key), p -> p.of(by)));
                }
            }
            if (!curves.isEmpty()) {
                String result = by.isCost()
                        ? (by.equals(RankingMetric.BITS) ? "total bits" : by.name()) + " to a gap of "
                                + Decimal.exact(gap)
                        : by.toString();
                String unit = by.name().contains("bits") ? "bit" : by.equals(RankingMetric.SECONDS) ? "s" : "";
                Plot.Axis y = new Plot.Axis(result, unit, !by.highest());
                plots.add(new Plot(result + " against " + key, new Plot.Axis(key, true), y, curves));
            }
        }
        return plots;
    }
}
