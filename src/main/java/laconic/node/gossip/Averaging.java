package laconic.node.gossip;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.Sink;
import laconic.compress.coding.Source;
import laconic.math.Ranges;
import laconic.math.Span;
import laconic.math.StateVector;
import laconic.math.Vectors;
import laconic.node.gossip.PeerCalls.Averaged;
import laconic.node.gossip.PeerCalls.MeanPart;
import laconic.replica.Replica;

/**
 * One peer's work in one attempt at the peers' mean, between two ticks. The model travels part by part along a {@link MeanTree}.
 *
 * <p>On the way <b>up</b> each peer fetches its children's means, and adds its own model. The root rounds the whole mean to a {@link Lattice}.
 * On the way <b>down</b> each peer fetches that from its parent, and overwrites its model. The reference of each message is its sender's x̂.
 */
final class Averaging {

    /** The rounding error is then a tenth of the peers' distance, and an entry takes about four bits. */
    private static final double STEP_SHARE = 1 / 3.0;

    /** A model with so few entries costs no time, and gets a mean that is nearly exact. */
    private static final int SMALL = 1 << 14;

    private static final double STEP_SHARE_OF_SMALL = 0x1p-20;

    /** With so many parts, the levels of the tree work at the same time. */
    private static final int PARTS = 8;

    private static final int PART_MIN = 1 << 13;
    private static final int PART_USUAL = 1 << 19;

    /** Each part costs two or three round trips. So a large model has longer parts, whose buffers take at most half a byte an entry. */
    private static final int PARTS_OF_LARGE = 64;

    private static final int PART_MAX = 1 << 21;

    /** The mean of so many peers' models in a part. */
    private record Mean(int peers, double[] values) {}

    final MeanTree tree;
    private final Peer<?> node;
    private final PeerCalls calls;
    private final StateVector model;
    private final boolean counts;
    private final List<Integer> children;
    private final int partLength;

    /** By part, its steps, once the model has its common values. */
    private final List<PeerReply<float[]>> written;

    private final PeerReply<Averaged> result = new PeerReply<>();

    private final Buffer ofModel = new Buffer();

    /** Has a message's reference, and after decoding its values. */
    private final Buffer ofMessage = new Buffer();

    /** For even and odd parts, because one mean is gathered ahead. */
    private final List<Buffer> ofMeans = List.of(new Buffer(), new Buffer());

    /** The part whose mean is asked for next, and that mean. It is gathered ahead. */
    private int nextPart;

    private PeerReply<Mean> nextMean;
    private boolean hasBegun;
    private double distance;
    private double moved;

    Averaging(MeanTree tree, Peer<?> node, PeerCalls calls) {
        this.tree = tree;
        this.node = node;
        this.calls = calls;
        model = node.half.state();
        counts = tree.counted().contains(node.peer) && !node.lacksModel;
        children = tree.children(node.peer);
        int longest = Math.clamp(model.length() / PARTS_OF_LARGE, PART_USUAL, PART_MAX);
        int wanted = Math.clamp(model.length() / PARTS + 1, PART_MIN, longest);
        partLength = (wanted + Lattice.BLOCK - 1) / Lattice.BLOCK * Lattice.BLOCK;
        written = Stream.generate(PeerReply<float[]>::new)
                .limit((model.length() - 1) / partLength + 1)
                .toList();
    }

    /** Gives the model its common values. The result is null after a failure, which may leave some parts common. */
    PeerReply<Averaged> run() {
        if (!hasBegun) {
            hasBegun = true;
            boolean isAlone = parent() == MeanTree.NOBODY && children.isEmpty();
            if (isAlone) {
                finishAlone();
            } else {
                fetch(0);
            }
        }
        return result;
    }

    /** Nothing is written from now on, and all who wait for this peer get null. */
    void cancel() {
        result.complete(null);
        written.forEach(each -> each.complete(null));
    }

    private int parent() {
        return tree.parents().get(node.peer);
    }

    private Span span(int part) {
        return new Span(part * partLength, (int) Math.min(model.length(), (part + 1L) * partLength));
    }

    private void finishAlone() {
        Ranges.of(List.of(model)).each(0, model.length(), (array, from, count, at) -> {
            for (int j = from; j < from + count; j++) {
                moved += array[j] * array[j];
            }
        });
        result.complete(counts ? averaged() : null);
    }

    private Averaged averaged() {
        return new Averaged(counts, distance, moved, Ranges.of(List.of(model)).digest(0));
    }

    private void fetch(int part) {
        PeerReply<Lattice> common = parent() == MeanTree.NOBODY
                ? takeMean(part).map(mean -> mean.peers == 0 ? null : rounded(part, mean))
                : ask(parent(), part, false).map(bytes -> decode(parent(), part, new Source(bytes)));
        common.whenDone(() -> {
            if (common.value() == null) {
                cancel();
            } else if (!result.isDone()) {
                write(part, common.value());
            }
        });
    }

