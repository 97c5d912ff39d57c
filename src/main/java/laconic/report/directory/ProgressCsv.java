package laconic.report.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.LoopProgress.Line;

/**
 * Keeps {@code progress.csv}, with ascending times. A hub that returns to a checkpoint also returns to that checkpoint's time. And a server
 * sends a client that reconnects some reports again.
 */
public final class ProgressCsv {

    /** A longer file is read with several reports merged into one. */
    private static final long UNMERGED_BYTES = 2 << 20;

    /** So many reports at the end stay as they are, because the run's last loss and speed come from them. */
    private static final int NEWEST_REPORTS = 20;

    private final Path file;

    /** The rows that the file had before this object. Null before the first report. */
    private TableFile earlier;

    private double last;
    private double offset;

    public ProgressCsv(Path directory) {
        file = directory.resolve(RunDirectory.PROGRESS);
    }

    /** Appends the lines of one report, unless the file has them. */
    public void add(LoopProgress report) throws IOException {
        if (earlier == null) {
            rewrite();
            earlier = new TableFile(file);
        }
        double time = report.max(Field.TIME_S);
        if (Double.isNaN(time) || isStored(time)) {
            return;
        }
        if (time + offset < last) {
            offset = last + Math.max(1, report.max(Field.WINDOW_S)) - time;
        }
        last = time + offset;
        List<Line> lines = report.lines().stream()
                .map(line -> new Line(new EnumMap<>(line.values())).set(Field.TIME_S, line.get(Field.TIME_S) + offset))
                .toList();
        Files.writeString(file, new LoopProgress(lines).text(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private boolean isStored(double time) throws IOException {
        return earlier.skipTo(LoggedCsv.timeCell(time) + ",");
    }

    /** An earlier release's file gets the columns that it lacks. */
    private void rewrite() throws IOException {
        try (TableFile old = new TableFile(file)) {
            TableFile.replace(file, out -> {
                out.write(LoopProgress.HEADER);
                for (String row = old.nextRow(); row != null; row = old.nextRow()) {
                    for (Line line : LoopProgress.parse(row + "\n").lines()) {
                        last = line.get(Field.TIME_S) > last ? line.get(Field.TIME_S) : last;
                        out.write(line.text());
                    }
                }
            });
        }
    }

    /** About as many lines as {@link #UNMERGED_BYTES} hold. Each worker's steps and seconds add up to those of the whole file. */
    static LoopProgress read(Path file) throws IOException {
        long reportsInOne = Files.exists(file) ? Files.size(file) / UNMERGED_BYTES + 1 : 1;
        List<Line> all = new ArrayList<>();
        List<Line> older = new ArrayList<>();
        Deque<List<Line>> newest = new ArrayDeque<>();
        long reports = 0;
        try (TableFile table = new TableFile(file)) {
            for (String row = table.nextRow(); row != null; row = table.nextRow()) {
                LoopProgress.parse(row + "\n").lines().forEach(line -> addToItsReport(line, newest));
                if (newest.size() > NEWEST_REPORTS) {
                    older.addAll(newest.removeFirst());
                    if (reports++ % reportsInOne == 0) {
                        all.addAll(reportsInOne == 1 ? older : merged(older));
                        older.clear();
                    }
                }
            }
        }
        all.addAll(merged(older));
        newest.forEach(all::addAll);
        return new LoopProgress(all);
    }

    private static void addToItsReport(Line line, Deque<List<Line>> reports) {
        if (reports.isEmpty() || reports.getLast().getFirst().get(Field.TIME_S) != line.get(Field.TIME_S)) {
            reports.addLast(new ArrayList<>());
        }
        reports.getLast().add(line);
    }

    /** One report, at the time of the last. */
    private static List<Line> merged(List<Line> lines) {
        List<Line> merged = new ArrayList<>();
        for (List<Line> own : new LoopProgress(lines).byWorker().values()) {
            Line line = new LoopProgress(own).merged().lines().getFirst();
            double steps = own.stream().mapToDouble(Line::steps).sum();
            merged.add(line.set(Field.TIME_S, lines.getLast().get(Field.TIME_S))
                    .set(Field.STEP_S, line.get(Field.WINDOW_S) * line.get(Field.TRAIN_SHARE) / steps));
        }
        return merged;
    }

    public void close() throws IOException {
        if (earlier != null) {
            earlier.close();
        }
    }
}
