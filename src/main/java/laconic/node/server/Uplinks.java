package laconic.node.server;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import laconic.compress.Payload;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.math.ParallelPasses;
import laconic.node.Column;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.SliceMessage;
import laconic.replica.Increment;
import laconic.replica.Stream;

/**
 * Validates the workers' uplinks for the server, and buffers them until their round closes. It also sends downlinks, answers joins, and
 * counts bits.
 */
final class Uplinks {

    enum Verdict {
        /** The uplink is buffered for its round. */
        TAKEN,
        /** The uplink is a duplicate, or its round has closed. The worker's versions in it were recorded. */
        LATE,
        /** The uplink is from an old incarnation, or cannot be decoded. */
        REFUSED
    }

    private int term;
    private final ServerStreams ends;
    private final WorkerLink[] links;
    private final BitCounter bitCounter;
    final Attendance attendance;
    private final Message.Uplink[] buffered;
    /** The decoded payloads of each worker's buffered uplink, until they are folded. */
    private final List<List<Payload>> payloads = new ArrayList<>();

    /** The folded payloads, until the method has read them. */
    private final List<Payload> folded = new ArrayList<>();

    private final BitSet changed = new BitSet();

    /** The coordinates of the longest replica that an uplink changes; 0 if the uplinks are only messages. */
    private final int longestMemory;

    Uplinks(Plan plan, ServerStreams ends, int term) {
        this.term = term;
        this.ends = ends;
        bitCounter = new BitCounter(plan.wire());
        attendance = new Attendance(plan);
        longestMemory = ends.streams.stream()
                .filter(stream -> stream.mode() == Stream.Mode.COMMIT)
                .mapToInt(Stream::width)
                .max()
                .orElse(0);
        links = new WorkerLink[plan.n()];
        buffered = new Message.Uplink[plan.n()];
        for (int i = 0; i < links.length; i++) {
            links[i] = new WorkerLink(i, ends, plan.retry());
            payloads.add(List.of());
        }
    }

    /** Writes the state of all workers to a checkpoint, without the buffered uplinks. */
    void save(StateWriter out) {
        out.count(term);
        bitCounter.save(out);
        attendance.save(out);
        for (WorkerLink link : links) {
            link.save(out);
        }
    }

    /** Reads what {@link #save} wrote. The term becomes the stored term plus one, unless this server's own is higher. */
    void load(StateReader in) throws DecodeException {
        term = Math.max(term, (int) Math.min(Integer.MAX_VALUE, in.size() + 1L));
        bitCounter.load(in);
        if (!in.isBefore(3)) {
            attendance.load(in);
        }
        for (WorkerLink link : links) {
            link.load(in);
        }
    }

    /** The payload bytes of these workers' uplinks. */
    long bytes(int[] workers) {
        return Arrays.stream(workers)
                .mapToLong(i -> buffered[i].payloadBits() / Byte.SIZE)
                .sum();
    }

    /**
     * Writes a log entry: these workers' uplinks, and the links that have changed since the last call.
     *
     * @param payloads false to leave out the uplinks' bytes
     */
    void saveRound(int[] workers, boolean payloads, StateWriter out) {
        out.workers(workers);
        for (int i : workers) {
            out.number(buffered[i].round()).count(buffered[i].increments().size());
            buffered[i]
                    .increments()
                    .forEach(each -> (payloads ? each : new Increment(each.round(), new byte[0])).save(out));
        }
        bitCounter.save(out);
        out.count(changed.cardinality());
        changed.stream().forEach(i -> {
            out.number(i);
            links[i].save(out);
        });
        changed.clear();
    }

    /** Buffers the uplinks of a log entry as if they had arrived. Returns their senders. */
    int[] loadAnswers(StateReader in, boolean withPayloads) throws DecodeException {
        int[] workers = in.workers(links.length);
        for (int i : workers) {
            long round = in.number();
            List<Increment> increments = new ArrayList<>();
            for (int left = in.length(2); left > 0; left--) {
                increments.add(Increment.load(in));
            }
            buffered[i] = new Message.Uplink(0, round, new long[0], increments, 0, 0);
            payloads.set(i, withPayloads ? links[i].decode(buffered[i]) : List.of());
        }
        return workers;
    }

    /** Reads what {@link #saveRound} wrote after the uplinks. Call it after they have been folded. */
    void loadChanges(StateReader in) throws DecodeException {
        bitCounter.load(in);
        for (int left = in.length(2); left > 0; left--) {
            links[in.worker(links.length)].load(in);
        }
    }

    /** Starts a new incarnation of every worker, so that each must get the whole state. */
    void renewAll() {
        for (WorkerLink link : links) {
            link.renew(term);
        }
    }

    WorkerLink link(int worker) {
        return links[worker];
    }

    /** The workers that are absent if the run ends now: those that are lost, and those that are always late. */
    List<Report.Absent> absent() {
        return IntStream.range(0, links.length)
                .filter(i -> attendance.isLost(i) || links[i].isAlwaysLate())
                .mapToObj(i -> new Report.Absent(i, attendance.absentSince(i)))
                .toList();
    }