    private void write(int part, Lattice common) {
        Span span = span(part);
        distance += Vectors.squaredDistance(ofModel.read(model, part), common.values());
        moved += Vectors.squaredNorm(common.values());
        if (node.broken == null) { // A script that has left merges nothing.
            node.steps.beforeChange(model, span);
        }
        model.write(span.from(), span.length(), common.values(), 0);
        written.get(part).complete(common.steps());
        if (part + 1 < written.size()) {
            fetch(part + 1);
        } else {
            result.complete(averaged());
        }
    }

    /** The reply to a parent or a child. */
    PeerReply<byte[]> answer(MeanPart request) {
        int part = request.part();
        if (part < 0 || part >= written.size()) {
            return PeerReply.of(null);
        }
        if (!request.isUp()) {
            return written.get(part)
                    .map(steps -> encode(new Lattice(ofModel.read(model, part), steps), request, new Sink()));
        }
        return takeMean(part).map(mean -> {
            Sink out = new Sink();
            out.varint(mean.peers);
            return mean.peers == 0 ? out.toBytes() : encode(rounded(part, mean), request, out);
        });
    }

    /** The parts must be taken in their order. */
    private PeerReply<Mean> takeMean(int part) {
        if (part != nextPart || result.isDone()) {
            return PeerReply.of(null);
        }
        PeerReply<Mean> mean = nextMean == null ? gather(part) : nextMean;
        nextMean = ++nextPart < written.size() ? mean.then(done -> gather(part + 1)) : null;
        return mean;
    }

    /** The children are asked at once, and added in their order. */
    private PeerReply<Mean> gather(int part) {
        PeerReply<Mean> mean =
                PeerReply.of(new Mean(counts ? 1 : 0, ofMeans.get(part % 2).read(model, part)));
        for (int child : children) {
            PeerReply<byte[]> reply = ask(child, part, true);
            mean = mean.then(before -> reply.map(bytes -> plus(before, child, part, new Source(bytes))));
        }
        return mean;
    }

    private Mean plus(Mean before, int child, int part, Source in) {
        int peers;
        try {
            peers = in.varint();
        } catch (DecodeException e) {
            return null;
        }
        if (peers == 0) {
            return before;
        }
        Lattice theirs = decode(child, part, in);
        if (theirs == null) {
            return null;
        }
        double share = (double) peers / (before.peers + peers);
        for (int j = 0; j < before.values.length; j++) {
            before.values[j] = (1 - share) * before.values[j] + share * theirs.values()[j];
        }
        return new Mean(before.peers + peers, before.values);
    }

    private Lattice rounded(int part, Mean mean) {
        // The x̂ of a peer that does not count may be far away.
        boolean isFine = model.length() <= SMALL || !counts;
        return Lattice.round(
                mean.values,
                ofMessage.read(node.own.state(), part),
                isFine ? STEP_SHARE_OF_SMALL : STEP_SHARE,
                model.isPacked());
    }

    private PeerReply<byte[]> ask(int other, int part, boolean isUp) {
        Replica copy = node.copyOf(other);
        return calls.meanPart(other, new MeanPart(tree, part, isUp, copy == null ? null : copy.digest()));
    }

    /** Where the graph changes, the asker's copy of x̂ may be old. The reference is then zero, which costs about five more bits an entry. */
    private byte[] encode(Lattice values, MeanPart request, Sink out) {
        boolean hasCopy = request.heldDigest() != null && request.heldDigest() == node.own.digest();
        out.u8(hasCopy ? 1 : 0);
        values.encode(reference(hasCopy ? node.own : null, request.part()), out);
        return out.toBytes();
    }

    /** Null for bytes that are no part. */
    private Lattice decode(int other, int part, Source in) {
        try {
            return Lattice.decode(reference(in.u8() == 1 ? node.copyOf(other) : null, part), in);
        } catch (DecodeException e) {
            return null;
        }
    }

    private double[] reference(Replica shown, int part) {
        return shown == null ? ofMessage.zeros(part) : ofMessage.read(shown.state(), part);
    }

    /** An array that serves one part after the other. New arrays would add half to the heap before Java collects them. */
    private final class Buffer {
        private double[] values = new double[0];

        double[] read(StateVector vector, int part) {
            fit(part);
            vector.read(span(part).from(), values.length, values, 0);
            return values;
        }

        double[] zeros(int part) {
            fit(part);
            Arrays.fill(values, 0);
            return values;
        }

        private void fit(int part) {
            if (values.length != span(part).length()) {
                values = new double[span(part).length()];
            }
        }
    }
}
