package laconic.job.training;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import laconic.experiment.Decimal;
import laconic.experiment.Experiment;
import laconic.experiment.MethodKeys;
import laconic.experiment.trial.Trial;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.Count;
import laconic.node.event.Limit;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.node.event.WorkerNames;
import laconic.report.FaultSummary;
import laconic.report.JsonLine;
import laconic.report.Recorder;
import laconic.report.Units;
import laconic.report.directory.LossRises;
import laconic.report.directory.RunDirectory;
import laconic.report.directory.ScriptModelFiles;
import laconic.report.directory.Warning;
import laconic.report.terminal.LoopText;

/** Prints a run's description at its start and its result at its end. */
final class RunText {

    private final Experiment experiment;
    private final RunFolder folder;
    private final ShowOptions options;
    private final PrintWriter out;
    private final PrintWriter err;
    private final Set<String> shown = new HashSet<>();
    private final Set<Object> told = new HashSet<>();
    private int printed;
    private boolean isContinued;
    private boolean isReplay;

    /** @param experiment as requested, before assembly */
    RunText(Experiment experiment, RunFolder folder, ShowOptions options, PrintWriter out, PrintWriter err) {
        this.experiment = experiment;
        this.folder = folder;
        this.options = options;
        this.out = out;
        this.err = err;
    }

    void introduce(Trial trial, List<String> notes) throws IOException {
        Experiment resolved = trial.experiment();
        out.println(trial.headline());
        notes.forEach(note -> out.println("  " + note));
        trial.warnings().forEach(note -> out.println("  " + note));
        if (resolved.workersMin() < trial.n()) {
            out.println("  " + absence(resolved));
        }
        if (resolved.hasScript()) {
            String both = "  the script's output is in %s, and the run's log in log.txt beside it";
            String log = "  the run's log is " + folder.file("log.txt");
            out.println(resolved.hasOwnData() && !trial.runsScripts() ? log : both.formatted(folder.scriptOutput()));
            Warning.ofScript(folder.path()).forEach(each -> out.println("  " + each.text()));
        }
        if (!resolved.faults().none()) {
            out.println("  the experiment injects faults");
            FaultSummary.planned(resolved.faults(), worker -> true).forEach(each -> out.println("    " + each));
        }
        out.flush();
    }

    private static String absence(Experiment resolved) {
        int least = resolved.workersMin();
        int all = resolved.workers();
        String node = resolved.gossips() ? "peer" : "worker";
        return least + " of the " + all + " " + node + (least == 1 ? "s suffices. " : "s suffice. ")
                + (resolved.hasLoop()
                        ? "With pace=\"own\" the others take an absent " + node + "'s batches"
                        : "An absent worker's data are left out");
    }

    /** Notes that joined machines continue a run from its checkpoint, perhaps in a new directory. */
    void onContinued() {
        isContinued = true;
    }

    /** Prints a script's output, but not to standard output under {@code --json}. */
    void show(Report.Script script, int shownWorker, WorkerNames names) {
        PrintWriter lines = options.json() ? err : out;
        RunEvent event = script.event();
        String named = names.in(event);
        isReplay = event instanceof RunEvent.Replay replay ? replay.isOn() : isReplay;
        if (isReplay && !(event instanceof RunEvent.Understood)) {
            return;
        }
        if (event instanceof RunEvent.Output && script.worker() == shownWorker) {
            lines.print(event.text());
        } else if (event instanceof RunEvent.Understood ? told.add(event.getClass()) : isNews(event)) {
            lines.println("  " + named);
        } else if (event instanceof RunEvent.Trouble && shown.add(named) && !isSmallRise(event)) {
            err.println("warning: " + named);
            printed++;
        }
        out.flush();
        err.flush();
    }

    /** Repeated batches trickle in after one crash. Their count is printed when it passes a power of two. */
    private static boolean isSmallRise(RunEvent event) {
        return event instanceof RunEvent.Batches it
                && !it.areMissed()
                && it.soFar() - it.more() >= Long.highestOneBit(it.soFar());
    }

