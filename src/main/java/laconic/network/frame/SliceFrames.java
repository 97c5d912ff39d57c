package laconic.network.frame;

import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import laconic.compress.coding.DecodeException;
import laconic.node.Message;
import laconic.node.SliceMessage;

/** Encodes and decodes {@link SliceMessage}s, used where servers share a model. All have one frame kind, and begin with a type byte. */
final class SliceFrames {

    private enum Kind {
        ADDRESSED,
        ASSIGNMENT,
        STATUS,
        AHEAD,
        FREEZING_ASSIGNMENT,
        PRESENCE,
        TRANSFER,
        ADDRESSED_TRANSFER
    }

    private enum TransferKind {
        RANGES_REQUEST,
        RANGES_REPLY,
        RESIDUAL,
        RESIDUAL_REPLY
    }

    private SliceFrames() {}

    /** @param inner writes the message inside an {@link SliceMessage.Addressed} */
    static void write(SliceMessage message, FrameWriter out, Consumer<Message> inner) {
        switch (message) {
            case SliceMessage.Addressed addressed -> {
                Kind kind =
                        addressed.message() instanceof SliceMessage.Transfer ? Kind.ADDRESSED_TRANSFER : Kind.ADDRESSED;
                out.varint(kind.ordinal()).varint(addressed.slice()).varint(addressed.term());
                if (addressed.message() instanceof SliceMessage.Transfer transfer) {
                    transfer(transfer, out);
                } else {
                    inner.accept(addressed.message());
                }
            }
            case SliceMessage.Transfer transfer -> transfer(transfer, out.varint(Kind.TRANSFER.ordinal()));
            case SliceMessage.Presence presence ->
                out.varint(Kind.PRESENCE.ordinal()).varint(presence.number()).varint(presence.takesPart() ? 1 : 0);
            case SliceMessage.Assignment assignment -> {
                Kind kind = assignment.frozen().isEmpty() ? Kind.ASSIGNMENT : Kind.FREEZING_ASSIGNMENT;
                out.varint(kind.ordinal()).varint(assignment.number()).zigzag(assignment.round());
                out.varint(assignment.processes().size());
                assignment.processes().forEach(out::zigzag);
                PeerFrames.set(assignment.reachable(), out);
                out.varint(assignment.hosts().size());
                assignment.hosts().forEach(host -> out.varint(host.worker()).varint(host.term()));
                if (kind == Kind.FREEZING_ASSIGNMENT) {
                    PeerFrames.set(assignment.frozen(), out);
                }
            }
            case SliceMessage.Status status -> {
                out.varint(Kind.STATUS.ordinal())
                        .varint(status.number())
                        .varint(status.slices().size());
                status.slices()
                        .forEach(each -> out.zigzag(each.replicaRound())
                                .varint(each.live() ? 1 : 0)
                                .zigzag(each.serverRound()));
            }
            case SliceMessage.Ahead ahead ->
                out.varint(Kind.AHEAD.ordinal()).varint(ahead.number()).zigzag(ahead.round());
        }
    }

    private static void transfer(SliceMessage.Transfer transfer, FrameWriter out) {
        switch (transfer) {
            case SliceMessage.RangesRequest request -> {
                out.varint(TransferKind.RANGES_REQUEST.ordinal()).varint(request.number());
                out.varint(request.incarnation())
                        .varint(request.held())
                        .varint(request.versions().size());
                request.versions().forEach(out::varint);
            }
            case SliceMessage.RangesReply reply ->
                ServerFrames.downlink(
                        reply.downlink(),
                        out.varint(TransferKind.RANGES_REPLY.ordinal()).varint(reply.number()));
            case SliceMessage.Residual residual ->
                out.varint(TransferKind.RESIDUAL.ordinal())
                        .varint(residual.index())
                        .floats(residual.values());
            case SliceMessage.ResidualReply reply ->
                out.varint(TransferKind.RESIDUAL_REPLY.ordinal()).varint(reply.count());
        }
    }

    /** @param inner reads the message inside an {@link SliceMessage.Addressed} */
    static SliceMessage read(FrameReader in, FrameReader.Item<Message> inner) throws DecodeException {
        return switch (in.choice(Kind.values())) {
            case ADDRESSED -> new SliceMessage.Addressed(in.number(), in.number(), inner.read());
            case ADDRESSED_TRANSFER -> new SliceMessage.Addressed(in.number(), in.number(), transfer(in));
            case TRANSFER -> transfer(in);
            case PRESENCE -> new SliceMessage.Presence(in.varint(), flag(in));
            case ASSIGNMENT -> assignment(false, in);
            case FREEZING_ASSIGNMENT -> assignment(true, in);
            case STATUS ->
                new SliceMessage.Status(
                        in.varint(), in.list(3, () -> new SliceMessage.Holding(in.zigzag(), flag(in), in.zigzag())));
            case AHEAD -> new SliceMessage.Ahead(in.varint(), in.zigzag());
        };
    }

    private static SliceMessage transfer(FrameReader in) throws DecodeException {
        return switch (in.choice(TransferKind.values())) {
            case RANGES_REQUEST ->
                new SliceMessage.RangesRequest(in.varint(), in.number(), in.number(), in.list(1, in::varint));
            case RANGES_REPLY -> new SliceMessage.RangesReply(in.varint(), ServerFrames.downlink(in));
            case RESIDUAL -> new SliceMessage.Residual(in.number(), in.floats());
            case RESIDUAL_REPLY -> new SliceMessage.ResidualReply(in.number());
        };
    }

    private static boolean flag(FrameReader in) throws DecodeException {
        int flag = in.number();
        if (flag > 1) {
            throw new DecodeException("a flag of " + flag);
        }
        return flag == 1;
    }

    private static SliceMessage assignment(boolean freezes, FrameReader in) throws DecodeException {
        long number = in.varint();
        long round = in.zigzag();
        List<Long> processes = in.list(1, in::zigzag);
        BitSet reachable = PeerFrames.set(processes.size(), in);
        List<SliceMessage.Host> hosts = in.list(2, () -> new SliceMessage.Host(in.number(), in.number()));
        BitSet frozen = freezes ? PeerFrames.set(hosts.size(), in) : new BitSet();
        if (freezes && frozen.isEmpty()) {
            throw new DecodeException("an assignment that freezes no slice");
        }
        return new SliceMessage.Assignment(number, round, reachable, processes, hosts, frozen);
    }
}
