package laconic.network.frame;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import laconic.compress.coding.Chunks;
import laconic.compress.coding.DecodeException;
import laconic.node.Message;
import laconic.node.Report;
import laconic.node.SliceMessage;

/**
 * Encodes the nodes' messages as checksummed binary frames, and decodes them. Each value has one byte string, and no other string decodes,
 * except that a report may also have a form that servers' logs have stored.
 *
 * <p>A frame is: version and kind (one byte), hub − sender (varint), the fields, CRC-32C over the seal and all of it. The seal is the
 * session's number xor a key: the node's key between the hub and a node, and the key of their members between two other
 * nodes. Numbers that follow from others
 * most of the time are written as differences: versions and acknowledged rounds from the message's round, increments' rounds likewise. In a
 * steady run a frame has at most 28 bytes besides its payloads (hub below 2^14 nodes, two streams, a million rounds).
 */
public final class FrameCodec {

    /** The most nodes that a run on a cluster may have: one control message names them all. */
    public static final int NODES_MAX = 4_000;

    /** A server's log stores the frames of reports, so these must stay readable in this version. */
    private static final int VERSION = 2;

    private static final int NOBODY = -1;
    private static final int KIND_BITS = 5;
    private static final Kind[] KINDS = Kind.values();

    private enum Kind {
        DOWNLINK,
        UPLINK,
        JOIN,
        WELCOME,
        EXCHANGE,
        GRANT,
        PEER_STATUS,
        BROKEN,
        ROUND_CLOSED,
        EVALUATED,
        INCIDENT,
        FINISHED,
        RECALL,
        RECOLLECTION,
        MEETING,
        PROGRESS,
        ASK,
        EVALUATION_REQUEST,
        EVALUATION_RESULT,
        EVALUATION_FAILURE,
        MODEL_FILE,
        WORKING,
        PART,
        CALL,
        REPLY,
        SCRIPT,
        UPDATE,
        UPDATED,
        FETCH,
        FILE_CHUNK,
        SEGMENT,
        /** The last kind that fits into a frame's first byte. */
        SLICES
    }

    /** A decoded frame: a message or a report, the other is null. */
    public record Envelope(int from, Message message, Report report) {}

    private final long session;
    private final int hub;
    private final long[] keys;
    private final AtomicLong segmented = new AtomicLong();
    /** See {@link NodeKeys#pairs}; empty if nodes send only to the hub. */
    private volatile List<Long> pairs = List.of();

    /**
     * @param session the run's number on its cluster, random
     * @param hub the largest node number
     */
    public FrameCodec(long session, int hub) {
        this(session, hub, node -> 0);
    }

    /** @param keys the keys of the nodes and the hub; 0 for a key that is not known here */
    public FrameCodec(long session, int hub, IntToLongFunction keys) {
        this.session = session;
        this.hub = hub;
        this.keys = IntStream.rangeClosed(0, hub).mapToLong(keys).toArray();
    }

    /** Gives a member's codec the keys of {@link NodeKeys#pairs}. */
    public void setPairKeys(List<Long> pairKeys) {
        pairs = List.copyOf(pairKeys);
    }

    /** The secret number that the checksum covers, besides the frame itself, between a node here and another node. */
    private long seal(int here, int other) {
        int node = Math.min(here, other);
        if (node < 0) {
            return session;
        }
        if (Math.max(here, other) == hub) {
            return session ^ keys[node];
        }
        List<Long> shared = pairs;
        return shared.isEmpty() ? session : session ^ shared.get(other);
    }

    /** A message to the hub. */
    public CompositeBuffer encode(int from, Message message) {
        return encode(from, hub, message);
    }

    /** A message that fits into one frame. */
    public CompositeBuffer encode(int from, int to, Message message) {
        return content(from, message, new FrameWriter()).sealed(seal(from, to));
    }

    /** A message of any length: one frame, or its {@link Segments}. */
    public List<CompositeBuffer> frames(int from, int to, Message message, int frameBytesMax) {
        return frames(from, to, content(from, message, new FrameWriter()), frameBytesMax);
    }

