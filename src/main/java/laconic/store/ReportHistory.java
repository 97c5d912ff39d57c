package laconic.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;

/** Reads the reports that a run had logged at one moment, one by one. The run may go on meanwhile. */
public final class ReportHistory implements Closeable {

    private final Path path;
    private final RecordFile file;
    private final long fileBytes;
    private final Iterator<RunLog.LogRecord> recent;

    /** @param recent the reports that follow those of the file */
    ReportHistory(Path reports, List<RunLog.LogRecord> recent) throws IOException {
        path = reports;
        file = RecordFile.read(reports);
        fileBytes = file.size();
        this.recent = List.copyOf(recent).iterator();
    }

    /** Null at the end. */
    public RunLog.LogRecord next() throws IOException {
        if (file.position() >= fileBytes) {
            return recent.hasNext() ? recent.next() : null;
        }
        try {
            return RunRecords.numbered(new StateReader(file.next("a report"))).report();
        } catch (DecodeException e) {
            throw new CheckpointException(path + ": " + e.getMessage());
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
