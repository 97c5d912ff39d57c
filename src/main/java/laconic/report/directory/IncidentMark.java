package laconic.report.directory;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.NamedCsvRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import laconic.experiment.FaultsConfig;
import laconic.node.Report;
import laconic.node.event.Fault;
import laconic.node.event.RunEvent;

/**
 * One line of {@code incidents.csv}: an event such as a crash or lost peer, which is marked on the run's plots.
 *
 * @param round in which it happened; NaN where only the time is known
 * @param timeS seconds since the start; NaN where only the round is known
 * @param kind such as peer_lost, joined, crash
 * @param node the affected node; -1 for none
 */
public record IncidentMark(double round, double timeS, String kind, int node) {

    /** The kind of the mark of a {@link Fault.FirstStep}. */
    public static final String FIRST_STEP = "first_step";

    private static final double NANOS = 1e9;
    private static final String HEADER = "round,time_s,kind,node\n";

    /** An incident's mark; null for routine incidents, which would hide the others. */
    public static IncidentMark of(Report.Incident incident) {
        return switch (incident.kind()) {
            case LATE, ASKED_AGAIN -> null;
            default ->
                new IncidentMark(
                        incident.round(), Double.NaN, incident.kind().name().toLowerCase(Locale.ROOT), incident.node());
        };
    }

    /** The faults that a simulation injects at set times. */
    public static List<IncidentMark> of(FaultsConfig faults) {
        List<IncidentMark> marks = new ArrayList<>();
        for (FaultsConfig.Crash crash : faults.crashes()) {
            add(marks, crash.atNanos(), "crash", crash.worker());
            add(marks, crash.backNanos(), "back", crash.worker());
        }
        for (FaultsConfig.Partition partition : faults.partitions()) {
            int node = partition.workers().size() == 1 ? partition.workers().get(0) : -1;
            add(marks, partition.atNanos(), "partition", node);
            add(marks, partition.backNanos(), "whole_again", node);
        }
        for (FaultsConfig.Pause pause : faults.pauses()) {
            add(marks, pause.atNanos(), "pause", pause.worker());
            add(marks, pause.backNanos(), "goes_on", pause.worker());
        }
        add(marks, faults.untilNanos(), "calm", -1);
        return marks;
    }

    /** For the start or end of an injected fault, a mark for each worker, and one for the first step; else none. */
    public static List<IncidentMark> of(RunEvent event) {
        List<IncidentMark> marks = new ArrayList<>();
        if (event instanceof Fault fault) {
            fault.workers()
                    .forEach(each -> add(marks, fault.atNanos(), fault.kind().start(), each));
        } else if (event instanceof Fault.Healed healed) {
            Fault fault = healed.fault();
            fault.workers()
                    .forEach(each -> add(marks, fault.backNanos(), fault.kind().end(), each));
        } else if (event instanceof Fault.FirstStep first) {
            add(marks, first.nanos(), FIRST_STEP, -1);
        }
        return marks;
    }

    public IncidentMark at(long nanos) {
        return new IncidentMark(round, nanos / NANOS, kind, node);
    }

    private static void add(List<IncidentMark> marks, long nanos, String kind, int node) {
        if (nanos < Long.MAX_VALUE) {
            marks.add(new IncidentMark(Double.NaN, nanos / NANOS, kind, node));
        }
    }

    private String line() {
        return RoundsCsv.known(round) + "," + RoundsCsv.known(timeS) + "," + kind + "," + node + "\n";
    }

    /** Appends a line at once, so that it survives a killed process. */
    public static void append(Path file, IncidentMark mark) throws IOException {
        String text = (Files.exists(file) ? "" : HEADER) + mark.line();
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Writes the file atomically. */
    public static void write(Path file, Collection<IncidentMark> marks) throws IOException {
        StringBuilder text = new StringBuilder(HEADER);
        marks.forEach(mark -> text.append(mark.line()));
        AtomicFile.write(file, text.toString());
    }

    /**
     * The marks of a file, without a last one that was cut short when its process was killed.
     *
     * @throws InvalidRunException with one sentence on what is wrong in the file
     */
    public static List<IncidentMark> read(Path file) throws IOException {
        List<IncidentMark> marks = new ArrayList<>();
        String text = Files.readString(file);
        String whole = text.substring(0, text.lastIndexOf('\n') + 1);
        try (CsvReader<NamedCsvRecord> csv = CsvReader.builder().ofNamedCsvRecord(whole)) {
            for (NamedCsvRecord line : csv) {
                marks.add(new IncidentMark(
                        value(line.getField("round")),
                        value(line.getField("time_s")),
                        line.getField("kind"),
                        Integer.parseInt(line.getField("node"))));
            }
        } catch (CsvParseException | IllegalArgumentException | java.util.NoSuchElementException broken) {
            throw new InvalidRunException(file + " is not a table with the columns " + HEADER.strip());
        }
        return marks;
    }

    private static double value(String cell) {
        return cell.isEmpty() ? Double.NaN : Double.parseDouble(cell);
    }
}
