package laconic.store;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.SavedState;
import laconic.node.Durable;

/**
 * The server's write-ahead log of one run, from which a restarted server recovers. Its directory is named by the session, and has the run's
 * metadata, term, states, log entries and reports. Only the owner may read it; one process at a time opens it.
 *
 * <p>The file {@code log} holds a state, the entries after it and the reports among them. A state replaces the file whole,
 * unless the file is small. Reports that were in it move to the file {@code reports}, which grows as {@code rounds.csv} does.
 * If states are rare, further reports go straight to that file.
 *
 * <p>An entry is on the disk when {@link #persist} returns, and so is the first state; states of a relaxed run are written in the
 * background, and while one is, further ones are skipped. Used by one thread at a time.
 */
public final class RunLog implements Closeable {

    /**
     * The state from which a restarted server continues.
     *
     * @param entries after the state, oldest first
     * @param round how many rounds or ticks were done
     * @param nanos the run's clock
     * @param wireBytes the bytes that had crossed the hub's network
     */
    public record Recovered(SavedState state, List<SavedState> entries, long round, long nanos, long wireBytes) {}

    /**
     * One logged report.
     *
     * @param done the number of completed rounds or ticks from which on the report is valid
     */
    public record LogRecord(long done, byte[] frame) {}

    /** Takes the reports that have followed the recovered state, and are no longer logged. */
    public interface LostReports {
        void take(LogRecord report) throws DecodeException;
    }

    /** The {@link LogRecord#done} of the report that ends a run. */
    public static final long END = Long.MAX_VALUE;

    /** The {@link LogRecord#done} of a report that belongs to no round. Every server passes it on. */
    public static final long ALWAYS = END - 1;

    static final List<String> FILES =
            List.of(RunHead.RUN, RunHead.TERM, RunRecords.LOG, RunRecords.LAST, RunRecords.REPORTS);

    /** Below this file size a state is appended, because a new file would cost more. */
    private static final int REWRITE_BYTES = 1 << 20;

    private final OwnedDirectory directory;
    private final int term;
    private final AtomicBoolean writing = new AtomicBoolean();
    private final List<LogRecord> recent = new ArrayList<>();
    private RunHead head;
    private RecordFile log;
    private RecordFile reports;
    private long reported;
    private long earlier;
    private long sinceOpen;
    private long reportBytesInLog;
    private boolean areReportsOnDisk = true;
    private boolean ended;
    private long repaired;
    private Recovered recovered;
    private boolean first = true;
    private Executor disk = Runnable::run;
    private final ExecutorService background =
            Executors.newSingleThreadExecutor(task -> new Thread(task, "laconic-run-log"));
    private volatile IOException failure;
    private LongConsumer durable = bytes -> {};

    private RunLog(OwnedDirectory directory, RunHead head, int term) {
        this.directory = directory;
        this.head = head;
        this.term = term;
    }

    /** Begins the directory of a new run under {@code states}, which is made where it is missing. */
    static RunLog create(Path states, RunHead head) throws IOException {
        new RunLogs(states).prepare();
        OwnedDirectory directory = OwnedDirectory.open(states.resolve(RunLogs.name(head.session())));
        RunHead.writeTerm(directory, 0);
        RunLog log = new RunLog(directory, head, 0);
        log.beginReports();
        log.compact();
        head.write(directory);
        return log;
    }

    /**
     * Opens a run for recovery and raises its term. The new term is on the disk when this returns.
     *
     * @param isLonger whether a run that has ended goes on from the state that {@link #finish} has kept
     * @throws CheckpointException if there is none, another process has it, or a file is damaged
     */
    public static RunLog open(Path states, long session, boolean isLonger) throws IOException {
        return open(states, session, isLonger, lost -> {});
    }

    /** As {@link #open(Path, long, boolean)}. */
    public static RunLog open(Path states, long session, boolean isLonger, LostReports lost) throws IOException {
        Path path = new RunLogs(states).existing(session);
        OwnedDirectory directory = OwnedDirectory.open(path);
        boolean taken = false;
        try {
            int term = Math.addExact(RunHead.term(path), 1);
            RunLog log = new RunLog(directory, RunHead.read(path), term);
            log.recover(isLonger, lost);
            RunHead.writeTerm(directory, term);
            taken = true;
            return log;
        } catch (DecodeException e) {
            throw new CheckpointException(path + ": " + e.getMessage());
        } finally {
            if (!taken) {
                directory.close();
            }
        }
    }

