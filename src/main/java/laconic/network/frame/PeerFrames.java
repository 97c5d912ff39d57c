package laconic.network.frame;

import java.util.Arrays;
import java.util.BitSet;
import laconic.compress.coding.DecodeException;
import laconic.node.Epoch;
import laconic.node.Message;
import laconic.replica.CatchUp;
import laconic.replica.Increment;

/** Encodes and decodes the gossip messages: those among peers, and those between peers and their coordinator. */
final class PeerFrames {

    private PeerFrames() {}

    static void status(Message.PeerStatus status, FrameWriter out) {
        out.varint(status.tick()).vector(status.model());
        out.varint(status.gossipBits()).varint(status.repeatedBits()).float64(status.theoryBits());
        out.zigzag(status.wireBytes()).varint(status.repairs()).varint(status.abandoned());
    }

    static void progress(Message.Progress progress, FrameWriter out) {
        status(progress.status(), out);
        out.varint(progress.lastAskNumber());
        out.varint((long) progress.lagMax() << 1 | (progress.paused() ? 1 : 0)).varint(progress.exchanges().length);
        Arrays.stream(progress.exchanges()).forEach(out::varint);
    }

    static void exchange(Message.Exchange exchange, FrameWriter out) {
        out.varint(exchange.epoch());
        offer(exchange.offer(), out);
        out.zigzag(exchange.offer().version() - exchange.acknowledged()).fixed64(exchange.digest());
    }

    /** Writes an edge's offer. The increments' rounds are not sent: they follow from the first version. */
    private static void offer(CatchUp offer, FrameWriter out) {
        if (offer instanceof CatchUp.Replay replay) {
            out.varint((long) replay.increments().size() << 1).varint(replay.from());
            long round = replay.from();
            for (Increment increment : replay.increments()) {
                CatchUpFrames.increment(round++, increment, out);
            }
        } else {
            CatchUpFrames.snapshot(0, (CatchUp.Snapshot) offer, out);
        }
    }

    static void meeting(Message.AsyncExchange meeting, FrameWriter out) {
        out.varint(meeting.epoch()).varint(meeting.number());
        offer(meeting.offer(), out);
        out.fixed64(meeting.digest());
    }

    static void recall(Message.Recall recall, FrameWriter out) {
        out.varint((long) recall.epoch() << 1 | (recall.whole() ? 1 : 0));
    }

    static void recollection(Message.RecallReply held, FrameWriter out) {
        out.varint(held.epoch()).varint(held.version()).fixed64(held.digest()).vector(held.state());
    }

    /** The first epoch, which most runs never leave, is encoded as its number alone. */
    static void grant(Message.Grant grant, FrameWriter out) {
        Epoch epoch = grant.epoch();
        out.varint(grant.tick()).varint(epoch.number());
        if (epoch.number() > 0) {
            out.varint(epoch.tick()).float64(epoch.scale()).varint(epoch.processes().length);
            Arrays.stream(epoch.processes()).forEach(out::zigzag);
            set(epoch.returning(), out);
        } else {
            out.varint(epoch.processes().length);
        }
        set(grant.lost(), out);
    }

    static void ask(Message.Ask ask, FrameWriter out) {
        out.varint(ask.number() << 1 | (ask.rest() ? 1 : 0));
        grant(ask.grant(), out);
    }

    /** A frame's first byte has no room for another kind. So a halt is a {@link Message.Updated} with a further byte. */
    static void halt(int epoch, long tick, boolean isReply, FrameWriter out) {
        out.varint(epoch).zigzag(tick).u8(isReply ? 1 : 0);
    }

    static Message updatedOrHalt(FrameReader in) throws DecodeException {
        int number = in.number();
        long round = in.zigzag();
        if (!in.hasMore()) {
            return new Message.Updated(number, round);
        }
        return switch (in.u8()) {
            case 0 -> new Message.Halt(number, round);
            case 1 -> new Message.Halted(number, round);
            default -> throw new DecodeException("a frame is neither a halt nor its reply");
        };
    }

    static void set(BitSet set, FrameWriter out) {
        out.blob(set.toByteArray());
    }

    static Message.PeerStatus status(FrameReader in) throws DecodeException {
        return new Message.PeerStatus(
                in.varint(),
                in.vector(),
                in.varint(),
                in.varint(),
                in.float64(),
                in.zigzag(),
                in.varint(),
                in.varint());
    }

    static Message.Progress progress(FrameReader in) throws DecodeException {
        Message.PeerStatus status = status(in);
        long requestNumber = in.varint();
        int both = in.number();
        return new Message.Progress(status, requestNumber, (both & 1) == 1, both >>> 1, in.longs(in::varint));
    }

    private static CatchUp edgeOffer(FrameReader in) throws DecodeException {
        int shape = in.number();
        if ((shape & 1) == 0) {
            long from = in.varint();
            return new CatchUp.Replay(from, CatchUpFrames.increments(shape >>> 1, from, 1, in));
        }
        return CatchUpFrames.snapshot(shape, -in.zigzag(), 0, in);
    }

    static Message.Exchange exchange(FrameReader in) throws DecodeException {
        int epoch = in.number();
        CatchUp offer = edgeOffer(in);
        return new Message.Exchange(epoch, offer, offer.version() - in.zigzag(), in.fixed64());
    }

    static Message.AsyncExchange meeting(FrameReader in) throws DecodeException {
        return new Message.AsyncExchange(in.number(), in.varint(), edgeOffer(in), in.fixed64());
    }

    static Message.Recall recall(FrameReader in) throws DecodeException {
        int both = in.number();
        return new Message.Recall(both >>> 1, (both & 1) == 1);
    }

    static Message.RecallReply recollection(FrameReader in) throws DecodeException {
        return new Message.RecallReply(in.number(), in.varint(), in.fixed64(), in.vector());
    }

    static Message.Ask ask(FrameReader in) throws DecodeException {
        long both = in.varint();
        return new Message.Ask(both >>> 1, (both & 1) == 1, grant(in));
    }

    static Message.Grant grant(FrameReader in) throws DecodeException {
        long tick = in.varint();
        int number = in.number();
        if (number == 0) {
            int n = in.number();
            if (n > FrameCodec.NODES_MAX) {
                throw new DecodeException("an epoch of " + n + " peers");
            }
            return new Message.Grant(tick, Epoch.first(n), set(n, in));
        }
        long begins = in.varint();
        double scale = in.float64();
        long[] processes = in.longs(in::zigzag);
        BitSet returning = set(processes.length, in);
        Epoch epoch = new Epoch(number, begins, scale, processes, returning);
        return new Message.Grant(tick, epoch, set(processes.length, in));
    }

    static BitSet set(int n, FrameReader in) throws DecodeException {
        byte[] bytes = in.blob();
        BitSet set = BitSet.valueOf(bytes);
        if (set.length() > n || bytes.length > 0 && bytes[bytes.length - 1] == 0) {
            throw new DecodeException("a set of peers beyond " + n + ", or one that is too long");
        }
        return set;
    }
}
