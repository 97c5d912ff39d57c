package laconic.report.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import laconic.node.event.Validation;

/** Keeps {@code validation.csv}: the loss and accuracy of each evaluation by a script's trainer. Of each step it has the first worker's. */
public final class ValidationCsv {

    /** The fields of {@code summary.json} with the last and the lowest loss. */
    public static final String LAST = "validation_loss";

    public static final String BEST = "best_validation_loss";

    private record Line(long step, int worker, double loss, double accuracy) {}

    private final Path file;
    private final TreeMap<Long, Line> lines = new TreeMap<>();

    /** Continues the file of a resumed run. */
    public ValidationCsv(Path directory) throws IOException {
        file = directory.resolve("validation.csv");
        List<String> texts = Files.exists(file) ? Files.readAllLines(file) : List.of();
        for (int k = 1; k < texts.size(); k++) {
            String[] cells = texts.get(k).split(",");
            try {
                Line line = new Line(
                        Long.parseLong(cells[0]),
                        Integer.parseInt(cells[1]),
                        Double.parseDouble(cells[2]),
                        cells.length > 3 ? Double.parseDouble(cells[3]) : Double.NaN);
                lines.put(line.step, line);
            } catch (NumberFormatException | IndexOutOfBoundsException e) {
                throw new InvalidRunException(file + ", line " + (k + 1) + ": a step, a worker and a loss are needed");
            }
        }
    }

    /** Adds an evaluation. A worker that has returned to an earlier step loses its later lines. */
    public void add(int worker, Validation validation) throws IOException {
        lines.tailMap(validation.step()).values().removeIf(line -> line.worker == worker);
        lines.merge(
                validation.step(),
                new Line(validation.step(), worker, validation.loss(), validation.accuracy()),
                (known, added) -> known.worker < worker ? known : added);
        boolean hasAccuracy = lines.values().stream().anyMatch(line -> !Double.isNaN(line.accuracy));
        StringBuilder text = new StringBuilder("step,worker,loss" + (hasAccuracy ? ",accuracy\n" : "\n"));
        lines.values()
                .forEach(line -> text.append(line.step + "," + line.worker + "," + line.loss
                        + (hasAccuracy ? "," + line.accuracy : "") + "\n"));
        AtomicFile.write(file, text.toString());
    }

    /** The evaluations, by step. */
    public List<Validation> all() {
        return lines.values().stream()
                .map(line -> new Validation(line.step, line.loss, line.accuracy))
                .toList();
    }

    /** Adds the last and the lowest loss, with their steps, to the fields of {@code summary.json}. */
    public void addTo(Map<String, Object> summary) {
        if (!lines.isEmpty()) {
            Line last = lines.lastEntry().getValue();
            // The first of equal losses wins, and NaN counts as the highest.
            Line best = lines.values().stream()
                    .min(Comparator.comparingDouble(Line::loss))
                    .orElseThrow();
            summary.put(LAST, OptionalDouble.of(last.loss));
            summary.put("validation_step", last.step);
            summary.put(BEST, OptionalDouble.of(best.loss));
            summary.put("best_validation_step", best.step);
        }
    }
}
