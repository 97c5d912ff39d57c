package laconic.report.page;

import static laconic.report.page.Page.escape;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import laconic.node.Column;
import laconic.node.Row;
import laconic.node.event.LoopProgress;
import laconic.node.event.Validation;
import laconic.node.event.WorkerNames;
import laconic.report.directory.ExperimentFile;
import laconic.report.directory.LoggedCurves;
import laconic.report.directory.LossRises;
import laconic.report.directory.MeanModel;
import laconic.report.directory.NumberText;
import laconic.report.directory.Run;
import laconic.report.directory.SiteSummary;
import laconic.report.directory.TopologyFile;

/** Writes {@code report.html} for one run: its key numbers, curves, summary and experiment file. */
public final class RunReport {

    /** The field of {@code summary.json} with the injected faults. */
    public static final String FAULTS = "faults";

    /** The field of {@code summary.json} with each worker's site or machine; an entry is null for none. */
    public static final String WORKER_NAMES = "worker_names";

    /** The field of {@code summary.json} with the sentence on what limits the run. */
    public static final String LIMIT = "limit";

    /** With fewer evaluations, the curves of a training loop's progress replace those of the rows. */
    private static final int ROWS_MIN = 10;

    private RunReport() {}

    /** For a run without logged numbers. */
    public static void write(Run run, LoopProgress progress, List<Validation> validations, Path file)
            throws IOException {
        write(run, progress, WorkerNames.NONE, validations, LoggedCurves.NONE, file);
    }

    /** Writes the self-contained page atomically. */
    public static void write(
            Run run,
            LoopProgress progress,
            WorkerNames names,
            List<Validation> validations,
            LoggedCurves numbers,
            Path file)
            throws IOException {
        List<Run> runs = List.of(run);
        LoopSection loops = new LoopSection(progress, validations, names);
        LoggedSection logged = new LoggedSection(numbers, names);
        String body = header(run, loops)
                + "<main>\n"
                + lossRises(run)
                + limit(run)
                + warnings(run)
                + faults(run)
                + sites(SiteSummary.of(run))
                + loops.sections()
                + logged.section(loops.plots().size())
                + "<section id=\"explorer\" aria-label=\"Convergence\""
                + (loops.isEmpty() || isEvaluated(run) ? "" : " hidden") + "></section>\n"
                + Tables.NO_SCRIPT
                + (run.hasScript()
                        ? ""
                        : Tables.targets(runs, List.of(run.name()))
                                + "<section><h2>At a glance</h2>\n"
                                + Page.charts(convergence(runs), overviewAxes(runs))
                                + "</section>\n")
                + (loops.hasRounds() && run.rows() < ROWS_MIN ? "" : traffic(run))
                + peers(run)
                + summary(run)
                + Tables.experiment("Experiment", run.experiment())
                + "</main>\n";
        List<Plot> plots =
                Stream.concat(loops.plots().stream(), logged.plots().stream()).toList();
        Page.write(file, run.name() + " – Laconic", body, runs, List.of(run.name()), plots, Column.ROUND.key());
    }

    /** It comes first, because the last model may be useless. */
    private static String lossRises(Run run) {
        if (!(run.summary().get(LossRises.FIELD) instanceof List<?> sentences)) {
            return "";
        }
        StringBuilder html =
                new StringBuilder("<aside class=\"warnings\"><h2>The training loss has risen</h2>\n<ul>\n");
        sentences.forEach(each -> html.append("<li>" + escape(String.valueOf(each)) + "</li>\n"));
        return html + "</ul></aside>\n";
    }

    private static String limit(Run run) {
        return run.summary().get(LIMIT) instanceof String sentence
                ? "<section id=\"limit\"><h2>What limits the run</h2>\n<p>" + escape(sentence) + "</p></section>\n"
                : "";
    }

    private static String traffic(Run run) {
        return "<section><h2>Traffic and participation</h2>\n"
                + Page.charts(operations(run), List.of(Column.ROUND.key())) + "</section>\n";
    }

    private static String faults(Run run) {
        if (!(run.summary().get(FAULTS) instanceof List<?> faults)) {
            return "";
        }
        StringBuilder html = new StringBuilder("<section id=\"faults\"><h2>Injected faults</h2>\n<ul>\n");
        faults.forEach(each -> html.append("<li>" + escape(String.valueOf(each)) + "</li>\n"));
        return html + "</ul></section>\n";
    }