    /** Encodes a report of any length: one frame, or its {@link Segments}. */
    public List<CompositeBuffer> frames(int from, Report report, int frameBytesMax) {
        return frames(from, hub, content(from, report), frameBytesMax);
    }

    private List<CompositeBuffer> frames(int from, int to, FrameWriter content, int frameBytesMax) {
        if (content.length() + FrameWriter.CHECKSUM_BYTES <= frameBytesMax) {
            return List.of(content.sealed(seal(from, to)));
        }
        Supplier<FrameWriter> begin = () -> start(new FrameWriter(), Kind.SEGMENT, from);
        return Segments.cut(content, segmented.incrementAndGet(), frameBytesMax, begin).stream()
                .map(segment -> segment.sealed(seal(from, to)))
                .toList();
    }

    private FrameWriter content(int from, Message message, FrameWriter out) {
        switch (message) {
            case Message.Downlink downlink -> ServerFrames.downlink(downlink, start(out, Kind.DOWNLINK, from));
            case Message.Uplink uplink -> ServerFrames.uplink(uplink, start(out, Kind.UPLINK, from));
            case Message.Exchange exchange -> PeerFrames.exchange(exchange, start(out, Kind.EXCHANGE, from));
            case Message.Join join -> start(out, Kind.JOIN, from).fixed64(join.nonce());
            case Message.Welcome welcome -> {
                start(out, Kind.WELCOME, from).fixed64(welcome.nonce());
                out.varint(welcome.term()).varint(welcome.incarnation());
            }
            case Message.Grant grant -> PeerFrames.grant(grant, start(out, Kind.GRANT, from));
            case Message.PeerStatus status -> PeerFrames.status(status, start(out, Kind.PEER_STATUS, from));
            case Message.AsyncExchange meeting -> PeerFrames.meeting(meeting, start(out, Kind.MEETING, from));
            case Message.Ask ask -> PeerFrames.ask(ask, start(out, Kind.ASK, from));
            case Message.Progress progress -> PeerFrames.progress(progress, start(out, Kind.PROGRESS, from));
            case Message.Recall recall -> PeerFrames.recall(recall, start(out, Kind.RECALL, from));
            case Message.RecallReply held -> PeerFrames.recollection(held, start(out, Kind.RECOLLECTION, from));
            case Message.NodeFailure broken ->
                start(out, Kind.BROKEN, from).varint(broken.outcome().ordinal()).text(broken.reason());
            case Message.Heartbeat working ->
                start(out, Kind.WORKING, from).zigzag(working.round()).varint(working.nextHeartbeatNanos());
            case Message.EvaluationRequest request -> {
                start(out, Kind.EVALUATION_REQUEST, from)
                        .varint(request.round())
                        .floats(request.x());
                if (request.wide().length > 0) {
                    out.vector(request.wide());
                }
            }
            case Message.EvaluationResult result ->
                ReportFrames.result(result, start(out, Kind.EVALUATION_RESULT, from));
            case Message.Part part -> ReportFrames.part(part, start(out, Kind.PART, from));
            case Message.Update update -> ServerFrames.downlink(update.downlink(), start(out, Kind.UPDATE, from));
            case Message.Updated updated ->
                start(out, Kind.UPDATED, from).varint(updated.incarnation()).zigzag(updated.round());
            case Message.Halt halt -> PeerFrames.halt(halt.epoch(), halt.tick(), false, start(out, Kind.UPDATED, from));
            case Message.Halted halted ->
                PeerFrames.halt(halted.epoch(), halted.tick(), true, start(out, Kind.UPDATED, from));
            case Message.Fetch fetch ->
                start(out, Kind.FETCH, from).zigzag(fetch.round()).varint(fetch.index());
            case Message.FileChunk chunk -> {
                start(out, Kind.FILE_CHUNK, from)
                        .zigzag(chunk.round())
                        .varint(chunk.index())
                        .varint(chunk.count());
                out.blob(new Chunks(List.of(chunk.chunk())));
            }
            case Message.EvaluationFailure failure ->
                start(out, Kind.EVALUATION_FAILURE, from)
                        .varint(failure.round())
                        .text(failure.why());
            case Message.Call call -> {
                start(out, Kind.CALL, from).fixed64(call.id()).varint(call.peer());
                out.blob(call.request()).varint(call.index());
            }
            case Message.Reply reply -> {
                start(out, Kind.REPLY, from).fixed64(reply.id()).varint(reply.peer());
                out.varint((long) reply.count() - Message.Reply.PENDING)
                        .varint(reply.index())
                        .blob(reply.piece());
            }
            case SliceMessage ofSlices ->
                SliceFrames.write(ofSlices, start(out, Kind.SLICES, from), inner -> content(from, inner, out));
            default -> throw new IllegalArgumentException("no frame for " + message);
        }
        return out;
    }

