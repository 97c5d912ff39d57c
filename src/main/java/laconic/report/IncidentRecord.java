package laconic.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import laconic.experiment.trial.Trial;
import laconic.node.Report;
import laconic.node.Row;
import laconic.report.directory.IncidentMark;
import laconic.report.directory.RunDirectory;
import laconic.report.directory.Warning;

/** Records a run's incidents: as lines of its log, and as the marks on its curves, which {@code incidents.csv} stores. */
final class IncidentRecord {

    static final String FILE = "incidents.csv";
    private static final int INCIDENTS_LOGGED = 10_000;
    private static final int MARKS_MAX = 5_000;

    private final Path directory;
    private final Trial trial;
    private final TextLog log;
    private final WorkerRecord workers;
    private final Set<IncidentMark> marks = new LinkedHashSet<>();
    private int incidents;
    private long declined;
    private Report.Incident lastDeclined;
    private boolean isSimulated;

    IncidentRecord(Path directory, Trial trial, TextLog log, WorkerRecord workers) {
        this.directory = directory;
        this.trial = trial;
        this.log = log;
        this.workers = workers;
    }

    /** Keeps the stored marks from before the checkpoint of a round. */
    void continueAfter(long round) throws IOException {
        Path file = directory.resolve(FILE);
        if (Files.exists(file)) {
            // On a cluster, the loops of slices train on while their hub is at an earlier round. No hub repeats a
            // vacancy, or knows who has vanished before its time.
            boolean hasHappened = trial.slices() != null && trial.experiment().hasLoop() && !trial.runsScripts();
            IncidentMark.read(file).stream()
                    .filter(mark -> mark.round() < round
                            || Double.isNaN(mark.round())
                            || hasHappened
                            || mark.kind().equals(Absences.VANISHED)
                            || mark.kind().equals(Absences.VACANT))
                    .forEach(marks::add);
            IncidentMark.write(file, marks); // Later incidents may not happen again.
        }
    }

    /** Marks the experiment's injected faults on the curves. */
    void markInjectedFaults() {
        isSimulated = true;
        marks.addAll(IncidentMark.of(trial.experiment().faults()));
    }

    /** A fault's event has the experiment's times, which may count from the first step. */
    void markFault(IncidentMark mark) throws IOException {
        boolean isLater =
                trial.experiment().faults().fromFirstStep() && !mark.kind().equals(IncidentMark.FIRST_STEP);
        double origin = isLater ? FaultSummary.firstSteps(marks).reduce(0, (older, newer) -> newer) : 0;
        mark(new IncidentMark(mark.round(), origin + mark.timeS(), mark.kind(), mark.node()));
    }

    /** Only a peer has a model of its own. The mark lets a later leader know what the peers' mean lacks. */
    void markVanished(int node, long round) throws IOException {
        if (trial.experiment().gossips()) {
            mark(new IncidentMark(round, Double.NaN, Absences.VANISHED, node));
        }
    }

    private void mark(IncidentMark mark) throws IOException {
        if (marks.size() < MARKS_MAX && marks.add(mark)) {
            IncidentMark.append(directory.resolve(FILE), mark);
        }
    }

    void take(Report.Incident incident) throws IOException {
        if (incident.kind() == Report.Incident.Kind.DECLINED) {
            declined++;
            lastDeclined = incident;
        }
        boolean vacant = isVacancy(incident);
        incidents += vacant || incident.isEndOfLoop() || incident.isRemoval() || workers.isReplay() ? 0 : 1;
        IncidentMark mark = vacant
                ? new IncidentMark(incident.round(), Double.NaN, Absences.VACANT, incident.node())
                : incident.isEndOfLoop() ? null : IncidentMark.of(incident);
        if (mark != null) { // A training loop's curves are over time.
            mark(
                    trial.experiment().hasLoop() && !isSimulated && !vacant && Absences.isChange(mark)
                            ? mark.at(incident.nanos())
                            : mark);
        }
        if (workers.isReplay()) {
            return;
        }
        if (vacant) {
            log.add(who(incident) + " has not come yet");
        } else if (incident.isRemoval()
                && workers.names().known(incident.node()).isEmpty()) {
            log.add("no machine runs " + who(incident)
                    + ", because one was removed"); // It may have had another number.
        } else if (incidents <= INCIDENTS_LOGGED) {
            String when =
                    String.format(Locale.ROOT, " (round %d, at %.3f s)", incident.round(), incident.nanos() / 1e9);
            log.add(workers.names().in(who(incident) + what(incident)) + when);
        } else if (incidents == INCIDENTS_LOGGED + 1) {
            log.add("further incidents are not logged");
        }
    }

    private String who(Report.Incident incident) {
        boolean gossips = trial.experiment().gossips();
        boolean isHub = incident.node() < 0 || incident.node() >= trial.n();
        return isHub ? (gossips ? "the coordinator" : "the server") : (gossips ? "peer " : "worker ") + incident.node();
    }

    private static String what(Report.Incident incident) {
        if (incident.isEndOfLoop()) {
            return " has ended its training loop";
        }
        return switch (incident.kind()) {
            case WORKER_LOST, PEER_LOST -> " is out of the run: " + incident.detail();
            case WORKER_RETURNED, PEER_RETURNED -> " takes part again";
            default ->
                ": " + incident.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ') + ": " + incident.detail();
        };
    }

    /** For a training loop in real time: each injected fault with its cost. */
    List<String> faultCosts(Row last) throws IOException {
        return trial.experiment().hasLoop() && !isSimulated
                ? new FaultSummary(marks, RunDirectory.progress(directory))
                        .costs(trial.experiment().faults(), last)
                : List.of();
    }

    private boolean isVacancy(Report.Incident incident) {
        return incident.isLoss()
                && !incident.isEndOfLoop()
                && !incident.isRemoval()
                && new Absences(marks).isVacancy(incident, trial.experiment().workersMin());
    }

    /** Without those of workers that have not come yet. */
    int count() {
        return incidents;
    }

    Absences absences() {
        return new Absences(marks);
    }

    /** Empty if no worker has declined a round, or if the reason of the run's end already says so. */
    Optional<Warning> warningOfDeclined(String reason) {
        return declined > 0 && !reason.contains(lastDeclined.detail())
                ? Optional.of(Warning.declined(trial, declined, lastDeclined))
                : Optional.empty();
    }

    /** Drops the marks of simulated faults that were planned for a time after the end. */
    void dropMarksAfter(double endSeconds) {
        marks.removeIf(mark -> isSimulated && mark.timeS() > endSeconds);
    }

    /** A sentence for each injected fault that has hit nothing. */
    List<String> missedFaults(List<Row> rows) {
        return new MissedFaults(trial.experiment(), marks, rows, isSimulated).sentences();
    }

    /** Writes the file anew, at the run's end. */
    void write() throws IOException {
        if (marks.isEmpty()) {
            Files.deleteIfExists(directory.resolve(FILE));
        } else {
            IncidentMark.write(directory.resolve(FILE), marks);
        }
    }
}