    /** Gap, loss and consensus distance, as far as they are known. */
    static List<String> convergence(List<Run> runs) {
        return Page.yAxes(runs).stream()
                .filter(List.of(Column.GAP.key(), Column.LOSS.key(), Column.CONSENSUS_DISTANCE.key())::contains)
                .toList();
    }

    /** Rounds, bits and time, as far as they are known. */
    static List<String> overviewAxes(List<Run> runs) {
        return Page.xAxes(runs).stream()
                .filter(List.of(Column.ROUND.key(), Page.traffic(runs), Column.TIME_S.key())::contains)
                .toList();
    }

    /** The charts about traffic and participation, each a list of columns drawn together. */
    private static List<String> operations(Run run) {
        List<String> charts = new ArrayList<>();
        addChart(charts, run, Column.UP_BITS, Column.DOWN_BITS, Column.GOSSIP_BITS, Column.RESYNC_BITS);
        addChart(charts, run, Column.PARTICIPANTS, Column.RESPONDERS);
        addChart(charts, run, Column.RESYNCS);
        addChart(charts, run, Column.LIVE_PEERS);
        addChart(charts, run, Column.SUSPENDED_EDGES);
        addChart(charts, run, Column.STALENESS_MAX);
        return charts;
    }

    private static void addChart(List<String> charts, Run run, Column... columns) {
        List<String> keys = List.of(columns).stream()
                .filter(run::everPositive)
                .map(Column::key)
                .toList();
        if (!keys.isEmpty()) {
            charts.add(String.join(" ", keys));
        }
    }

    private static String header(Run run, LoopSection loops) {
        String accuracy = run.hasValues(Column.ACCURACY)
                ? Tables.tile("Accuracy" + ofSite(run), NumberText.number(100 * run.last(Column.ACCURACY), 4) + " %")
                : "";
        String choice = ExperimentFile.parse(run.experiment()).choice();
        Optional<String> stopReason =
                Optional.ofNullable(run.summary().get("stop_reason")).map(String::valueOf);
        return """
                <header>
                <p class="eyebrow">Laconic run</p>
                <h1>%s</h1>
                <p class="meta">method <b>%s</b> · seed %s%s · version %s</p>
                %s<dl class="tiles">
                """.formatted(
                        escape(run.name()),
                        escape(run.method()),
                        run.seed(),
                        stopReason
                                .map(reason -> switch (run.cause()) {
                                    case TRAINED -> " · finished";
                                    case EARLY, INTERRUPTED -> " · " + escape(reason);
                                    default -> " · " + escape(ending(run.text("outcome"), reason));
                                })
                                .orElse(""),
                        escape(run.text("version")),
                        choice.isEmpty() ? "" : "<p class=\"meta\" id=\"settings\">" + escape(choice) + "</p>\n")
                + result(run, loops.isEmpty())
                + accuracy
                + loops.tiles()
                + totals(run)
                + Tables.tile("Digest", run.text("digest"))
                + "</dl>\n</header>\n";
    }

    private static String ending(String outcome, String reason) {
        return switch (outcome) {
            case "diverged", "failed" -> outcome + ": " + reason;
            default -> "stopped by " + reason;
        };
    }

    /** These come from the last evaluation. A script's run that has not ended may have trained far beyond that. */
    private static String totals(Run run) {
        boolean isBehind = run.hasScript() && !run.isFinished();
        return isBehind && run.last(Column.ROUND) == 0
                ? ""
                : Tables.tile(
                                isBehind ? "Rounds at the last evaluation" : "Rounds",
                                NumberText.number(run.last(Column.ROUND), 15))
                        + Tables.tile("Total bits", NumberText.quantity(run.totalBits(run.rows() - 1), "bit"))
                        + Tables.tile("Time", NumberText.duration(run.last(Column.TIME_S)))
                        + Tables.tile("Rounds per second", NumberText.number(run.number("rounds_per_second"), 4));
    }

    private static String result(Run run, boolean withoutLoops) {
        boolean peers = run.hasValues(Column.CONSENSUS_DISTANCE);
        String of = peers ? " of the peers' mean model" : ofSite(run);
        String own = "";
        if (peers) {
            double apart = Math.sqrt(run.last(Column.CONSENSUS_DISTANCE));
            double gap = run.number(MeanModel.FIELD);
            own = (Double.isNaN(gap) ? "" : Tables.tile("Gap of their own models", "≤ " + NumberText.number(gap, 2)))
                    + Tables.tile("Distance of the peers from their mean", NumberText.number(apart, 2));
        }
        return (run.hasScript() ? "" : Tables.tile("Final gap" + of, NumberText.number(run.last(Column.GAP), 4)))
                + own
                + (!withoutLoops && !isEvaluated(run)
                        ? ""
                        : Tables.tile("Final loss" + of, NumberText.number(run.last(Column.LOSS), 8)));
    }

