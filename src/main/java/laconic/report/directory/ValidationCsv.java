package laconic.report.directory;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import laconic.node.event.Validation;

/** Keeps {@code validation.csv}: the loss and accuracy of each evaluation by a script's trainer. Of each step it has the first worker's. */
public final class ValidationCsv {

    /** The fields of {@code summary.json} with the last and the lowest loss. */
    public static final String LAST = "validation_loss";

    public static final String BEST = "best_validation_loss";

    private record Line(long step, int worker, double loss, double accuracy) {}

    private static final int POINTS_MAX = 2000;

    private final Path file;

    /** What the last pass over the file has found. */
    private StepCurve<Line> curve = new StepCurve<>(POINTS_MAX);

    private Line best;
    private boolean hasAccuracy;

    /** Continues the file of a resumed run. */
    public ValidationCsv(Path directory) throws IOException {
        file = directory.resolve("validation.csv");
        try (TableFile table = new TableFile(file)) {
            for (Line line = next(table); line != null; line = next(table)) {
                note(line);
            }
        }
    }

    /** Null at the end. */
    private Line next(TableFile table) throws IOException {
        String row = table.nextRow();
        if (row == null) {
            return null;
        }
        String[] cells = row.split(",");
        try {
            return new Line(
                    Long.parseLong(cells[0]),
                    Integer.parseInt(cells[1]),
                    Double.parseDouble(cells[2]),
                    cells.length > 3 ? Double.parseDouble(cells[3]) : Double.NaN);
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw new InvalidRunException(
                    file + ", line " + table.lineNumber() + ": a step, a worker and a loss are needed");
        }
    }

    private void note(Line line) {
        curve.add(line.step, line);
        hasAccuracy |= !Double.isNaN(line.accuracy);
        // The first of equal losses wins, and NaN counts as the highest.
        best = best == null || Double.compare(line.loss, best.loss) < 0 ? line : best;
    }

    /** Adds an evaluation. A worker that has returned to an earlier step loses its later lines. */
    public void add(int worker, Validation validation) throws IOException {
        Line added = new Line(validation.step(), worker, validation.loss(), validation.accuracy());
        hasAccuracy |= !Double.isNaN(added.accuracy);
        curve = new StepCurve<>(POINTS_MAX);
        best = null;
        try (TableFile old = new TableFile(file)) {
            TableFile.replace(file, out -> {
                out.write("step,worker,loss" + (hasAccuracy ? ",accuracy\n" : "\n"));
                Line line = next(old);
                for (; line != null && line.step < added.step; line = next(old)) {
                    write(line, out);
                }
                write(line != null && line.step == added.step && line.worker < worker ? line : added, out);
                for (; line != null; line = next(old)) {
                    if (line.step > added.step && line.worker != worker) {
                        write(line, out);
                    }
                }
            });
        }
    }

    private void write(Line line, Writer out) throws IOException {
        note(line);
        out.write(line.step + "," + line.worker + "," + line.loss + (hasAccuracy ? "," + line.accuracy : "") + "\n");
    }

    /** The evaluations by step, thinned if they are many. */
    public List<Validation> all() {
        return curve.points().values().stream()
                .map(line -> new Validation(line.step, line.loss, line.accuracy))
                .toList();
    }

    /** Adds the last and the lowest loss, with their steps, to the fields of {@code summary.json}. */
    public void addTo(Map<String, Object> summary) {
        if (best != null) {
            Line last = curve.points().lastEntry().getValue();
            summary.put(LAST, OptionalDouble.of(last.loss));
            summary.put("validation_step", last.step);
            summary.put(BEST, OptionalDouble.of(best.loss));
            summary.put("best_validation_step", best.step);
        }
    }
}
