package laconic.node.server;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import laconic.coding.DecodeException;
import laconic.coding.StateReader;
import laconic.coding.StateWriter;
import laconic.compress.Payload;
import laconic.math.ParallelPasses;
import laconic.node.Column;
import laconic.node.Message;
import laconic.node.Outbox;
import laconic.node.Plan;
import laconic.node.Report;
import laconic.node.Row;
import laconic.replica.Increment;

/**
 * A server's desk for what workers send: it checks uplinks, keeps those that count until their round or update closes, welcomes
 * processes that join, and counts bits.
 */
final class Uplinks {

    /** What became of an uplink. */
    enum Verdict {
        /** It is kept for its round. */
        TAKEN,
        /** It is a repeat, or of a round that is over; what it says of the worker's versions was noted. */
        LATE,
        /** It is of an old process, or not what an encoder writes. */
        REFUSED
    }

    private int term;
    private final ServerStreams ends;
    private final WorkerLink[] links;
    private final BitCounter tally;
    private final Attendance attendance;
    private final Message.Uplink[] kept;
    /** What the kept uplinks hold, until it counts. */
    private final List<List<Payload>> payloads = new ArrayList<>();

    /** What the method is about to take. */
    private final List<Payload> folded = new ArrayList<>();

    private final BitSet touched = new BitSet();

    Uplinks(Plan plan, ServerStreams ends, int term) {
        this.term = term;
        this.ends = ends;
        tally = new BitCounter(plan.wire());
        attendance = new Attendance(plan);
        links = new WorkerLink[plan.n()];
        kept = new Message.Uplink[plan.n()];
        for (int i = 0; i < links.length; i++) {
            links[i] = new WorkerLink(i, ends, plan.retry());
            payloads.add(List.of());
        }
    }

    /** Writes what is known of all workers to a kept state; uplinks that wait for their round are not part of it. */
    void save(StateWriter out) {
        out.count(term);
        tally.save(out);
        attendance.save(out);
        for (WorkerLink link : links) {
            link.save(out);
        }
    }

    /** Takes over what {@link #save} wrote, as the server of a new term: a later one, and not before the one it was made for. */
    void load(StateReader in) throws DecodeException {
        term = Math.max(term, (int) Math.min(Integer.MAX_VALUE, in.size() + 1L));
        tally.load(in);
        if (!in.isBefore(3)) {
            attendance.load(in);
        }
        for (WorkerLink link : links) {
            link.load(in);
        }
    }

    /** Bytes of the answers of these workers. */
    long bytes(int[] workers) {
        return Arrays.stream(workers)
                .mapToLong(i -> kept[i].payloadBits() / Byte.SIZE)
                .sum();
    }

    /**
     * Writes the answers of these workers, and what has changed since this was last called.
     *
     * @param payloads false to leave their bytes out
     */
    void saveRound(int[] workers, boolean payloads, StateWriter out) {
        out.workers(workers);
        for (int i : workers) {
            out.number(kept[i].round()).count(kept[i].increments().size());
            kept[i].increments()
                    .forEach(each -> (payloads ? each : new Increment(each.round(), new byte[0])).save(out));
        }
        tally.save(out);
        out.count(touched.cardinality());
        touched.stream().forEach(i -> {
            out.number(i);
            links[i].save(out);
        });
        touched.clear();
    }

    /** Takes over the answers of a round, as if they had come; from these workers. */
    int[] loadAnswers(StateReader in, boolean withPayloads) throws DecodeException {
        int[] workers = in.workers(links.length);
        for (int i : workers) {
            long round = in.number();
            List<Increment> increments = new ArrayList<>();
            for (int left = in.length(2); left > 0; left--) {
                increments.add(Increment.load(in));
            }
            kept[i] = new Message.Uplink(0, round, new long[0], increments, 0, 0);
            payloads.set(i, withPayloads ? links[i].decode(kept[i]) : List.of());
        }
        return workers;
    }

    /** Takes over what {@link #saveRound} wrote after the answers, once they have been counted. */
    void loadChanges(StateReader in) throws DecodeException {
        tally.load(in);
        for (int left = in.length(2); left > 0; left--) {
            links[in.worker(links.length)].load(in);
        }
    }

    /** Every worker must have the state anew. */
    void renewAll() {
        for (WorkerLink link : links) {
            link.renew(term);
        }
    }

    WorkerLink link(int worker) {
        return links[worker];
    }

    Attendance attendance() {
        return attendance;
    }