    private void recover(boolean isLonger, LostReports lost) throws IOException, DecodeException {
        for (String name : FILES) {
            directory.deleteTemporary(name);
        }
        RunRecords found = RunRecords.of(directory, RunRecords.LOG);
        ended = found.hasEnd();
        // Reports without an end are those of a server that has died at this point.
        if ((isLonger || !ended) && found.recovered() == null && Files.exists(directory.file(RunRecords.LAST))) {
            found = RunRecords.of(directory, RunRecords.LAST);
            ended = false;
        }
        reported = found.nextNumber();
        repaired = found.repaired();
        recovered = ended ? null : found.recovered();
        long done = recovered == null ? -1 : recovered.round;
        found.copyReports(beginReports(), each -> {
            // The reports of lost rounds will be sent again.
            boolean isLost = !ended && each.done > done && (each.done != ALWAYS || recovered == null);
            if (isLost) {
                lost.take(each);
            }
            return !isLost;
        });
        if (!ended) {
            models().retain(round -> round <= done);
        }
        compact();
    }

    /** Begins a new file of reports, which {@link #compact} puts in place. */
    private RecordFile beginReports() throws IOException {
        reports = directory.createTemporary(RunRecords.REPORTS);
        return reports;
    }

    /** Replaces both files, so that they contain only the recovered state and the reports since {@link #beginReports}. */
    private void compact() throws IOException {
        earlier = reports.records();
        reports.force();
        directory.replace(RunRecords.REPORTS);
        if (recovered == null) {
            Files.deleteIfExists(directory.file(RunRecords.LOG));
            return;
        }
        if (recovered.state.format() < SavedState.FORMAT) {
            return; // The file stays until the new server writes a state in the current format.
        }
        log = directory.createTemporary(RunRecords.LOG);
        log.append(RunRecords.record(true, recovered.round, recovered.nanos, recovered.wireBytes, recovered.state));
        for (SavedState entry : recovered.entries) {
            log.append(RunRecords.record(false, recovered.round, recovered.nanos, recovered.wireBytes, entry));
        }
        log.force();
        directory.replace(RunRecords.LOG);
        Files.deleteIfExists(directory.file(RunRecords.LAST));
    }

    /** Makes a new log go on from what {@link RunLogs#moveLast} has left in a folder. The log must then be closed. */
    public void adopt(Path folder) throws IOException, DecodeException {
        try (OwnedDirectory kept = OwnedDirectory.open(folder)) {
            recovered = RunRecords.of(kept, RunRecords.LAST).recovered();
            RunHead.writeTerm(directory, RunHead.term(folder));
        }
        if (recovered == null || recovered.state.format() < SavedState.FORMAT) {
            throw new CheckpointException(folder + " has no state that this release can continue");
        }
        reports.close();
        beginReports();
        compact();
    }

    /**
     * Makes a run's directory go on from the state of another machine's server. Reports that are in the directory stay, except for an end.
     *
     * @param term at least that of every earlier server
     */
    public static void takeOver(Path states, RunHead head, int term, Recovered state) throws IOException {
        new RunLogs(states).prepare();
        try (OwnedDirectory directory = OwnedDirectory.open(states.resolve(RunLogs.name(head.session())))) {
            RunLog log = new RunLog(directory, head, term);
            try {
                RunRecords found = RunRecords.of(directory, RunRecords.LOG);
                found.copyReports(log.beginReports(), each -> each.done != END);
            } catch (CheckpointException | DecodeException e) {
                log.beginReports(); // The training needs only the state, and the run directory has the history, too.
            }
            log.recovered = state;
            log.compact();
            log.settle();
            RunHead.writeTerm(directory, term);
            head.write(directory);
        }
    }

    public StoredModels models() {
        return new StoredModels(directory.path());
    }

    public RunHead head() {
        return head;
    }

    /** Stores the contract on which the members agreed before the run begins. */
    public void agree(SortedMap<String, String> contract) throws IOException {
        head = new RunHead(head.session(), head.secret(), head.experiment(), head.membersMin(), contract);
        FileTime begun = Files.getLastModifiedTime(directory.file(RunHead.RUN));
        head.write(directory);
        Files.setLastModifiedTime(directory.file(RunHead.RUN), begun);
    }

    /** Whether the run had ended when this log was opened. Then it has reports, but no state. */
    public boolean ended() {
        return ended;
    }

    /**
     * All reports so far. The caller closes them.
     *
     * @param earlier how many of them are from before this log was created or opened
     * @param sinceOpen how many follow those
     */
    public record LoggedReports(ReportHistory logged, long earlier, long sinceOpen) {}

    /** Any thread may call this. */
    public synchronized LoggedReports history() throws IOException {
        return new LoggedReports(new ReportHistory(directory.file(RunRecords.REPORTS), recent), earlier, sinceOpen);
    }

    /** 0 for the run's first server, then 1, 2, … */
    public int term() {
        return term;
    }

