package laconic.actor.member;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import laconic.actor.host.NodeActor;
import laconic.actor.host.Program;
import laconic.compress.coding.DecodeException;
import laconic.network.frame.CompositeBuffer;
import laconic.network.frame.FrameCodec;
import laconic.network.frame.NodeKeys;
import laconic.node.Durable;
import laconic.node.Node;
import laconic.node.PastRows;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.LoopProgress;
import laconic.node.event.RunEvent;
import laconic.store.CheckpointException;
import laconic.store.ReportHistory;
import laconic.store.RunHead;
import laconic.store.RunLog;
import laconic.store.RunLogs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A run's state at the server: its program, its hub node, and the log on disk from which a restarted server resumes it. Opening and
 * building a run may take long. After that, the hub's actor uses it.
 */
final class PersistentRun implements NodeActor.StateStore {

    /** What remains on disk when a run is closed. */
    enum Retention {
        /** Everything, so that a server can resume the run. */
        STATE,
        /** The reports, because the run has ended, and a training loop's last state. */
        REPORTS,
        /** Nothing, because the run never started. */
        NOTHING
    }

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");

    private static final Pattern NAME = Pattern.compile("(?m)^name = \"?([A-Za-z0-9._-]+)");

    /** How many runs are retained on disk: the newest, ended or not. */
    private static final int RUNS_MAX = 32;

    final RunHead head;
    private final RunLog log;
    private final ReportQuota quota = new ReportQuota();
    private final long openedNanos = System.nanoTime();
    private final FrameCodec codec;
    private RunLog.Recovered recovered;

    /** Of earlier servers; null after {@link #make}. */
    private PastRows rows = new PastRows();

    private Program.Assembler owner;
    private Program program;
    private Node hub;
    /** Null until {@link #make}, and for a run that is not stored. */
    private ServerModels models;

    private String firstMember = "";
    private boolean isLonger;
    private long forwarded;
    private long rowReported = -1;
    private long newestRow = -1;
    private long roundReported = Long.MIN_VALUE;

    /** The time of the earlier servers' last progress. Training loops go on for long without a new state of their hub. */
    private long progressNanos;

    private PersistentRun(RunHead head, RunLog log) {
        this.head = head;
        this.log = log;
        codec = new FrameCodec(head.session(), 0);
    }

    /**
     * Creates a new run.
     *
     * @param states the state directory; null if the run is not stored
     * @throws IOException if the run cannot be stored there; the message is one sentence
     */
    static PersistentRun create(long session, String experiment, int membersMin, Path states) throws IOException {
        RunHead head = new RunHead(session, NodeKeys.newSecret(), experiment, membersMin, new TreeMap<>());
        if (states == null) {
            return new PersistentRun(head, null);
        }
        try {
            return new PersistentRun(head, new RunLogs(states).begin(head, RUNS_MAX));
        } catch (IOException e) {
            throw new IOException("the run cannot be kept in " + states + ": " + e, e);
        }
    }

    /**
     * Opens a run that this server or an earlier one stored.
     *
     * @param isLonger whether a run that has ended goes on from its last checkpoint
     * @throws IOException if the run is missing or unreadable; the message is one sentence
     */
    static PersistentRun open(long session, Path states, boolean isLonger) throws IOException {
        FrameCodec codec = new FrameCodec(session, 0);
        LongAccumulator lostNanos = new LongAccumulator(Math::max, 0);
        RunLog log = RunLog.open(
                states,
                session,
                isLonger,
                lost -> lostNanos.accumulate(
                        nanosOf(codec.decode(CompositeBuffer.of(lost.frame())).report())));
        if (log.repaired() > 0) {
            LOG.warn(
                    "the last {} bytes of the file log or reports in {} are damaged or incomplete, and are not used",
                    log.repaired(),
                    log.models().directory());
        }
        PersistentRun run = new PersistentRun(log.head(), log);
        run.isLonger = isLonger;
        run.recovered = log.takeRecovered();
        run.progressNanos = lostNanos.get();
        try (ReportHistory history = log.history().logged()) {
            for (RunLog.LogRecord one = history.next(); one != null; one = history.next()) {
                run.earlier(decoded(codec, one), one.frame().length);
            }
            return run;
        } catch (IOException e) {
            log.close();
            throw e;
        }
    }