    private static String ofSite(Run run) {
        return run.summary().containsKey(SiteSummary.FIELD) ? " of one site" : "";
    }

    private static boolean isEvaluated(Run run) {
        return !Double.isNaN(Row.evaluatedLoss(run.rounds().get(run.rows() - 1)));
    }

    /** The topology's section; the page's script draws the graph. */
    private static String peers(Run run) {
        TopologyFile peers = run.peers();
        if (peers == null) {
            return "";
        }
        int[] degrees = new int[peers.n()];
        for (int[] edge : peers.edges()) {
            degrees[edge[0]]++;
            degrees[edge[1]]++;
        }
        IntSummaryStatistics degree = Arrays.stream(degrees).summaryStatistics();
        String neighbours = degree.getMin() == degree.getMax()
                ? Integer.toString(degree.getMin())
                : degree.getMin() + " to " + degree.getMax();
        boolean changed = run.everPositive(Column.SUSPENDED_EDGES) || run.everPositive(Column.EPOCH);
        return "<section id=\"peers\"><h2>Who talks to whom</h2>\n<dl class=\"tiles\">\n"
                + Tables.tile("Peers", Integer.toString(peers.n()))
                + Tables.tile("Edges", Integer.toString(peers.edges().size()))
                + Tables.tile("Neighbours of a peer", neighbours)
                + Tables.tile("Spectral gap", NumberText.number(peers.spectralGap(), 4))
                + (changed
                        ? Tables.tile("Live peers at the end", NumberText.number(run.last(Column.LIVE_PEERS), 15))
                                + Tables.tile(
                                        "Suspended edges", NumberText.number(run.last(Column.SUSPENDED_EDGES), 15))
                                + Tables.tile("Topology epochs", NumberText.number(run.last(Column.EPOCH), 15))
                        : "")
                + "</dl>\n</section>\n";
    }

    private static String sites(SiteSummary sites) {
        if (sites.entries().isEmpty()) {
            return "";
        }
        List<List<String>> cells = sites.cells();
        StringBuilder html =
                new StringBuilder("<section id=\"sites\"><h2>Sites</h2>\n<div class=\"scroll\"><table>\n<thead><tr>");
        cells.get(0).forEach(each -> html.append("<th>%s</th>".formatted(escape(each))));
        html.append("</tr></thead>\n<tbody>\n");
        for (List<String> row : cells.subList(1, cells.size())) {
            html.append("<tr><th scope=\"row\">%s</th>".formatted(escape(row.get(0))));
            row.stream().skip(1).forEach(each -> html.append("<td>%s</td>".formatted(escape(each))));
            html.append("</tr>\n");
        }
        return html + "</tbody></table></div>\n<p class=\"meta\">" + escape(sites.caption()) + "</p></section>\n";
    }

    private static String warnings(Run run) {
        if (run.warnings().isEmpty()) {
            return "";
        }
        StringBuilder html = new StringBuilder("<aside class=\"warnings\"><h2>Please note</h2>\n<ul>\n");
        run.warnings().forEach(sentence -> html.append("<li>" + escape(sentence) + "</li>\n"));
        return html.append("</ul></aside>\n").toString();
    }

    private static String summary(Run run) {
        StringBuilder html =
                new StringBuilder("<section><h2>Summary</h2>\n<div class=\"scroll\"><table class=\"summary\">\n");
        for (Map.Entry<String, Object> field : run.summary().entrySet()) {
            boolean isUnlogged = run.hasScript() && run.isFinished() && "NaN".equals(field.getValue());
            if (!isUnlogged
                    && !List.of(
                                    "warnings",
                                    LIMIT,
                                    LossRises.FIELD,
                                    FAULTS,
                                    SiteSummary.FIELD,
                                    SiteSummary.SCORE_FIELD,
                                    LoggedCurves.FIELD)
                            .contains(field.getKey())) {
                html.append("<tr><th scope=\"row\">%s</th><td>%s</td></tr>\n"
                        .formatted(escape(field.getKey()), escape(run.text(field.getKey()))));
            }
        }
        return html.append("</table></div></section>\n").toString();
    }
}
