package laconic.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import laconic.experiment.Decimal;
import laconic.experiment.Experiment;
import laconic.experiment.trial.Trial;
import laconic.math.Vectors;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.report.directory.IncidentMark;
import laconic.report.directory.MeanModel;
import laconic.report.directory.RunDirectory;
import laconic.report.directory.Warning;

/** Judges a run at its end: its warnings, what failures have cost it, and whether it is degraded. */
final class Verdict {

    private final Path directory;
    private final Trial trial;
    private final ScriptRecord script;
    private final IncidentRecord incidents;

    private final List<Warning> warnings = new ArrayList<>();

    private int printed;

    private boolean worse;

    /** The nodes that were missing at the end, without workers that never came. */
    private List<Report.Absent> absent = List.of();

    private Setbacks setbacks;

    /** Null unless the scripts have ended the run. */
    private StepCount steps;

    Verdict(Path directory, Trial trial, ScriptRecord script, IncidentRecord incidents) {
        this.directory = directory;
        this.trial = trial;
        this.script = script;
        this.incidents = incidents;
        if (Double.isNaN(trial.optimum()) && !trial.experiment().hasScript()) { // A script's optimum is never known.
            warnings.add(new Warning("The optimum is not known: " + trial.optimumNote() + "."));
        }
    }

    /**
     * Call it once. {@code finished}, {@code last} and {@code mean} may be null.
     *
     * @param why the run has ended
     * @param rows all evaluated rounds; needed only for a run that has ended as planned
     */
    void judge(String why, Report.Finished finished, List<Row> rows, Row last, MeanModel mean, long modelRound)
            throws IOException {
        if (finished == null || finished.outcome() == Report.Outcome.FAILED) {
            warnings.add(new Warning("The run did not end: " + why + "."));
        } else if (finished.outcome() == Report.Outcome.DIVERGED) {
            warnings.add(new Warning("The run diverged: " + why + "."));
        }
        printed = warnings.size();
        boolean isWhole = finished != null && finished.outcome() == Report.Outcome.STOPPED;
        if (last != null) {
            double end = last.get(Column.TIME_S);
            incidents.dropMarksAfter(end).filter(fault -> isWhole).ifPresent(fault -> warnOfLateFault(fault, end));
        }
        if (isWhole) {
            warnOfHistory(rows, finished, mean);
        }
        trial.warnings().forEach(each -> warnings.add(new Warning(each)));
        incidents.warningOfDeclined(why).ifPresent(warnings::add);
        List<Warning> named = script.warnings();
        warnings.addAll(named);
        if (last != null && modelRound > last.round() && !Double.isNaN(Row.evaluatedLoss(last))) {
            warnings.add(new Warning("model.safetensors has the model after round " + modelRound
                    + ". The last evaluation is of round " + last.round() + "."));
        }
        warnOfLosses(finished, last, modelRound);
        warnings.replaceAll(
                each -> named.contains(each) ? each : new Warning(script.names().in(each.text()), each.nodes()));
    }

    /** Adds warnings about the whole run, including rows from before it was resumed. */
    private void warnOfHistory(List<Row> rows, Report.Finished finished, MeanModel mean) {
        if (rows.isEmpty()) {
            return;
        }
        Row first = rows.get(0);
        Row end = rows.getLast();
        // The directory of --continue has no row of the start. With own data a row has only one site's loss.
        worse = first.round() == 0
                && end.loss() > first.loss()
                && script.sites().entries().isEmpty();
        if (worse) {
            warnings.add(new Warning("The loss is higher than at the start: a smaller step may help."));
        }
        // The hub of training loops warns by itself.
        boolean grown = end.get(Column.CONSENSUS_DISTANCE) > first.get(Column.CONSENSUS_DISTANCE);
        if (mean != null && grown && !trial.experiment().hasLoop() && finished.model().length > 0) {
            Warning apart = mean.warning(
                    Vectors.squaredDistance(finished.model(), trial.problem().start()));
            if (apart != null) {
                warnings.add(apart);
            }
        }
    }

    private void warnOfLosses(Report.Finished finished, Row last, long modelRound) throws IOException {
        Experiment experiment = trial.experiment();
        Absences absences = incidents.absences();
        if (finished != null) {
            absent = finished.absent().stream()
                    .filter(each -> !absences.hasNeverCome(each.node()))
                    .toList();
        }
        boolean isDealt =
                experiment.hasLoop() && RunDirectory.progress(directory).isDealt();
        boolean skips = experiment.hasLoop()
                && last != null
                && !isDealt
                && (!absences.isEmpty() || experiment.workersMin() < trial.n());
        setbacks = Setbacks.of(
                script.troubles(),
                skips ? absences.missedRounds(Math.max(last.round(), modelRound), absent) : Map.of(),
                skips ? Setbacks.rowsTrained(RunDirectory.progress(directory), trial.n()) : OptionalDouble.empty());
        if (script.tally() != null && finished != null && finished.isDeserted()) {
            steps = StepCount.of(
                            script.tally(),
                            script.untrained(),
                            setbacks.rowsTrained(),
                            finished.cause() == Report.Finished.Cause.EARLY)
                    .without(script.sites());
            setbacks = setbacks.and(steps.shortfall());
        }
        setbacks.suffered().forEach(each -> warnings.add(new Warning(each)));
        setbacks = setbacks.withBatches(script.troubles()).withLostStates(script.troubles());
        if (!absent.isEmpty()
                && (!isDealt || script.sites().entries().isEmpty())) { // Else the hub has named the sites.
            int came = trial.n() - absences.vacancies();
            boolean areReplaced = steps != null && script.untrained().lost() == 0;
            warnings.add(
                    isDealt
                            ? Warning.absentOfDealt(trial, absent, came, areReplaced)
                            : Warning.absent(trial, absent, came));
        }
    }

    private void warnOfLateFault(IncidentMark fault, double end) {
        String text = "faults has a %s at %s s, but the run ended at %.3g s.";
        warnings.add(new Warning(String.format(Locale.ROOT, text, fault.kind(), Decimal.exact(fault.timeS()), end)));
    }

    List<Warning> warnings() {
        return warnings;
    }

    List<Warning> unprintedWarnings() {
        return List.copyOf(warnings.subList(printed, warnings.size()));
    }

    boolean isDegraded() {
        return worse || !absent.isEmpty() || !setbacks.suffered().isEmpty();
    }

    Setbacks setbacks() {
        return setbacks;
    }

    Optional<StepCount> steps() {
        return Optional.ofNullable(steps);
    }
}
