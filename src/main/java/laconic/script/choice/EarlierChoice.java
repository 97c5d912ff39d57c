package laconic.script.choice;

import java.nio.ByteBuffer;
import laconic.compress.Compressor;
import laconic.compress.ExponentialRounding;
import laconic.compress.Identity;
import laconic.compress.Size;
import laconic.compress.TopK;

/**
 * Continues a run whose automatic settings release 024cb729 began. Such a run sends Top-k of the whole model.
 * The choice comes from this worker's file, or from another worker. If the run had not chosen yet, a default choice is used.
 */
public final class EarlierChoice implements RoundSettings {

    /** The steps, the ratio of Top-k, and whether the choice is final. */
    private static final int BYTES = Integer.BYTES + Double.BYTES + 1;

    private int steps = 4;
    private double ratio = 0.03;
    private byte[] stored;

    @Override
    public synchronized int steps(long round) {
        return steps;
    }

    @Override
    public int fragments(long round) {
        return 1;
    }

    @Override
    public synchronized Compressor compressor(long round) {
        return ratio == 1 ? new Identity() : new TopK(Size.ratio(ratio)).then(ExponentialRounding.biased(2));
    }

    /** The file of the choice; null if that is not known. */
    public synchronized byte[] stored() {
        return stored;
    }

    public synchronized void adopt(byte[] choice) {
        if (stored == null && choice != null && choice.length == BYTES && choice[BYTES - 1] == 1) {
            ByteBuffer in = ByteBuffer.wrap(choice);
            steps = in.getInt();
            ratio = in.getDouble();
            stored = choice;
        }
    }
}