    static Report decoded(FrameCodec codec, RunLog.LogRecord one) throws CheckpointException {
        try {
            return codec.decode(CompositeBuffer.of(one.frame())).report();
        } catch (DecodeException e) {
            throw unusable(e);
        }
    }

    /**
     * Stores a new run whose workers have a checkpoint already. A server opens it like a run that all workers have left.
     *
     * @param last as {@link RunLog#adopt}; null for a hub of slices, which needs no state
     * @throws Exception as {@link #make}
     */
    static void storeContinued(
            long session, String experiment, int membersMin, Path states, Path last, Program.Assembler assembler)
            throws Exception {
        new RunLogs(states).prepare();
        PersistentRun run = create(session, experiment, membersMin, states);
        try {
            run.make(assembler);
            if (last == null) {
                run.hub.expectCheckpoint();
                run.persist(new Durable(true, 0, run.hub.save()), 0, 0);
            } else {
                run.log.adopt(last);
            }
        } finally {
            run.close(Retention.STATE);
        }
    }

    private static CheckpointException unusable(DecodeException e) {
        return new CheckpointException("the state of the run cannot be used: " + e.getMessage());
    }

    /** 0 unless the report is of the loops' progress. */
    private static long nanosOf(Report report) {
        LoopProgress progress = Report.Script.progressIn(report);
        return progress == null ? 0 : (long) (1e9 * progress.max(LoopProgress.Field.TIME_S));
    }

    private void earlier(Report report, int bytes) {
        quota.onStored(report, bytes);
        progressNanos = Math.max(progressNanos, nanosOf(report));
        if (report instanceof Report.Evaluated evaluated) {
            rows.add(evaluated.row());
            rowReported = Math.max(rowReported, evaluated.row().round());
        } else if (report instanceof Report.RoundClosed closed) {
            roundReported = Math.max(roundReported, closed.round());
        }
    }

    /**
     * Builds the program and the hub, and restores the stored state.
     *
     * @throws Exception if this machine cannot run the experiment; the message is one sentence
     */
    void make(Program.Assembler assembler) throws Exception {
        owner = assembler;
        program = assembler.assemble(head.experiment());
        if (program.n() > FrameCodec.NODES_MAX) {
            throw new IOException(program.n() + " nodes; a cluster runs at most " + FrameCodec.NODES_MAX);
        }
        if (recovered != null) {
            String difference = program.difference(head.contract());
            if (difference != null) {
                throw new IOException("it cannot go on with the run, because " + difference + " that began it");
            }
        } else if (log != null) {
            log.agree(program.contract());
        }
        hub = program.factory().start(program.n(), term(), term() > 0);
        hub.limitServers(assembler.seating()::mayServe);
        assembler.onHub(hub);
        List<Row> past = rows.all();
        rows = null;
        if (log != null) {
            models = new ServerModels(log.models(), program.factory().retention());
            past.forEach(models::evaluated);
            models.persisted();
        }
        if (recovered != null) {
            try {
                hub.restore(recovered.state(), recovered.entries());
            } catch (DecodeException e) {
                throw unusable(e);
            }
            hub.recall(past);
            if (isLonger) {
                hub.expectCheckpoint();
            }
            recovered =
                    new RunLog.Recovered(null, List.of(), recovered.round(), recovered.nanos(), recovered.wireBytes());
        }
        if (log != null && program.durability() == Durable.Mode.RELAXED) {
            log.inBackground();
        }
    }

    /** Whether the run continues from a stored state. */
    boolean resumes() {
        return recovered != null;
    }

    /** Whether the run had ended, and is trained longer. */
    boolean isLonger() {
        return isLonger;
    }

