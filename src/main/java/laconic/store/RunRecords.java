package laconic.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;

/** Encodes the records of a run's files {@code log} and {@code reports}, and reads them back when a server recovers. */
final class RunRecords {

    static final String LOG = "log";
    static final String REPORTS = "reports";

    /** The {@link #LOG} of a training loop's run that has ended. */
    static final String LAST = "last";

    private static final int STATE = 0;
    private static final int ENTRY = 1;
    private static final int REPORT = 2;

    record Numbered(long number, RunLog.LogRecord report) {}

    /** The file {@link #REPORTS}, which may be too long for the memory. */
    private final Path reports;

    /** The reports that only the log has. One that was being moved may be in both files. */
    private final List<Numbered> inLog = new ArrayList<>();

    private long nextNumber;
    private boolean hasEnd;
    private RunLog.Recovered recovered;
    private long repaired;

    private RunRecords(Path reports) {
        this.reports = reports;
    }

    /**
     * Reads both files, and truncates a last record that a crash left unfinished.
     *
     * @throws CheckpointException if a file is damaged before its end, or the log has no whole state
     */
    static RunRecords of(OwnedDirectory directory, String log) throws IOException, DecodeException {
        RunRecords found = new RunRecords(directory.file(REPORTS));
        found.read(directory.file(REPORTS), "a report", in -> found.count(numbered(in)));
        found.read(directory.file(log), "a record", found::take);
        return found;
    }

    private interface Taker {
        void take(StateReader record) throws IOException, DecodeException;
    }

    private void read(Path path, String what, Taker taker) throws IOException, DecodeException {
        if (Files.exists(path)) {
            try (RecordFile file = RecordFile.extend(path)) {
                if (beginsWithState(path)) {
                    taker.take(new StateReader(file.next(what)));
                }
                for (SavedState next = file.nextOrRepair(what); next != null; next = file.nextOrRepair(what)) {
                    taker.take(new StateReader(next));
                }
                repaired += file.repaired();
            }
        }
    }

    /** A log gets its name only when its first state is on the disk. So no crash explains a log without that state. */
    private static boolean beginsWithState(Path path) {
        return !path.endsWith(REPORTS);
    }

    /** Whether {@link #of} would refuse the checksums of this file. */
    static boolean isDamaged(Path path) throws IOException {
        if (!Files.exists(path)) {
            return false;
        }
        try (RecordFile file = RecordFile.read(path)) {
            if (beginsWithState(path)) {
                file.next("the state");
            }
            file.check("a record");
            return false;
        } catch (CheckpointException e) {
            return true;
        }
    }

    private void take(StateReader in) throws DecodeException {
        int kind = in.size();
        if (kind == REPORT) {
            Numbered one = numbered(in);
            if (one.number >= nextNumber) {
                count(one);
                inLog.add(one);
            }
            return;
        }
        long round = in.count();
        long nanos = in.number();
        long wireBytes = in.number();
        SavedState saved = in.rest();
        if (kind == STATE) {
            recovered = new RunLog.Recovered(saved, new ArrayList<>(), round, nanos, wireBytes);
        } else if (kind == ENTRY && recovered != null) {
            recovered.entries().add(saved);
            recovered = new RunLog.Recovered(recovered.state(), recovered.entries(), round, nanos, wireBytes);
        } else {
            throw new DecodeException(
                    "a record of kind " + kind + (recovered == null ? " before the first state" : ""));
        }
    }

    static Numbered numbered(StateReader in) throws DecodeException {
        Numbered one = new Numbered(in.count(), new RunLog.LogRecord(in.number(), in.blob()));
        in.end();
        return one;
    }

    private void count(Numbered one) {
        nextNumber = one.number + 1;
        hasEnd |= one.report.done() == RunLog.END;
    }

    /** The number that follows those of all reports. */
    long nextNumber() {
        return nextNumber;
    }

    /** Whether a report has ended the run. */
    boolean hasEnd() {
        return hasEnd;
    }

    /** Decides whether a report stays. */
    interface Filter {
        boolean keeps(RunLog.LogRecord report) throws DecodeException;
    }

    /** Appends the reports of both files to a new file {@link #REPORTS}. */
    void copyReports(RecordFile target, Filter filter) throws IOException, DecodeException {
        read(reports, "a report", in -> copy(numbered(in), target, filter));
        for (Numbered one : inLog) {
            copy(one, target, filter);
        }
    }

    private static void copy(Numbered one, RecordFile target, Filter filter) throws IOException, DecodeException {
        if (filter.keeps(one.report)) {
            target.append(report(one.number, one.report));
        }
    }

    /** The newest state with the entries after it; null where there is none. */
    RunLog.Recovered recovered() {
        return recovered;
    }

    /** Bytes of unfinished records that were cut off. */
    long repaired() {
        return repaired;
    }

    /** A record of {@code reports}. */
    static SavedState report(long number, RunLog.LogRecord one) {
        return new StateWriter()
                .count(number)
                .number(one.done())
                .blob(one.frame())
                .saved();
    }

    static SavedState reportInLog(long number, RunLog.LogRecord one) {
        return new StateWriter().count(REPORT).rest(report(number, one)).saved();
    }

    /** A record of {@code log}: a whole state, or an entry after one. */
    static SavedState record(boolean whole, long round, long nanos, long wireBytes, SavedState saved) {
        return new StateWriter()
                .count(whole ? STATE : ENTRY)
                .count(round)
                .number(nanos)
                .number(wireBytes)
                .rest(saved)
                .saved();
    }
}
