package laconic.script.vector;

import java.util.Arrays;
import laconic.compress.coding.DecodeException;
import laconic.compress.coding.StateReader;
import laconic.compress.coding.StateWriter;
import laconic.replica.Local;

/**
 * A worker's float32 state between steps, such as momentum, whose update is committed only if the step counts. It works like a
 * {@link Local}, and has the same checkpoint format.
 */
public final class StepState {

    private float[] committed;
    private float[] next;
    private boolean written;
    private boolean known;

    public StepState(int length) {
        committed = new float[length];
        next = new float[length];
    }

    /** Copies the committed value to {@code into}, and returns that array. */
    public float[] committed(float[] into) {
        System.arraycopy(committed, 0, into, 0, committed.length);
        return into;
    }

    /** Sets the provisional value after this step. */
    public void next(float[] state) {
        System.arraycopy(state, 0, next, 0, next.length);
        written = true;
    }

    /** Commits the provisional value if the step counts, else discards it. */
    public void settle(boolean counts) {
        if (counts && written) {
            float[] held = committed;
            committed = next;
            next = held;
            known = true;
        }
        written = false;
    }

    public void save(StateWriter out) {
        out.flag(known).vector(doubles(committed)).flag(written);
        if (written) {
            out.vector(doubles(next));
        }
    }

    public void load(StateReader in) throws DecodeException {
        known = in.flag();
        committed = read(in);
        written = in.flag();
        if (written) {
            next = read(in);
        }
    }

    private static double[] doubles(float[] numbers) {
        double[] exact = new double[numbers.length];
        Arrays.setAll(exact, j -> numbers[j]);
        return exact;
    }

    private float[] read(StateReader in) throws DecodeException {
        double[] numbers = new double[committed.length];
        in.vector(numbers);
        float[] read = new float[numbers.length];
        for (int j = 0; j < read.length; j++) {
            read[j] = (float) numbers[j];
        }
        return read;
    }
}
