package laconic.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import laconic.node.Report;
import laconic.node.event.Logged;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.node.event.WorkerNames;
import laconic.node.event.WorkerNames.Name;
import laconic.report.directory.LoggedCsv;
import laconic.report.directory.RunDirectory;
import laconic.report.directory.WorkersCsv;

/** Records which machine has each worker's number: in {@code workers.csv}, in the log, and as a line in the scripts' output. */
final class WorkerRecord {

    private final WorkersCsv table;
    private final TextLog log;

    /** The output of workers that the hub has not named yet. Their files end with the lines of a machine that may be another one. */
    private final Map<Integer, List<Report>> held = new TreeMap<>();

    private WorkerNames names = WorkerNames.NONE;
    private boolean isReplay;

    /** The newest time in the tables. */
    private double seconds;

    WorkerRecord(Path directory, TextLog log) throws IOException {
        this.log = log;
        table = new WorkersCsv(directory);
        pass(WorkersCsv.lastTime(directory.resolve(RunDirectory.PROGRESS)));
        pass(WorkersCsv.lastTime(directory.resolve(LoggedCsv.NAME)));
    }

    /** Whether the reports are those of earlier servers. */
    boolean isReplay() {
        return isReplay;
    }

    WorkerNames names() {
        return names;
    }

    WorkersCsv.Numbering numbering() {
        return table.numbering(names);
    }

    /** From now on the names include the machines that have been absent since a restart. */
    void nameAbsent() {
        names = numbering().names();
    }

    /** Notes a time that a table has. */
    private void pass(double time) {
        seconds = time > seconds ? time : seconds;
    }

    /** Returns the reports that are now to be recorded. */
    List<Report> take(Report report) throws IOException {
        if (!(report instanceof Report.Script script)) {
            return List.of(report);
        }
        List<Report> due = new ArrayList<>();
        switch (script.event()) {
            case RunEvent.Replay replay -> {
                isReplay = replay.isOn();
                names = WorkerNames.NONE;
            }
            case WorkerNames now -> {
                names = now;
                for (Map.Entry<Integer, Name> each : now.byWorker().entrySet()) {
                    record(each.getKey(), each.getValue()).ifPresent(due::add);
                    due.addAll(Optional.ofNullable(held.remove(each.getKey())).orElse(List.of()));
                }
            }
            case RunEvent.Output _
            when names.known(script.worker()).isEmpty()
                    && table.last(script.worker()).isPresent() -> {
                held.computeIfAbsent(script.worker(), any -> new ArrayList<>()).add(report);
                return due;
            }
            case LoopProgress progress -> {
                pass(progress.max(LoopProgress.Field.TIME_S));
                due.addAll(isReplay ? List.of() : release());
            }
            case Logged.Lines logged -> logged.lines().forEach(line -> pass(line.seconds()));
            default -> {}
        }
        due.add(report);
        return due;
    }

    /** The output that has waited for its worker's name in vain. */
    List<Report> release() {
        List<Report> all = held.values().stream().flatMap(List::stream).toList();
        held.clear();
        return all;
    }

    /** Returns a line for the worker's output, if another machine has had its number. */
    private Optional<Report> record(int worker, Name name) throws IOException {
        Optional<Name> before = table.last(worker);
        boolean isSame = WorkersCsv.isSameMachine(before.orElse(null), name);
        if (isReplay || name.machine() == null || isSame && (name.site() == null || name.equals(before.get()))) {
            return Optional.empty();
        }
        table.record(worker, name, seconds);
        String now = name.machine() + (name.site() == null ? "" : ", the site " + name.site() + ",");
        Optional<String> former = before.filter(any -> !isSame).map(Name::machine);
        log.add(now + " runs worker " + worker
                + former.map(it -> ", which " + it + " had before").orElse(""));
        return former.map(it -> new Report.Script(
                worker,
                0,
                new RunEvent.Output("laconic: the lines above are from " + it + ", and those below from "
                        + name.machine() + "\n")));
    }
}
