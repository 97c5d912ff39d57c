package laconic.process.calibration;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import laconic.compress.Compressor;
import laconic.compress.ExponentialRounding;
import laconic.compress.Identity;
import laconic.compress.Size;
import laconic.compress.TopK;

/**
 * Continues a run whose automatic settings release 024cb729 began. Such a run sends Top-k of the whole model, and its members may be of
 * that release. The choice comes from this worker's file, or from another worker. If the run had not chosen yet, a default choice is used.
 */
public final class EarlierChoice implements RoundSettings {

    /** The steps, the ratio of Top-k, and whether the choice is final. */
    private static final int BYTES = Integer.BYTES + Double.BYTES + 1;

    private final int workers;
    private int steps = 4;
    private double ratio = 0.03;
    private boolean known;
    private int askedLast;

    public EarlierChoice(int workers) {
        this.workers = workers;
    }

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

    @Override
    public synchronized void onRound(Worker worker, Times times) {
        if (!known) {
            askedLast = (askedLast + 1) % workers;
            worker.call(askedLast, new byte[0]).thenAccept(this::adopt);
        }
    }

    /** The others wait for the choice of worker 0, so its choice is always final. */
    @Override
    public synchronized byte[] answer(int worker, byte[] argument) {
        return ByteBuffer.allocate(BYTES)
                .putInt(steps)
                .putDouble(ratio)
                .put((byte) (known || worker == 0 ? 1 : 0))
                .array();
    }

    @Override
    public void readStored(Path file) {
        try {
            adopt(Files.readAllBytes(file));
        } catch (IOException e) {
            // Without the file, the choice comes from another worker.
        }
    }

    private synchronized void adopt(byte[] choice) {
        if (!known && choice != null && choice.length == BYTES && choice[BYTES - 1] == 1) {
            ByteBuffer in = ByteBuffer.wrap(choice);
            steps = in.getInt();
            ratio = in.getDouble();
            known = true;
        }
    }
}
