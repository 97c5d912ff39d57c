package laconic.cluster.member;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import laconic.cluster.host.NodeActor;
import laconic.cluster.host.Program;
import laconic.coding.DecodeException;
import laconic.frame.CompositeBuffer;
import laconic.frame.FrameCodec;
import laconic.frame.NodeKeys;
import laconic.node.Durable;
import laconic.node.Node;
import laconic.node.Report;
import laconic.node.Row;
import laconic.store.CheckpointException;
import laconic.store.RunHead;
import laconic.store.RunLog;
import laconic.store.RunLogs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A run as its server has it: the program, the hub's node, and what outlives the server where the run is kept. Opening and making
 * it may take long; then the hub's actor uses it.
 */
final class PersistentRun implements NodeActor.StateStore {

    /** What stays of a run that is closed. */
    enum Rest {
        /** Everything: a server can go on with it. */
        STATE,
        /** What was reported, for it has ended. */
        REPORTS,
        /** Nothing: it never was one. */
        NOTHING
    }

    private static final Logger LOG = LoggerFactory.getLogger("laconic.cluster");

    private static final Pattern NAME = Pattern.compile("(?m)^name = \"?([A-Za-z0-9._-]+)");

    /** Runs are kept up to this number, the newest, ended or not. */
    private static final int RUNS_MAX = 32;

    private final RunHead head;
    private final RunLog log;
    private final List<Report> reports = new ArrayList<>();
    private final FrameCodec codec;
    private RunLog.Recovered kept;
    private Program program;
    private Node hub;
    /** Null until the run is made, and where it is not kept. */
    private ServerModels models;

    private String firstMember = "";
    private long told;
    private long rowReported = -1;
    private long newestRow = -1;
    private long roundReported = Long.MIN_VALUE;

    private PersistentRun(RunHead head, RunLog log) {
        this.head = head;
        this.log = log;
        codec = new FrameCodec(head.session(), 0);
    }

    /**
     * A new run.
     *
     * @param states where it is kept; null for nowhere
     * @throws IOException why it cannot be kept there, in one sentence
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
     * A run that an earlier server, or this one, has kept.
     *
     * @throws IOException if there is none, or it cannot be read, in one sentence
     */
    static PersistentRun open(long session, Path states) throws IOException {
        RunLog log = RunLog.open(states, session);
        PersistentRun run = new PersistentRun(log.head(), log);
        run.kept = log.takeRecovered();
        try {
            for (RunLog.LogRecord one : log.takeReports()) {
                run.earlier(run.codec.decode(CompositeBuffer.of(one.frame())).report());
            }
            return run;
        } catch (DecodeException e) {
            log.close();
            throw unusable(e);
        }
    }

    private static CheckpointException unusable(DecodeException e) {
        return new CheckpointException("the state of the run cannot be used: " + e.getMessage());
    }

    private void earlier(Report report) {
        reports.add(report);
        if (report instanceof Report.Evaluated evaluated) {
            rowReported = Math.max(rowReported, evaluated.row().round());
        } else if (report instanceof Report.RoundClosed closed) {
            roundReported = Math.max(roundReported, closed.round());
        }
    }

    /**
     * Makes the program and the hub, with the state that was kept.
     *
     * @throws Exception why it cannot be run here, in one sentence
     */
    void make(Program.Assembler assembler) throws Exception {
        program = assembler.assemble(head.experiment());
        if (program.n() > FrameCodec.NODES_MAX) {
            throw new IOException(program.n() + " nodes; a cluster runs at most " + FrameCodec.NODES_MAX);
        }
        if (kept != null) {
            String difference = program.difference(head.contract());
            if (difference != null) {
                throw new IOException("it cannot go on with the run, because " + difference + " that began it");
            }
        } else if (log != null) {
            log.agree(program.contract());
        }
        hub = program.processes().start(program.n(), term(), term() > 0);
        List<Row> rows = reports.stream()
                .filter(report -> report instanceof Report.Evaluated)
                .map(report -> ((Report.Evaluated) report).row())
                .toList();
        if (log != null) {
            models = new ServerModels(log.models(), program.processes().keep());
            rows.forEach(models::evaluated);
            models.persisted();
        }
        if (kept != null) {
            try {
                hub.restore(kept.state(), kept.entries());
            } catch (DecodeException e) {
                throw unusable(e);
            }
            hub.recall(rows);
            kept = new RunLog.Recovered(null, List.of(), kept.round(), kept.nanos(), kept.wireBytes());
        }
        if (log != null && program.durability() == Durable.Mode.RELAXED) {
            log.inBackground();
        }
    }

    /** Whether it goes on from a state of an earlier server. */
    boolean resumes() {
        return kept != null;
    }

    /** Whether it had ended when it was opened. */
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

    /** The experiment's name, as a resolved text says it. */
    String name() {
        Matcher said = NAME.matcher(head.experiment());
        return said.find() ? said.group(1) : "";
    }

    byte[] secret() {
        return head.secret();
    }

    String experiment() {
        return head.experiment();
    }

    /** On how many members; 0 for all that are free. */
    int members() {
        return head.membersMin();
    }

    /** Names the member that is to host worker 0, as host:port. It counts only for the first placement, and is not stored. */
    PersistentRun beginningAt(String member) {
        firstMember = member;
        return this;
    }

