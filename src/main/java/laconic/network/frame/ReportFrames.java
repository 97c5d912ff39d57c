package laconic.network.frame;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import laconic.compat.StoredText;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Records;
import laconic.math.Ranges;
import laconic.node.Column;
import laconic.node.Evaluator;
import laconic.node.Message;
import laconic.node.Report;
import laconic.node.Row;
import laconic.node.event.RunEvent;

/** Encodes and decodes the reports of a run, for another process and for a server's log. Logs of earlier releases have sentences in place of some types. */
final class ReportFrames {

    /** Added to the outcome of a run whose end has the model's digest in place of the model. */
    private static final int DIGEST = 8;

    /** The bits of an outcome, or of an incident's kind. Above them is a cause's number plus one, or 0 in the log of an earlier release. */
    private static final int KIND_BITS = 5;

    private static final int KIND_MASK = (1 << KIND_BITS) - 1;

    /** The kind of every new event. {@link StoredText#event} reads the lower kinds. */
    private static final int RECORD = 6;

    private ReportFrames() {}

    static void script(Report.Script script, FrameWriter out) {
        out.varint(RECORD).varint(script.worker()).varint(script.round());
        out.blob(Records.encode(RunEvent.class, script.event()));
    }

    static Report.Script script(FrameReader in) throws DecodeException {
        int kind = in.number();
        if (kind > RECORD) {
            throw new DecodeException("there is no event " + kind);
        }
        return new Report.Script(
                in.number(),
                in.varint(),
                kind == RECORD
                        ? Records.decode(RunEvent.class, in.blob())
                        : StoredText.event(kind, in.number(), in.text()));
    }

    static void part(Message.Part part, FrameWriter out) {
        out.varint(part.round());
        if (part.digest().isPresent()) {
            out.varint(0).fixed64(part.digest().getAsLong());
        } else {
            out.vector(part.x());
        }
        row(part.counts(), out);
    }

    static Message.Part part(FrameReader in) throws DecodeException {
        long round = in.varint();
        double[] x = in.vector();
        OptionalLong digest = x.length == 0 ? OptionalLong.of(in.fixed64()) : OptionalLong.empty();
        return new Message.Part(round, Ranges.of(x), row(in), digest);
    }

    static void closed(Report.RoundClosed closed, FrameWriter out) {
        out.zigzag(closed.round()).varint(closed.participants()).varint(closed.responders().length);
        Arrays.stream(closed.responders()).forEach(out::varint);
        out.varint(closed.upBits()).varint(closed.downBits()).varint(closed.gossipBits());
    }

    static void row(Row row, FrameWriter out) {
        for (Column column : Column.ALL) {
            switch (column.kind()) {
                case TIME -> out.varint(row.nanos());
                case COUNT -> out.varint(row.count(column));
                case COUNT_IF_KNOWN -> out.zigzag(row.count(column));
                case NUMBER, NUMBER_IF_KNOWN -> out.float64(row.get(column));
            }
        }
        further(row.further(), out);
    }

    private static void further(SortedMap<String, Double> measured, FrameWriter out) {
        measured.forEach((name, value) -> out.text(name).float64(value));
    }

    static void result(Message.EvaluationResult result, FrameWriter out) {
        Evaluator.Evaluation at = result.at();
        out.varint(result.round());
        further(at.further(), out.float64(at.loss()).float64(at.gradNormSq()).float64(at.accuracy()));
    }

    static Message.EvaluationResult result(FrameReader in) throws DecodeException {
        long round = in.varint();
        return new Message.EvaluationResult(
                round, new Evaluator.Evaluation(in.float64(), in.float64(), in.float64(), further(in)));
    }

    static void incident(Report.Incident incident, FrameWriter out) {
        out.varint(withCause(incident.kind().ordinal(), incident.cause())).varint(incident.node());
        out.zigzag(incident.round()).text(incident.detail());
        if (incident.nanos() != 0) {
            out.varint(incident.nanos());
        }
    }

