package laconic.compat;

import java.nio.ByteBuffer;
import java.util.Optional;
import laconic.compress.Compressor;
import laconic.compress.ExponentialRounding;
import laconic.compress.Identity;
import laconic.compress.Size;
import laconic.compress.TopK;

/** The automatic settings of release 024cb729: Top-k of the whole model, after so many steps. */
public record TopKChoice(int steps, double ratio) {

    /** For a run that had not chosen yet. */
    public static final TopKChoice DEFAULT = new TopKChoice(4, 0.03);

    /** The steps, the ratio of Top-k, and whether the choice is final. */
    private static final int BYTES = Integer.BYTES + Double.BYTES + 1;

    /** Empty for null, and for a file without a final choice. */
    public static Optional<TopKChoice> read(byte[] file) {
        if (file == null || file.length != BYTES || file[BYTES - 1] != 1) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(file);
        return Optional.of(new TopKChoice(in.getInt(), in.getDouble()));
    }

    public Compressor compressor() {
        return ratio == 1 ? new Identity() : new TopK(Size.ratio(ratio)).then(ExponentialRounding.biased(2));
    }
}