    /** A worker or server that returns repeats its news. But an earlier limit may hold again. */
    private boolean isNews(RunEvent event) {
        return event instanceof Limit
                || event instanceof RunEvent.News
                        && told.add(event instanceof RunEvent.PaceSetter it ? it.worker() : event);
    }

    /** Prints the result, and warnings on standard error. {@code virtual} is whether the run used virtual time. */
    void conclude(Recorder recorder, double seconds, boolean virtual) throws IOException {
        Row row = recorder.last();
        Report.Finished finished = recorder.finished();
        if (row == null) {
            err.println("laconic: the run ended before its first evaluation: "
                    + (finished == null ? "nothing was left to happen" : finished.reason()));
            warn(recorder);
            return;
        }
        if (options.json()) {
            out.println(JsonLine.of(RunDirectory.read(folder.path()), folder.path()));
            out.flush();
            warn(recorder);
            return;
        }
        if (options.quiet() && finished != null && finished.outcome() != Report.Outcome.STOPPED) {
            err.println("laconic: the run " + finished.outcome().name().toLowerCase(Locale.ROOT) + ": "
                    + finished.reason());
        }
        if (!options.quiet()) {
            String end = finished == null
                    ? "ended because nothing was left to happen"
                    : finished.ending()
                            + (experiment.hasLoop() && finished.outcome() != Report.Outcome.STOPPED
                                    ? "; it has ended"
                                    : finished.cause() == Report.Finished.Cause.DESERTED ? "," : "");
            boolean diverged = finished != null && finished.outcome() == Report.Outcome.DIVERGED;
            LoopProgress all = recorder.numbering().of(RunDirectory.progress(folder.path()));
            // A hub that has failed may have sent no row, by which the progress line sets its clock.
            double last = all.lines().isEmpty() ? 0 : all.max(LoopProgress.Field.TIME_S);
            boolean lacksStart = isContinued && recorder.rows().get(0).round() > 0;
            String computed = Units.seconds(Math.max(seconds, last)) + (lacksStart ? " in this run directory" : "");
            long rounds = Math.max(row.round(), recorder.modelRound());
            String after = " after " + Count.of(rounds, "round") + (lacksStart ? " in all, and " : " in ");
            out.println(end
                    + (diverged ? " in " : after)
                    + (virtual ? Units.seconds(row.get(Column.TIME_S)) + " of virtual time, computed in " : "")
                    + computed
                    + (diverged ? stepHint(row) : missed(finished, row)));
            LoopProgress loops = all.current()
                    .without(
                            finished == null
                                    ? List.of()
                                    : finished.absent().stream()
                                            .map(Report.Absent::node)
                                            .toList());
            if (!loops.lines().isEmpty()) {
                List<String> parts = LoopText.position(all.atEnd(), all.atEnd(), recorder.validationLoss());
                parts.addAll(LoopText.speeds(loops, all.shares(), recorder.names()));
                out.println("  " + String.join(", ", parts));
                LoopText.few(List.copyOf(loops.findings().values()))
                        .forEach(each -> out.println("  " + recorder.names().in(each)));
                if (finished != null && finished.outcome() == Report.Outcome.STOPPED) {
                    recorder.limit().ifPresent(limit -> out.println("  " + limit.text()));
                }
            }
            List<String> result = result(recorder, diverged, !loops.lines().isEmpty());
            if (!result.isEmpty()) {
                out.println("  " + String.join(", ", result));
            }
            recorder.sites().lines().forEach(line -> out.println("  " + line));
            recorder.faultCosts().forEach(each -> out.println("  injected " + each));
            if (recorder.setbacks().rowsSentence() != null) {
                out.println("  " + recorder.setbacks().rowsSentence());
            }
            if (recorder.mean() != null && finished != null && finished.outcome() == Report.Outcome.STOPPED) {
                out.println("  " + recorder.mean().sentence());
            }
            if (recorder.modelRound() > 0) {
                out.println("  model: " + ScriptModelFiles.in(folder.path()).path());
            }
            LossRises.earlierModel(folder.path()).ifPresent(file -> out.println("  earlier model: " + file));
            LossRises.last(folder.path()).forEach(each -> out.println("  " + each));
            if (recorder.best() != null) {
                Map<String, Object> best = recorder.best();
                String which = best.get("metric") + " " + best.get("value") + " after round " + best.get("round");
                out.println("  best " + which + ": " + folder.file(String.valueOf(best.get("file"))));
            }
        }
        out.flush();
        warn(recorder);
        out.println("report: " + folder.file("report.html"));
        out.flush();
    }