    static void finished(Report.Finished finished, FrameWriter out) {
        OptionalLong digest = finished.knownDigest();
        out.varint(withCause(finished.outcome().ordinal() + (digest.isPresent() ? DIGEST : 0), finished.cause()))
                .text(finished.reason());
        if (digest.isPresent()) {
            out.fixed64(digest.getAsLong());
        } else {
            out.vector(finished.ranges());
        }
        finished.absent().forEach(each -> out.varint(each.node()).varint(each.since()));
    }

    static Report.RoundClosed closed(FrameReader in) throws DecodeException {
        return new Report.RoundClosed(in.zigzag(), in.number(), numbers(in), in.varint(), in.varint(), in.varint());
    }

    private static int[] numbers(FrameReader in) throws DecodeException {
        return in.list(1, in::number).stream().mapToInt(Integer::intValue).toArray();
    }

    static Row row(FrameReader in) throws DecodeException {
        Row row = new Row();
        for (Column column : Column.ALL) {
            switch (column.kind()) {
                case TIME -> row.set(column, in.varint() / 1e9);
                case COUNT -> row.set(column, exact(in.varint(), 0));
                case COUNT_IF_KNOWN -> row.set(column, exact(in.zigzag(), -1));
                case NUMBER, NUMBER_IF_KNOWN -> row.set(column, in.float64());
            }
        }
        further(in).forEach(row::set);
        return row;
    }

    /** Reads the custom metrics by name, up to the frame's end. */
    private static SortedMap<String, Double> further(FrameReader in) throws DecodeException {
        SortedMap<String, Double> measured = new TreeMap<>();
        while (in.hasMore()) {
            String name = in.text();
            if (!Column.isFree(name) || !measured.isEmpty() && name.compareTo(measured.lastKey()) <= 0) {
                throw new DecodeException("a column \"" + name + "\" after " + measured.keySet());
            }
            measured.put(name, in.float64());
        }
        return measured;
    }

    /** Checks that a received count is at least {@code least}, and exact as a double, as every count of a row is. */
    private static long exact(long count, long least) throws DecodeException {
        if (count < least || (long) (double) count != count) {
            throw new DecodeException("a row counts " + count);
        }
        return count;
    }

    static Report.Incident incident(FrameReader in) throws DecodeException {
        int code = in.number();
        Report.Incident.Kind kind = constant(Report.Incident.Kind.values(), code & KIND_MASK);
        int node = in.number();
        long round = in.zigzag();
        String detail = in.text();
        boolean hasTime = in.hasMore();
        long nanos = hasTime ? in.varint() : 0;
        if (hasTime && nanos == 0) {
            throw new DecodeException("an incident at no time");
        }
        Report.Incident.Cause cause =
                code <= KIND_MASK ? StoredText.cause(kind, detail) : causeIn(code, Report.Incident.Cause.values());
        return new Report.Incident(kind, node, round, detail, nanos, cause);
    }

    static Report.Finished finished(FrameReader in) throws DecodeException {
        int code = in.number();
        Report.Outcome outcome = constant(Report.Outcome.values(), code & KIND_MASK & ~DIGEST);
        String reason = in.text();
        OptionalLong digest = (code & DIGEST) != 0 ? OptionalLong.of(in.fixed64()) : OptionalLong.empty();
        Ranges model = digest.isPresent() ? Ranges.NONE : Ranges.of(in.vector());
        List<Report.Absent> absent = new ArrayList<>();
        while (in.hasMore()) {
            absent.add(new Report.Absent(in.number(), in.varint()));
        }
        Report.Finished.Cause cause =
                code <= KIND_MASK ? StoredText.cause(reason) : causeIn(code, Report.Finished.Cause.values());
        return new Report.Finished(outcome, reason, model, absent, digest, cause);
    }

    private static int withCause(int kind, Enum<?> cause) {
        return (cause.ordinal() + 1) << KIND_BITS | kind;
    }

    private static <E extends Enum<E>> E causeIn(int code, E[] causes) throws DecodeException {
        return constant(causes, (code >> KIND_BITS) - 1);
    }

    private static <E extends Enum<E>> E constant(E[] all, int number) throws DecodeException {
        if (number >= all.length) {
            throw new DecodeException(
                    "there is no " + all[0].getDeclaringClass().getSimpleName() + " " + number);
        }
        return all[number];
    }
}