    /** Empty for any. */
    String firstMember() {
        return firstMember;
    }

    /** 0 for the first server. */
    int term() {
        return log == null ? 0 : log.term();
    }

    /** Whether it goes on when its clients are gone, and outlives this server. */
    boolean isPersistent() {
        return log != null;
    }

    /** Whether its nodes are to wait for the next server when this one is gone. */
    boolean holdsNodes() {
        return log != null && program.durability() != Durable.Mode.NONE;
    }

    /**
     * Rows up to this round may stay with somebody who has them; -1 for none. Those after it were lost with an earlier server, if it
     * kept no newer state, and may have become others.
     */
    long settledRound() {
        return term() == 0 ? Long.MAX_VALUE : kept == null ? -1 : kept.round();
    }

    /**
     * What was reported after a round.
     *
     * @param hasOutput whether the client has what scripts have printed under earlier servers
     * @param told takes the reports, in order
     * @return the number of the next report, as of {@link #report}
     */
    long reportedAfter(long round, boolean hasOutput, Consumer<Report> told) throws IOException {
        if (log == null) {
            return 0;
        }
        RunLog.History history = log.history();
        try {
            long earlier = history.told().size() - history.here();
            for (RunLog.LogRecord one : history.told()) {
                boolean isEarlier = earlier-- > 0;
                Report report = one.done() <= round
                        ? null
                        : ServerModels.completed(
                                codec.decode(CompositeBuffer.of(one.frame())).report(), log.models());
                boolean output = report instanceof Report.Script script && script.kind() == Report.Script.Kind.OUTPUT;
                if (report != null && !(output && isEarlier && hasOutput)) {
                    told.accept(report);
                }
            }
        } catch (DecodeException e) {
            throw unusable(e);
        }
        return history.here();
    }

    /** Bytes of a log's unfinished tail that were cut off. */
    long repaired() {
        return log == null ? 0 : log.repaired();
    }

    /** What earlier servers reported; given once. */
    List<Report> takeReports() {
        List<Report> all = List.copyOf(reports);
        reports.clear();
        return all;
    }

    /** Whether an earlier server has reported this. */
    boolean wasReported(Report report) {
        return report instanceof Report.Evaluated evaluated && evaluated.row().round() <= rowReported
                || report instanceof Report.RoundClosed closed && closed.round() <= roundReported;
    }

    /** Keeps what clients are told; its number, from 0 on for each server. */
    long report(Report report) {
        if (log != null) {
            log.report(new RunLog.LogRecord(
                    done(report), codec.encode(0, logged(report)).toBytes()));
        }
        return told++;
    }

    /** What the log gets of a report. */
    private Report logged(Report report) {
        try {
            if (report instanceof Report.ModelFile model) {
                return models.store(model);
            }
            if (report instanceof Report.Evaluated evaluated) {
                newestRow = evaluated.row().round();
                models.evaluated(evaluated.row());
                models.prune();
            } else if (report instanceof Report.Finished end && models != null && !end.cancelled()) {
                models.persisted();
                models.prune();
            }
            return report;
        } catch (IOException e) {
            throw new UncheckedIOException(new IOException(
                    "a model of the run could not be kept in " + log.models().directory() + ": " + e.getMessage(), e));
        }
    }

    /** How many rounds are done in every state that this is true of. */
    private long done(Report report) {
        if (report instanceof Report.ModelFile model) {
            // A client that has the round's row already must get the model, too.
            return model.round() > Math.max(rowReported, newestRow) ? model.round() : RunLog.ALWAYS;
        }
        if (report instanceof Report.Evaluated evaluated) {
            return evaluated.row().round();
        }
        if (report instanceof Report.Script script && script.kind() != Report.Script.Kind.EXIT) {
            // A client that follows the run again must not append output twice. It knows a warning when it sees it
            // again.
            return script.round() + (script.kind() == Report.Script.Kind.OUTPUT ? 0 : 1);
        }
        return report instanceof Report.RoundClosed closed
                ? closed.round() + 1
                : report instanceof Report.Incident incident
                        ? incident.round() + 1
                        : report instanceof Report.Finished ? RunLog.END : RunLog.ALWAYS;
    }

    @Override
    public void persist(Durable part, long nanos, long wireBytes) {
        if (holdsNodes()) {
            log.persist(part, nanos, wireBytes);
            models.persisted();
        }
    }

    @Override
    public long nanos() {
        return kept == null ? 0 : kept.nanos();
    }

    /** Bytes that had crossed the hub's network under earlier servers. */
    long wireBytes() {
        return kept == null ? 0 : kept.wireBytes();
    }

    /** Sets what is told the log's size whenever something has become durable. */
    void onDurable(LongConsumer bytes) {
        if (log != null) {
            log.onDurable(bytes);
        }
    }

    void close(Rest rest) {
        if (log == null) {
            return;
        }
        try (log) {
            if (rest == Rest.NOTHING) {
                log.discard();
            } else if (rest == Rest.REPORTS) {
                log.finish();
            }
        } catch (IOException e) {
            LOG.warn("the files of run {} could not be closed: {}", name(), e.toString());
        }
    }
}
