package laconic.network.frame;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import laconic.compress.coding.DecodeException;
import laconic.math.Ranges;
import laconic.replica.CatchUp;
import laconic.replica.Increment;

/** Encodes and decodes the update that brings a replica to the writer's version: missing increments, or the whole state. */
final class CatchUpFrames {

    /** The shape of a snapshot in float32. One in float64 has the shape 1, or 3 with its newest increment. */
    private static final int FLOAT32 = 5;

    private CatchUpFrames() {}

    static void snapshot(long round, CatchUp.Snapshot snapshot, FrameWriter out) {
        if (snapshot.float32()) {
            double[] state = snapshot.state();
            out.varint(FLOAT32)
                    .zigzag(round - snapshot.version())
                    .floats(Ranges.of(state).floats(0, state.length));
            return;
        }
        boolean newest = snapshot.newest() != null;
        out.varint(newest ? 3 : 1).zigzag(round - snapshot.version()).vector(snapshot.state());
        if (newest) {
            increment(round, snapshot.newest(), out);
        }
    }

    static void increment(long reference, Increment increment, FrameWriter out) {
        out.zigzag(reference - increment.round()).blob(increment.bytes());
    }

    static CatchUp.Snapshot snapshot(int shape, long version, long round, FrameReader in) throws DecodeException {
        if (shape == FLOAT32) {
            float[] floats = in.floats();
            double[] state = new double[floats.length];
            Arrays.setAll(state, j -> floats[j]);
            return new CatchUp.Snapshot(version, state, null, true);
        }
        if (shape > 3) {
            throw new DecodeException("a snapshot with " + (shape >>> 1) + " increments");
        }
        double[] state = in.vector();
        return new CatchUp.Snapshot(version, state, shape == 3 ? increment(round, in) : null);
    }

    /** @param stride by how much the expected round grows from one increment to the next */
    static List<Increment> increments(int count, long reference, int stride, FrameReader in) throws DecodeException {
        List<Increment> increments = new ArrayList<>();
        for (int k = 0; k < count; k++) {
            increments.add(increment(reference + (long) stride * k, in));
        }
        return increments;
    }

    static Increment increment(long reference, FrameReader in) throws DecodeException {
        return new Increment(reference - in.zigzag(), in.blob());
    }
}