    private List<String> result(Recorder recorder, boolean diverged, boolean hasProgress) {
        Row row = recorder.last();
        List<String> parts = new ArrayList<>();
        if (diverged && !experiment.hasLoop() || !Double.isNaN(hasProgress ? Row.evaluatedLoss(row) : row.loss())) {
            parts.add(String.format(Locale.ROOT, "loss %.10g", row.loss())
                    + (diverged || row.round() < recorder.modelRound() ? " at the last evaluation" : ""));
        }
        if (!Double.isNaN(row.gap())) {
            parts.add(String.format(Locale.ROOT, "gap %.3g", row.gap()));
        }
        if (!Double.isNaN(row.get(Column.ACCURACY))) {
            parts.add(String.format(Locale.ROOT, "accuracy %.2f %%", 100 * row.get(Column.ACCURACY)));
        }
        if (row.round() == 0 && recorder.modelRound() > 0) {
            parts.clear(); // These figures are of the untrained model.
        } else if (!recorder.sites().entries().isEmpty()) {
            parts.replaceAll(each -> "one site's " + each);
        }
        String bits = Units.bits(row.totalBits()) + (experiment.hasLoop() ? " of updates" : "");
        // A run in slices that gives up has counted its bits only until the last evaluation.
        if (row.round() >= recorder.modelRound() && (row.round() > 0 || !experiment.hasLoop() && !diverged)) {
            parts.add(bits);
        } else if (row.round() > 0) {
            parts.add(bits + " until round " + row.round());
        }
        if (!recorder.digest().isEmpty()) {
            parts.add("digest " + recorder.digest());
        }
        return parts;
    }

    /** A remark for a run that another criterion stopped before it reached {@code stop.gap}; else empty. */
    private String missed(Report.Finished finished, Row row) {
        double asked = experiment.stop().gap();
        return finished != null && finished.outcome() == Report.Outcome.STOPPED && asked > 0 && row.gap() > asked
                ? "; the gap is still above stop.gap = " + Decimal.exact(asked)
                : "";
    }

    private String stepHint(Row row) {
        String momentum = MethodKeys.momentum(experiment.method().settings()) > 0 ? " or less momentum" : "";
        String remedy = experiment.hasLoop() ? "a lower learning rate" : "a smaller step" + momentum;
        return Double.isFinite(row.loss()) || row.round() > 0 ? "; " + remedy + " may help" : "";
    }

    private void warn(Recorder recorder) {
        boolean hasEarlier = !shown.isEmpty();
        int ofEarlierCommands = 0;
        for (Warning each : recorder.unprintedWarnings()) {
            if (!shown.add(each.text())) {
                continue;
            }
            if (recorder.isEarlier(each)) {
                ofEarlierCommands++;
            } else {
                err.println("warning: " + each.text());
                printed++;
            }
        }
        if (hasEarlier) {
            String when = ofEarlierCommands == 0 ? " in all" : " under this command";
            err.println(warnings(printed) + when + ": see above, or " + folder.file("summary.json"));
        }
        if (ofEarlierCommands > 0) {
            err.println(warnings(ofEarlierCommands) + " from earlier in this run: see " + folder.file("summary.json"));
        }
        err.flush();
    }

    private static String warnings(int count) {
        return Count.of(count, "warning");
    }
}