    /** Whether the worker's uplink is buffered and has increments, that is, the worker did not decline. */
    boolean counts(int worker) {
        return buffered[worker] != null && !buffered[worker].increments().isEmpty();
    }

    /** Sends a worker the downlink of a round or exchange. */
    void ask(int worker, long round, Outbox out) {
        changed.set(worker);
        out.send(
                worker,
                links[worker].downlink(term, round, ends.coins(), bitCounter, attendance.isLost(worker), out.nanos()));
    }

    /** Sends a worker the increments of a round's downlink, if it lacks them. */
    void update(int worker, long round, Outbox out) {
        Message.Update update = links[worker].update(term, round, out.nanos());
        if (update != null) {
            bitCounter.resync(links[worker].needsWholeState() ? update.payloadBits() : 0);
            out.send(worker, update);
        }
    }

    /** Tells a worker to fetch ranges, after which it will get the downlink of this round. */
    void callToFetch(int worker, long round, Outbox out) {
        Message.Downlink empty =
                new Message.Downlink(term, links[worker].incarnation(), round, 0, Message.Downlink.NONE, List.of(), 0);
        out.send(worker, new SliceMessage.RangesReply(SliceMessage.RangesReply.UNASKED, empty));
    }

    /** Sends a returning worker its next ranges of the model of a round. */
    void sendRanges(int worker, long round, SliceMessage.RangesRequest request, Outbox out) {
        if (!links[worker].needsReply(request, out.nanos())) {
            return;
        }
        Message.Downlink ranges = links[worker].ranges(term, round, request);
        bitCounter.resync(ranges.payloadBits());
        out.send(worker, new SliceMessage.RangesReply(request.number(), ranges));
    }

    /** Answers a join. Returns true if the join is new; then the uplink of the worker's previous incarnation is discarded. */
    boolean join(int worker, Message.Join join, long round, Outbox out) {
        boolean fresh = links[worker].onJoin(join.nonce(), term);
        int incarnation = links[worker].incarnation();
        changed.set(worker);
        out.send(worker, new Message.Welcome(join.nonce(), term, incarnation));
        if (fresh) {
            bitCounter.countJoin();
            links[worker].lost(payloads.get(worker));
            forget(worker);
            out.report(new Report.Incident(Report.Incident.Kind.JOINED, worker, round, "incarnation " + incarnation));
        }
        return fresh;
    }

    /**
     * Validates an uplink, and buffers it if it is wanted.
     *
     * @param expected the round or exchange that the worker was asked for
     * @param open whether an answer of that round is still wanted
     * @param round the server's round, for incidents
     */
    Verdict accept(int worker, Message.Uplink uplink, long expected, boolean open, long round, Outbox out) {
        WorkerLink link = links[worker];
        if (uplink.incarnation() != link.incarnation()) {
            String detail = "uplink of incarnation " + uplink.incarnation();
            out.report(new Report.Incident(Report.Incident.Kind.LATE, worker, round, detail));
            return Verdict.REFUSED;
        }
        if (!link.isValid(uplink)) {
            String detail = "an uplink of another shape";
            out.report(new Report.Incident(Report.Incident.Kind.UNDECODABLE, worker, round, detail));
            return Verdict.REFUSED;
        }
        changed.set(worker);
        link.onUplink(uplink, out.nanos());
        if (uplink.round() != expected || !open) {
            String detail = "uplink of round " + uplink.round();
            out.report(new Report.Incident(Report.Incident.Kind.LATE, worker, round, detail));
            return Verdict.LATE;
        }
        try {
            payloads.set(worker, link.decode(uplink));
        } catch (DecodeException e) {
            out.report(new Report.Incident(Report.Incident.Kind.UNDECODABLE, worker, round, e.getMessage()));
            return Verdict.REFUSED;
        }
        buffered[worker] = uplink;
        return Verdict.TAKEN;
    }

    /** Folds the buffered increments into the server's replicas, in parallel if they are long. The next downlinks acknowledge them. */
    void fold(int[] workers) {
        ParallelPasses.eachPart(workers.length, longestMemory, k -> {
            int i = workers[k];
            links[i].fold(buffered[i], payloads.get(i));
        });
        for (int i : workers) {
            links[i].applied(buffered[i].round());
            bitCounter.up(payloads.get(i));
            folded.addAll(payloads.get(i));
            payloads.set(i, List.of());
        }
    }

    /** Frees buffers after the method has read the folded payloads. */
    void releaseBuffers() {
        folded.forEach(Payload::rest);
        folded.clear();
        ends.release((s, worker) -> links[worker].acknowledged(s));
    }

    void forget(int worker) {
        buffered[worker] = null;
        payloads.set(worker, List.of());
    }

    /** The run's current counters. */
    Row counts(int participants, int responders, int stalenessMax, Outbox out) {
        long lost = Arrays.stream(links).mapToLong(WorkerLink::lostBits).sum();
        long repeated = Arrays.stream(links).mapToLong(WorkerLink::repeatedBits).sum();
        return bitCounter
                .row(lost, repeated)
                .set(Column.WIRE_BYTES, out.wireBytes())
                .set(Column.PARTICIPANTS, participants)
                .set(Column.RESPONDERS, responders)
                .set(Column.STALENESS_MAX, stalenessMax);
    }
}