    /** Whether the run had already ended when it was opened. */
    boolean ended() {
        return log != null && log.ended();
    }

    Program program() {
        return program;
    }

    Node hub() {
        return hub;
    }

    long session() {
        return head.session();
    }

    /** The name in the resolved experiment text; empty if there is none. */
    String name() {
        Matcher match = NAME.matcher(head.experiment());
        return match.find() ? match.group(1) : "";
    }

    /** Names the member that is to host worker 0, as host:port. It counts only for the first placement, and is not stored. */
    PersistentRun beginningAt(String member) {
        firstMember = member;
        return this;
    }

    /** The member that is to host worker 0, as host:port; empty for any. */
    String firstMember() {
        return firstMember;
    }

    /** The server's term: 0 for the run's first server. */
    int term() {
        return log == null ? 0 : log.term();
    }

    /** Whether the run continues without clients, and survives this server. */
    boolean isPersistent() {
        return log != null;
    }

    /** Whether members retain the run's nodes for the next server when this one is gone. */
    boolean holdsNodes() {
        return log != null && program.durability() != Durable.Mode.NONE;
    }

    /**
     * The last round whose rows a client may retain; -1 for none. Later rows were lost with an earlier server that stored no newer state,
     * and may differ when they are computed again.
     */
    long settledRound() {
        return term() == 0 ? Long.MAX_VALUE : recovered == null ? -1 : recovered.round();
    }

    /**
     * The logged reports that follow a round.
     *
     * @param hasOutput whether the client already has the scripts' output from earlier servers
     */
    ReportSubscribers.PastReports reportedAfter(long round, boolean hasOutput) throws IOException {
        return log == null ? ReportSubscribers.PastReports.NONE : new Past(log.history(), round, hasOutput);
    }

    private final class Past implements ReportSubscribers.PastReports {
        private final RunLog.LoggedReports history;
        private final long round;
        private final boolean hasOutput;
        private long read;
        private boolean isReplay;

        Past(RunLog.LoggedReports history, long round, boolean hasOutput) {
            this.history = history;
            this.round = round;
            this.hasOutput = hasOutput;
        }

        @Override
        public Report next() throws IOException {
            while (true) {
                boolean isEarlier = read < history.earlier();
                if (hasOutput && isEarlier != isReplay) {
                    isReplay = isEarlier;
                    return new Report.Script(0, 0, new RunEvent.Replay(isReplay));
                }
                RunLog.LogRecord one = history.logged().next();
                if (one == null) {
                    return null;
                }
                read++;
                Report report = one.done() <= round ? null : ServerModels.completed(decoded(codec, one), log.models());
                boolean output = report instanceof Report.Script script && script.event() instanceof RunEvent.Output;
                if (report != null && !(output && isEarlier && hasOutput)) {
                    return report;
                }
            }
        }

        @Override
        public long firstToCome() {
            return history.sinceOpen();
        }

        @Override
        public void close() throws IOException {
            history.logged().close();
        }
    }

    /** Replays the reports of earlier servers. Call it before this server's first report. */
    void forEachEarlier(Consumer<Report> receiver) throws IOException {
        if (log != null) {
            try (ReportHistory history = log.history().logged()) {
                for (RunLog.LogRecord one = history.next(); one != null; one = history.next()) {
                    receiver.accept(decoded(codec, one));
                }
            }
        }
    }

    /** Whether an earlier server already made this report. */
    boolean wasReported(Report report) {
        return report instanceof Report.Evaluated evaluated && evaluated.row().round() <= rowReported
                || report instanceof Report.RoundClosed closed && closed.round() <= roundReported;
    }

    /** Logs a report for clients. Returns its number, which starts at 0 with each server. */
    long report(Report report) {
        if (log != null) {
            RunLog.LogRecord record = new RunLog.LogRecord(
                    roundsRequired(report), codec.encode(0, logged(report)).toBytes());
            quota.onStored(report, record.frame().length);
            log.report(record);
        }
        return forwarded++;
    }