    /** A report, on its way to the hub, or from the hub to the client. */
    public CompositeBuffer encode(int from, Report report) {
        return content(from, report).sealed(seal(from, hub));
    }

    private FrameWriter content(int from, Report report) {
        FrameWriter out = new FrameWriter();
        switch (report) {
            case Report.RoundClosed closed -> ReportFrames.closed(closed, start(out, Kind.ROUND_CLOSED, from));
            case Report.Evaluated evaluated -> ReportFrames.row(evaluated.row(), start(out, Kind.EVALUATED, from));
            case Report.Incident incident -> ReportFrames.incident(incident, start(out, Kind.INCIDENT, from));
            case Report.ModelFile model ->
                start(out, Kind.MODEL_FILE, from).varint(model.round()).blob(model.content());
            case Report.Finished finished -> ReportFrames.finished(finished, start(out, Kind.FINISHED, from));
            case Report.Script script -> ReportFrames.script(script, start(out, Kind.SCRIPT, from));
            default -> throw new IllegalArgumentException("no frame for " + report);
        }
        return out;
    }

    private FrameWriter start(FrameWriter out, Kind kind, int from) {
        return out.u8(VERSION << KIND_BITS | kind.ordinal()).varint(hub - from);
    }

    /** Decodes a frame to the hub or to the client. Invalid bytes cause no other exception than {@link DecodeException}. */
    public Envelope decode(CompositeBuffer frame) throws DecodeException {
        return decode(hub, frame);
    }

    /** Decodes a frame to node {@code to}. Invalid bytes cause no other exception than {@link DecodeException}. */
    public Envelope decode(int to, CompositeBuffer frame) throws DecodeException {
        return decode(to, frame, null);
    }

    /**
     * Decodes a frame that may be a segment.
     *
     * @param segments the segments that this receiver has collected so far
     * @return null if more segments are due
     */
    public Envelope decode(int to, CompositeBuffer frame, Segments segments) throws DecodeException {
        return decode(new FrameReader(seal(to, announcedSender(frame)), frame), segments, NOBODY);
    }

    /** @param sender of the segments that are read; {@link #NOBODY} for a frame */
    private Envelope decode(FrameReader in, Segments segments, int sender) throws DecodeException {
        int first = in.u8();
        if (first >>> KIND_BITS != VERSION) {
            throw new DecodeException("a frame of version " + (first >>> KIND_BITS) + ", not " + VERSION);
        }
        int kind = first & (1 << KIND_BITS) - 1;
        int distance = in.number();
        if (distance > hub || sender != NOBODY && sender != hub - distance) {
            throw new DecodeException("node " + (hub - distance) + " has sent a frame");
        }
        if (KINDS[kind] == Kind.SEGMENT && segments != null) {
            FrameReader whole = segments.add(hub - distance, in);
            return whole == null ? null : decode(whole, null, hub - distance);
        }
        Message message = message(KINDS[kind], hub - distance, in);
        Report report = message == null ? report(KINDS[kind], in) : null;
        in.end();
        return new Envelope(hub - distance, message, report);
    }

    /** The sender that a frame names, before its checksum is verified; the hub if it names none. */
    private int announcedSender(CompositeBuffer frame) {
        byte[] head = frame.toBytes(0, Math.min(frame.length(), 5));
        int distance = 0;
        for (int k = 1; k < head.length; k++) {
            distance |= (head[k] & 0x7F) << 7 * (k - 1);
            if (head[k] >= 0) {
                return distance <= hub ? hub - distance : hub;
            }
        }
        return hub;
    }