    /** The recovered state; null if the run had not begun. Returned only once, because it may be large. */
    public Recovered takeRecovered() {
        Recovered all = recovered;
        recovered = null;
        return all;
    }

    /** Bytes of unfinished records that were cut off. */
    public long repaired() {
        return repaired;
    }

    /** From now on states are written in the background. */
    public RunLog inBackground() {
        disk = background;
        return this;
    }

    /** Sets a listener that receives the file's size after each durable write. */
    public void onDurable(LongConsumer bytes) {
        durable = bytes;
    }

    private synchronized void tried(Checkpoint.Task task) {
        if (failure != null) {
            return;
        }
        try {
            task.run();
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            failure = new IOException(
                    "the state of the run could not be kept in " + directory + ": " + e.getMessage()
                            + "; what was kept before is whole",
                    e);
        }
    }

    private void check() {
        if (failure != null) {
            throw new UncheckedIOException(failure);
        }
    }

    /**
     * Stores a part of the hub's state.
     *
     * @throws UncheckedIOException if the disk fails, or has failed since the last call
     */
    public void persist(Durable part, long nanos, long wireBytes) {
        SavedState record = RunRecords.record(part.isCheckpoint(), part.round(), nanos, wireBytes, part.saved());
        if (!part.isCheckpoint()) {
            tried(() -> append(record));
        } else if (writing.compareAndSet(false, true) || part.isLast()) {
            CompletableFuture<Void> written = CompletableFuture.runAsync(() -> tried(() -> replace(record)), disk)
                    .whenComplete((done, e) -> writing.set(false));
            if (first || part.isLast() || record.borrowed()) {
                written.join();
                first = false;
            }
        }
        check();
    }

    private void append(SavedState record) throws IOException {
        forceReports();
        log.append(record);
        log.force();
        durable.accept(log.size());
    }

    private void replace(SavedState state) throws IOException {
        if (log != null && log.size() + state.length() < REWRITE_BYTES) {
            append(state);
            return;
        }
        moveReports();
        forceReports();
        reportBytesInLog = 0;
        RecordFile next = directory.createTemporary(RunRecords.LOG);
        try {
            next.append(state);
            next.force();
            directory.replace(RunRecords.LOG);
        } catch (IOException e) {
            next.close();
            directory.deleteTemporary(RunRecords.LOG);
            throw e;
        }
        if (log != null) {
            log.close();
        }
        log = next;
        durable.accept(log.size());
    }

    private void moveReports() throws IOException {
        long number = reported - recent.size();
        for (LogRecord one : recent) {
            reports.append(RunRecords.report(number++, one));
            areReportsOnDisk = false;
        }
        recent.clear();
    }

    private void forceReports() throws IOException {
        if (!areReportsOnDisk) {
            reports.force();
            areReportsOnDisk = true;
        }
    }

    /** Logs a report. It becomes durable with the next part. */
    public void report(LogRecord one) {
        disk.execute(() -> tried(() -> {
            SavedState record = RunRecords.reportInLog(reported, one);
            reportBytesInLog += record.length();
            boolean fitsLog = reportBytesInLog < REWRITE_BYTES;
            if (log != null && fitsLog) {
                log.append(record);
            }
            reported++;
            sinceOpen++;
            recent.add(one);
            if (!fitsLog) {
                moveReports();
            }
        }));
        check();
    }

    /**
     * Deletes the state of a run whose last report ended it. The reports stay. The log must still be closed.
     *
     * @param keepsLast whether to set the state aside instead, so that the run can be trained longer
     * @throws IOException if that report could not be written: then the state stays, too
     */
    public void finish(boolean keepsLast) throws IOException {
        Checkpoint.awaitEnd(background);
        if (failure != null) {
            throw failure;
        }
        moveReports();
        forceReports();
        if (log != null) {
            log.close();
            log = null;
        }
        if (keepsLast && Files.exists(directory.file(RunRecords.LOG))) {
            Files.move(directory.file(RunRecords.LOG), directory.file(RunRecords.LAST), StandardCopyOption.ATOMIC_MOVE);
            new RunLogs(directory.path().getParent()).deleteOldLast();
        }
        Files.deleteIfExists(directory.file(RunRecords.LOG));
    }

    /** Deletes everything, once the run has ended and its reports are delivered. The log must still be closed. */
    public void discard() throws IOException {
        settle();
        models().retain(round -> false);
        directory.delete(FILES);
    }

    private void settle() throws IOException {
        Checkpoint.awaitEnd(background);
        if (log != null) {
            log.close();
        }
        reports.close();
    }

    /** Waits for pending writes. The files stay. */
    @Override
    public void close() throws IOException {
        settle();
        directory.close();
    }
}