    /**
     * Logs a report of the hub, if the {@link ReportQuota} has room for it.
     *
     * @param clients gets the report with its number
     */
    void offer(Report report, boolean isPlainRound, ReportQuota.Audience audience, ObjLongConsumer<Report> clients) {
        boolean isFollowed = audience != ReportQuota.Audience.NOBODY;
        if (isFollowed || report instanceof Report.Finished) {
            quota.takeLastLines().forEach(lines -> clients.accept(lines, report(lines)));
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(nanos() + System.nanoTime() - openedNanos);
        if (quota.stores(report, isPlainRound, audience, program.n(), seconds)) {
            clients.accept(report, report(report));
        } else if (isFollowed) {
            clients.accept(report, Long.MAX_VALUE);
        } else {
            quota.holdBack(report);
        }
    }

    /** The form in which a report is logged. A model goes into its own file, and the log gets a placeholder. */
    private Report logged(Report report) {
        try {
            switch (report) {
                case Report.ModelFile model -> {
                    return models.store(model);
                }
                case Report.Evaluated(Row row) -> {
                    newestRow = row.round();
                    models.evaluated(row);
                    models.prune();
                }
                case Report.Finished end -> {
                    if (models != null && !end.cancelled()) {
                        models.persisted();
                        models.prune();
                    }
                }
                case Report.RoundClosed _, Report.Checkpointed _, Report.Incident _, Report.Script _ -> {}
            }
            return report;
        } catch (IOException e) {
            throw new UncheckedIOException(new IOException(
                    "a model of the run could not be kept in " + log.models().directory() + ": " + e.getMessage(), e));
        }
    }

    /** How many rounds a state must have completed for this report to be valid. */
    private long roundsRequired(Report report) {
        return switch (report) {
            // A client that already has the round's row must still get the model.
            case Report.ModelFile model ->
                model.round() > Math.max(rowReported, newestRow) ? model.round() : RunLog.ALWAYS;
            case Report.Evaluated(Row row) -> row.round();
            case Report.Script script ->
                switch (script.event()) {
                    // No state has so many rounds, so a run that goes on forgets the exit code.
                    case RunEvent.Exit _, RunEvent.Refused _ -> RunLog.ALWAYS - 1;
                    // A reconnecting client must not append output twice. It recognizes a repeated warning by itself.
                    case RunEvent.Output _ -> script.round();
                    default -> script.round() + 1;
                };
            case Report.RoundClosed closed -> closed.round() + 1;
            case Report.Incident incident -> incident.round() + 1;
            case Report.Finished _ -> RunLog.END;
            case Report.Checkpointed _ -> RunLog.ALWAYS;
        };
    }

    @Override
    public void persist(Durable part, long nanos, long wireBytes) {
        if (holdsNodes()) {
            log.persist(part, nanos, wireBytes);
            if (part.isCheckpoint()) {
                owner.onStored(
                        log.head(), new RunLog.Recovered(part.saved(), List.of(), part.round(), nanos, wireBytes));
            }
            models.persisted();
        }
    }

    @Override
    public long nanos() {
        return recovered == null ? 0 : Math.max(recovered.nanos(), progressNanos);
    }

    /** The hub's network traffic under earlier servers, in bytes. */
    long wireBytes() {
        return recovered == null ? 0 : recovered.wireBytes();
    }

    /** Sets the callback that receives the log's size after each durable write. */
    void onDurable(LongConsumer bytes) {
        if (log != null) {
            log.onDurable(bytes);
        }
    }

    void close(Retention retention) {
        if (log == null) {
            return;
        }
        try (log) {
            if (retention == Retention.NOTHING) {
                log.discard();
            } else if (retention == Retention.REPORTS) {
                // A run that is cancelled in the queue has no program. Only a loop's contract has the release.
                log.finish(
                        program == null
                                ? head.contract().containsKey(Program.RELEASE)
                                : program.factory().keepsLastCheckpoint());
            }
        } catch (IOException e) {
            LOG.warn("the files of run {} could not be closed: {}", name(), e.toString());
        }
    }
}
