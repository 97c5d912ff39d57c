package laconic.compress;

import laconic.math.FloatSource;
import laconic.math.ParallelPasses;

/** A float32 residual for one message. An encoder may subtract what it sends at once, while those entries are in the processor's cache. */
public final class Unsent implements FloatSource {

    final float[] entries;
    boolean isSubtracted;

    public Unsent(float[] entries) {
        this.entries = entries;
    }

    @Override
    public void read(int from, int count, float[] into, int at) {
        System.arraycopy(entries, from, into, at, count);
    }

    /** Subtracts the message that was made of this vector, unless its encoder has done so. */
    public void subtract(Payload message) {
        if (!isSubtracted && message.bits() > 0) {
            Payload parts = message.inParts();
            ParallelPasses.inBlocks(parts.span(), (from, to) -> parts.addTo(entries, from, -1, from, to));
        }
    }
}