    /** The workers that will not have counted to the end if the run ends now: the lost, and those that are never in time. */
    List<Report.Absent> absent() {
        return IntStream.range(0, links.length)
                .filter(i -> attendance.isLost(i) || links[i].silent())
                .mapToObj(i -> new Report.Absent(i, attendance.since(i)))
                .toList();
    }

    /** Whether the worker's answer is kept and holds increments: it did not decline. */
    boolean counts(int worker) {
        return kept[worker] != null && !kept[worker].increments().isEmpty();
    }

    /** Asks a worker for its answer of a round or exchange. */
    void ask(int worker, long round, Outbox out) {
        touched.set(worker);
        out.send(
                worker,
                links[worker].downlink(term, round, ends.coins(), tally, attendance.isLost(worker), out.nanos()));
    }

    /** Sends a worker the increments of a round's downlink, if it lacks them. */
    void update(int worker, long round, Outbox out) {
        Message.Update update = links[worker].update(term, round, out.nanos());
        if (update != null) {
            tally.resync(links[worker].isFresh() ? update.payloadBits() : 0);
            out.send(worker, update);
        }
    }

    /** Welcomes a process; true if it is new, in which case an answer of the process before it is forgotten. */
    boolean join(int worker, Message.Join join, long round, Outbox out) {
        boolean fresh = links[worker].joins(join.nonce(), term);
        int incarnation = links[worker].incarnation();
        touched.set(worker);
        out.send(worker, new Message.Welcome(join.nonce(), term, incarnation));
        if (fresh) {
            tally.joined();
            links[worker].lost(payloads.get(worker));
            forget(worker);
            out.report(new Report.Incident(Report.Incident.Kind.JOINED, worker, round, "incarnation " + incarnation));
        }
        return fresh;
    }

    /**
     * Checks an uplink.
     *
     * @param expected the round or exchange that the worker is asked for
     * @param open whether an answer of that round is still wanted
     * @param round of the server, for reports
     */
    Verdict take(int worker, Message.Uplink uplink, long expected, boolean open, long round, Outbox out) {
        WorkerLink link = links[worker];
        if (uplink.incarnation() != link.incarnation()) {
            String detail = "uplink of incarnation " + uplink.incarnation();
            out.report(new Report.Incident(Report.Incident.Kind.LATE, worker, round, detail));
            return Verdict.REFUSED;
        }
        if (!link.fits(uplink)) {
            String detail = "an uplink of another shape";
            out.report(new Report.Incident(Report.Incident.Kind.UNDECODABLE, worker, round, detail));
            return Verdict.REFUSED;
        }
        touched.set(worker);
        link.heard(uplink, out.nanos());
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
        kept[worker] = uplink;
        return Verdict.TAKEN;
    }

    /**
     * Folds the workers' kept increments into the server's copies, those of several workers at a time where they are long, and
     * acknowledges them with their next downlinks.
     */
    void fold(int[] workers) {
        IntStream each = Arrays.stream(workers);
        (isLong(workers) ? each.parallel() : each).forEach(i -> links[i].fold(kept[i], payloads.get(i)));
        for (int i : workers) {
            links[i].applied(kept[i].round());
            tally.up(payloads.get(i));
            folded.addAll(payloads.get(i));
            payloads.set(i, List.of());
        }
    }

    /** The method has taken what was folded. */
    void rest() {
        folded.forEach(Payload::rest);
        folded.clear();
        ends.release((s, worker) -> links[worker].acknowledged(s));
    }

    private boolean isLong(int[] workers) {
        return workers.length > 1
                && payloads.get(workers[0]).stream().anyMatch(payload -> ParallelPasses.shares(payload.dimension()));
    }

    void forget(int worker) {
        kept[worker] = null;
        payloads.set(worker, List.of());
    }

    /** The run's counts at this moment. */
    Row counts(int participants, int responders, int stalenessMax, Outbox out) {
        long up = tally.up();
        long repeated = 0;
        for (WorkerLink link : links) {
            up += link.lostBits() + link.repeatedBits();
            repeated += link.repeatedBits();
        }
        return new Row()
                .set(Column.UP_BITS, up)
                .set(Column.DOWN_BITS, tally.down())
                .set(Column.RESYNC_BITS, tally.resync() + repeated)
                .set(Column.THEORY_BITS, tally.theory())
                .set(Column.WIRE_BYTES, out.wireBytes())
                .set(Column.PARTICIPANTS, participants)
                .set(Column.RESPONDERS, responders)
                .set(Column.RESYNCS, tally.resyncs())
                .set(Column.STALENESS_MAX, stalenessMax);
    }
}
