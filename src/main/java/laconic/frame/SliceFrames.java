package laconic.frame;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import laconic.coding.DecodeException;
import laconic.node.Message;
import laconic.node.SliceMessage;

/** Encodes and decodes {@link SliceMessage}s, used where servers share a model. All have one frame kind, and begin with a type byte. */
final class SliceFrames {

    private enum Kind {
        ADDRESSED,
        ASSIGNMENT,
        STATUS,
        AHEAD
    }

    /** Reads the message inside an {@link SliceMessage.Addressed}. */
    @FunctionalInterface
    interface Inner {
        Message read() throws DecodeException;
    }

    private SliceFrames() {}

    /** @param inner writes the message inside an {@link SliceMessage.Addressed} */
    static void write(SliceMessage message, FrameWriter out, Consumer<Message> inner) {
        if (message instanceof SliceMessage.Addressed addressed) {
            out.varint(Kind.ADDRESSED.ordinal()).varint(addressed.slice()).varint(addressed.term());
            inner.accept(addressed.message());
        } else if (message instanceof SliceMessage.Assignment assignment) {
            out.varint(Kind.ASSIGNMENT.ordinal()).varint(assignment.number()).zigzag(assignment.round());
            out.varint(assignment.processes().size());
            assignment.processes().forEach(out::zigzag);
            PeerFrames.set(assignment.reachable(), out);
            out.varint(assignment.hosts().size());
            assignment.hosts().forEach(host -> out.varint(host.worker()).varint(host.term()));
        } else if (message instanceof SliceMessage.Status status) {
            out.varint(Kind.STATUS.ordinal())
                    .varint(status.number())
                    .varint(status.slices().size());
            status.slices().forEach(each -> out.zigzag(each.replicaRound())
                    .varint(each.live() ? 1 : 0)
                    .zigzag(each.serverRound()));
        } else if (message instanceof SliceMessage.Ahead ahead) {
            out.varint(Kind.AHEAD.ordinal()).varint(ahead.number()).zigzag(ahead.round());
        }
    }

    static SliceMessage read(FrameReader in, Inner inner) throws DecodeException {
        return switch (in.choice(Kind.values())) {
            case ADDRESSED -> new SliceMessage.Addressed(in.number(), in.number(), inner.read());
            case ASSIGNMENT -> assignment(in);
            case STATUS -> status(in);
            case AHEAD -> new SliceMessage.Ahead(in.varint(), in.zigzag());
        };
    }

    private static SliceMessage assignment(FrameReader in) throws DecodeException {
        long number = in.varint();
        long round = in.zigzag();
        List<Long> processes = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            processes.add(in.zigzag());
        }
        BitSet reachable = PeerFrames.set(processes.size(), in);
        List<SliceMessage.Host> hosts = new ArrayList<>();
        for (int left = in.count(2); left > 0; left--) {
            hosts.add(new SliceMessage.Host(in.number(), in.number()));
        }
        return new SliceMessage.Assignment(number, round, reachable, processes, hosts);
    }

    private static SliceMessage status(FrameReader in) throws DecodeException {
        long number = in.varint();
        List<SliceMessage.Holding> slices = new ArrayList<>();
        for (int left = in.count(3); left > 0; left--) {
            long replicaRound = in.zigzag();
            int live = in.number();
            if (live > 1) {
                throw new DecodeException("a flag of " + live);
            }
            slices.add(new SliceMessage.Holding(replicaRound, live == 1, in.zigzag()));
        }
        return new SliceMessage.Status(number, slices);
    }
}