    /** The message inside another one. It begins as a frame does. */
    private Message inner(int from, FrameReader in) throws DecodeException {
        int first = in.u8();
        Kind kind = KINDS[first & (1 << KIND_BITS) - 1];
        boolean fits = first >>> KIND_BITS == VERSION && kind != Kind.SLICES && in.number() == hub - from;
        Message message = fits ? message(kind, from, in) : null;
        if (message == null) {
            throw new DecodeException("a slice's frame has no message of its sender");
        }
        return message;
    }

    /** Null for the kind of a report. */
    private Message message(Kind kind, int from, FrameReader in) throws DecodeException {
        return switch (kind) {
            case SLICES -> SliceFrames.read(in, () -> inner(from, in));
            case DOWNLINK -> ServerFrames.downlink(in);
            case UPLINK -> ServerFrames.uplink(in);
            case JOIN -> new Message.Join(in.fixed64());
            case WELCOME -> new Message.Welcome(in.fixed64(), in.number(), in.number());
            case EXCHANGE -> PeerFrames.exchange(in);
            case GRANT -> PeerFrames.grant(in);
            case PEER_STATUS -> PeerFrames.status(in);
            case MEETING -> PeerFrames.meeting(in);
            case ASK -> PeerFrames.ask(in);
            case PROGRESS -> PeerFrames.progress(in);
            case RECALL -> PeerFrames.recall(in);
            case RECOLLECTION -> PeerFrames.recollection(in);
            case BROKEN -> new Message.NodeFailure(in.choice(Report.Outcome.values()), in.text());
            case WORKING -> new Message.Heartbeat(in.zigzag(), in.varint());
            case EVALUATION_REQUEST -> evaluationRequest(in);
            case EVALUATION_RESULT -> ReportFrames.result(in);
            case EVALUATION_FAILURE -> new Message.EvaluationFailure(in.varint(), in.text());
            case PART -> ReportFrames.part(in);
            case UPDATE -> new Message.Update(ServerFrames.downlink(in));
            case UPDATED -> PeerFrames.updatedOrHalt(in);
            case FETCH -> new Message.Fetch(in.zigzag(), in.number());
            case FILE_CHUNK -> new Message.FileChunk(in.zigzag(), in.number(), in.number(), Chunks.Chunk.of(in.blob()));
            case SEGMENT -> throw new DecodeException("a segment where a whole message is due");
            case CALL -> new Message.Call(in.fixed64(), in.number(), in.blob(), in.number());
            case REPLY ->
                new Message.Reply(
                        in.fixed64(), in.number(), in.number() + Message.Reply.PENDING, in.number(), in.blob());
            case SCRIPT, MODEL_FILE, ROUND_CLOSED, EVALUATED, INCIDENT, FINISHED -> null;
        };
    }

    private static Report report(Kind kind, FrameReader in) throws DecodeException {
        return switch (kind) {
            case SCRIPT -> ReportFrames.script(in);
            case MODEL_FILE -> new Report.ModelFile(in.varint(), in.blob());
            case ROUND_CLOSED -> ReportFrames.closed(in);
            case EVALUATED -> new Report.Evaluated(ReportFrames.row(in));
            case INCIDENT -> ReportFrames.incident(in);
            case FINISHED -> ReportFrames.finished(in);
            default -> throw new IllegalArgumentException(kind + " is no report");
        };
    }

    /** A float64 model follows an empty float32 model, so that no other request needs a flag. */
    private static Message evaluationRequest(FrameReader in) throws DecodeException {
        Message.EvaluationRequest request = new Message.EvaluationRequest(in.varint(), in.floats());
        if (request.hasModel() || !in.hasMore()) {
            return request;
        }
        double[] wide = in.vector();
        if (wide.length == 0) {
            throw new DecodeException("an evaluation request has an empty float64 model");
        }
        return new Message.EvaluationRequest(request.round(), request.x(), wide);
    }
}
