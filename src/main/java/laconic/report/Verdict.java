package laconic.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import laconic.experiment.Experiment;
import laconic.experiment.FaultsConfig;
import laconic.experiment.trial.Trial;
import laconic.math.Vectors;
import laconic.node.Column;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.LoopProgress;
import laconic.node.event.Tally;
import laconic.report.directory.MeanModel;
import laconic.report.directory.RunDirectory;
import laconic.report.directory.ScriptModelFiles;
import laconic.report.directory.Warning;

/** Judges a run at its end: its warnings, what failures have cost it, and whether it is incomplete or degraded. */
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

    private Optional<String> incomplete = Optional.empty();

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
            warnings.add(new Warning("The run did not finish: " + why + "."));
        } else if (finished.outcome() == Report.Outcome.DIVERGED) {
            warnings.add(new Warning("The run diverged: " + why + "."));
        }
        printed = warnings.size();
        boolean isWhole = finished != null && finished.outcome() == Report.Outcome.STOPPED;
        if (last != null) {
            incidents.dropMarksAfter(last.get(Column.TIME_S));
            if (isWhole && !rows.isEmpty()) {
                incidents.missedFaults(rows).forEach(each -> warnings.add(new Warning(each)));
            }
        }
        if (isWhole) {
            warnOfHistory(rows, finished, mean);
        }
        trial.warnings().forEach(each -> warnings.add(new Warning(each)));
        incidents.warningOfDeclined(why).ifPresent(warnings::add);
        List<Warning> named = script.warnings();
        warnings.addAll(named);
        if (last != null && modelRound > last.round() && !Double.isNaN(Row.evaluatedLoss(last))) {
            warnings.add(new Warning(ScriptModelFiles.in(directory).path().getFileName() + " has the model after round "
                    + modelRound + ". The last evaluation is of round " + last.round() + "."));
        }
        warnOfLosses(finished, last, modelRound);
        if (isWhole && last != null) {
            incomplete = shortfall(finished, Math.max(last.round(), modelRound))
                    .sentence(this::isInjected, !trial.experiment().faults().none())
                    .map(script.names()::in);
        }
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
        // The directory of --continue begins with a trained model, whose loss may rise a little by chance.
        double margin = first.round() == 0 ? 0 : Math.abs(first.loss());
        // With own data a row has only one site's loss.
        worse = end.loss() > first.loss() + margin && script.sites().entries().isEmpty();
        if (worse) {
            String than = first.round() == 0 ? "higher than at the start" : "far higher than in round " + first.round();
            warnings.add(new Warning("The loss is " + than + ": a smaller step may help."));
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
        setbacks = setbacks.withSkips(isDealt ? List.of() : script.skips());
        if (script.tally() != null && finished != null && finished.isDeserted()) {
            steps = StepCount.of(
                            script.tally(),
                            script.untrained(),
                            setbacks.rowsTrained(),
                            finished.cause() == Report.Finished.Cause.EARLY,
                            absences.hasLostAny())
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

    private Shortfall shortfall(Report.Finished finished, long rounds) throws IOException {
        Experiment experiment = trial.experiment();
        LoopProgress progress = RunDirectory.progress(directory);
        Epochs epochs = new Epochs(progress, rounds);
        Absences absences = incidents.absences();
        int spare = trial.n() - experiment.workersMin();
        var sharing = new Shortfall.Sharing(rows(progress, epochs), experiment.hasLoop(), experiment.gossips(), spare);
        Tally tally = script.tally();
        // Nobody takes the steps that were dealt before a break.
        boolean isBreak = finished.cause() == Report.Finished.Cause.EARLY && !absences.hasLostAny();
        long lost = isBreak ? 0 : script.untrained().lost();
        return new Shortfall(
                sharing,
                absences,
                script.skips(),
                epochs,
                finished.absent(),
                script.lacking(),
                tally == null ? 0 : (long) Math.ceil(lost / tally.numbersInStep() + tally.lost()),
                script.sites().entries().stream()
                        .mapToLong(site -> Objects.requireNonNullElse(site.skipped(), 0L))
                        .sum(),
                script.untrained().leftOut());
    }

    private Shortfall.Rows rows(LoopProgress progress, Epochs epochs) {
        Experiment experiment = trial.experiment();
        if (progress.isDealt()) {
            return Shortfall.Rows.DEALT;
        }
        if (experiment.hasOwnSplit() && !experiment.hasOwnData()) {
            return Shortfall.Rows.BROUGHT;
        }
        boolean isFixed = experiment.hasOwnData() || epochs.areKnown() || trial.hasFixedShares();
        return isFixed ? Shortfall.Rows.FIXED : Shortfall.Rows.UNKNOWN;
    }

    /** A fault of the messages, of the server or of the worker beside it may hit any node. Another hits the workers of one machine. */
    private boolean isInjected(int node) {
        FaultsConfig faults = trial.experiment().faults();
        Set<Integer> hit = Stream.of(
                        faults.crashes().stream().map(FaultsConfig.Crash::worker),
                        faults.pauses().stream().map(FaultsConfig.Pause::worker),
                        faults.spoils().stream().map(FaultsConfig.Spoil::worker),
                        faults.partitions().stream().flatMap(each -> each.workers().stream()),
                        faults.limits().stream().flatMap(each -> each.workers().stream()),
                        faults.slow().stream().flatMap(each -> each.workers().stream()))
                .flatMap(workers -> workers)
                .collect(Collectors.toSet());
        String machine = script.names().of(node);
        return !faults.odds().none()
                || faults.queue() > 0
                || hit.stream()
                        .anyMatch(each -> each <= 0
                                || each == node
                                || machine != null
                                        && machine.equals(script.names().of(each)));
    }

    List<Warning> warnings() {
        return warnings;
    }

    List<Warning> unprintedWarnings() {
        return List.copyOf(warnings.subList(printed, warnings.size()));
    }

    /** As {@link Shortfall#sentence}; empty for a run that has not finished. */
    Optional<String> incomplete() {
        return incomplete;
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
