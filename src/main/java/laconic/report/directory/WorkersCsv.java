package laconic.report.directory;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.NamedCsvRecord;
import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import laconic.node.event.Logged;
import laconic.node.event.LoopProgress;
import laconic.node.event.LoopProgress.Field;
import laconic.node.event.WorkerNames;
import laconic.node.event.WorkerNames.Name;

/** Keeps {@code workers.csv}: which machine has had a worker's number, and from when. A restart may deal the numbers anew. */
public final class WorkersCsv {

    public static final String NAME = "workers.csv";

    /** The other tables round their times to nine digits. */
    private static final double ROUNDING = 1e-8;

    /** A row of {@code logged.csv} with 5000 names fits. */
    private static final int TAIL_BYTES = 1 << 18;

    private static final Pattern TIME = Pattern.compile("\\n(\\d+(\\.\\d+)?),");

    private static final int BEYOND = 1 << 20;

    /** The worker's lines in the other tables are this machine's, if their time is above {@code after}. */
    private record Row(double after, int worker, Name name) {}

    private final Path file;
    private final List<Row> rows = new ArrayList<>();
    private final Map<Integer, NavigableMap<Double, Name>> byWorker = new TreeMap<>();

    /** Reads the file, if there is one. A damaged file costs only the names of the past. */
    public WorkersCsv(Path directory) throws IOException {
        file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            return;
        }
        try (CsvReader<NamedCsvRecord> csv = CsvReader.builder().ofNamedCsvRecord(file)) {
            for (NamedCsvRecord line : csv) {
                String site = line.getField("site");
                add(new Row(
                        Double.parseDouble(line.getField("after_s")),
                        Integer.parseUnsignedInt(line.getField("worker")),
                        new Name(line.getField("machine"), site.isEmpty() ? null : site)));
            }
        } catch (CsvParseException | IllegalArgumentException | NoSuchElementException _) {
            // The rows so far stay.
        }
    }

    private void add(Row row) {
        rows.add(row);
        byWorker.computeIfAbsent(row.worker, any -> new TreeMap<>()).put(row.after, row.name);
    }

    /** The time in the last whole row of {@code progress.csv} or {@code logged.csv}; 0 for none. */
    public static double lastTime(Path table) throws IOException {
        if (!Files.exists(table)) {
            return 0;
        }
        try (InputStream in = Files.newInputStream(table)) {
            in.skipNBytes(Math.max(0, Files.size(table) - TAIL_BYTES));
            return TIME.matcher(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1))
                    .results()
                    .mapToDouble(row -> Double.parseDouble(row.group(1)))
                    .reduce(0, (earlier, later) -> later);
        }
    }

    /** The machine that has last had this number. */
    public Optional<Name> last(int worker) {
        return Optional.ofNullable(byWorker.get(worker))
                .map(all -> all.lastEntry().getValue());
    }

    /** @param seconds the newest time in the other tables */
    public void record(int worker, Name name, double seconds) throws IOException {
        double after = rows.stream().mapToDouble(Row::after).reduce(seconds, Math::max);
        add(new Row(after, worker, name));
        StringWriter text = new StringWriter();
        try (CsvWriter csv = CsvWriter.builder().lineDelimiter(LineDelimiter.LF).build(text)) {
            csv.writeRecord("after_s", "worker", "machine", "site");
            for (Row row : rows) {
                csv.writeRecord(
                        NumberText.number(row.after, 9),
                        String.valueOf(row.worker),
                        row.name.machine(),
                        row.name.site());
            }
        }
        AtomicFile.write(file, text.toString());
    }

    /**
     * Gives each machine of the whole run its own numbers. A present machine has its present ones. An absent machine has its last ones if
     * they are free. Else it has one that the others have left at a restart, or one that no worker has.
     */
    public Numbering numbering(WorkerNames present) {
        Map<Integer, Name> all = new TreeMap<>(present.byWorker());
        List<Row> absent = rows.reversed().stream()
                .filter(row -> numberIn(present.byWorker(), row.name).isEmpty())
                .toList();
        Map<String, Double> newest = new HashMap<>();
        absent.forEach(row -> newest.putIfAbsent(row.name.machine(), row.after));
        absent.stream()
                .filter(row -> row.after == newest.get(row.name.machine()))
                .forEach(row -> all.putIfAbsent(row.worker, row.name));
        Map<Integer, Name> shown = new TreeMap<>(all);
        for (Row row : absent) {
            if (numberIn(all, row.name).isEmpty()) {
                int free = byWorker.keySet().stream()
                        .filter(worker -> !all.containsKey(worker))
                        .findFirst()
                        .orElse(BEYOND + all.size());
                all.put(free, row.name);
                // The machine may never have had this number. A site's name stands without its number.
                shown.put(free, new Name(row.name.machine(), row.name.shown()));
            }
        }
        return new Numbering(new WorkerNames(shown));
    }

    private static Optional<Integer> numberIn(Map<Integer, Name> names, Name name) {
        return names.keySet().stream()
                .filter(worker -> isSameMachine(names.get(worker), name))
                .findFirst();
    }

    public static boolean isSameMachine(Name one, Name other) {
        return one != null && Objects.equals(one.machine(), other.machine());
    }

    /** Renumbers the lines of the other tables, so that a curve or a share is that of one machine. */
    public final class Numbering {
        private final WorkerNames names;

        private Numbering(WorkerNames names) {
            this.names = names;
        }

        public WorkerNames names() {
            return names;
        }

        private int of(int worker, double seconds) {
            NavigableMap<Double, Name> own = byWorker.get(worker);
            if (own == null) {
                return worker;
            }
            Name then = Objects.requireNonNullElse(own.lowerEntry(seconds * (1 - ROUNDING)), own.firstEntry())
                    .getValue();
            return isSameMachine(names.byWorker().get(worker), then)
                    ? worker
                    : numberIn(names.byWorker(), then).orElse(worker);
        }

        public LoopProgress of(LoopProgress progress) {
            return new LoopProgress(progress.lines().stream().map(this::of).toList());
        }

        public LoopProgress.Line of(LoopProgress.Line line) {
            int number = of(line.worker(), line.get(Field.TIME_S));
            return number == line.worker()
                    ? line
                    : new LoopProgress.Line(new EnumMap<>(line.values())).set(Field.WORKER, number);
        }

        public Logged.Line of(Logged.Line line) {
            return new Logged.Line(line.seconds(), of(line.worker(), line.seconds()), line.step(), line.numbers());
        }
    }
}
