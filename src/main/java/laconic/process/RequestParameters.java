package laconic.process;

import java.lang.invoke.VarHandle;
import java.util.Arrays;
import laconic.process.vector.Parameters;

/** The parameters of a request to a script. Another thread may {@link #copy} them while the worker overwrites them. */
final class RequestParameters implements Parameters {

    private final Parameters point;
    /** The backing array; null if the worker's replica is read directly. */
    private final float[] array;

    private volatile boolean overwritten;

    private RequestParameters(Parameters point, float[] array) {
        this.point = point;
        this.array = array;
    }

    /** A view of a point that stays as it is until the step ends. */
    static RequestParameters view(Parameters point) {
        return new RequestParameters(point, null);
    }

    /** @param spare the parameters of a finished request, whose array is reused; null for none */
    static RequestParameters copyOf(Parameters point, int dimension, RequestParameters spare) {
        if (spare != null) {
            spare.overwritten = true;
        }
        float[] x = spare == null || spare.array == null ? new float[dimension] : spare.array;
        point.read(0, dimension, x, 0);
        return new RequestParameters(Parameters.of(x), x);
    }

    void onStepEnded() {
        overwritten |= array == null;
    }

    /** Whether these copied parameters have the values of a point. */
    boolean equalsPoint(Parameters x) {
        float[] block = new float[Math.min(array.length, VectorTransfer.BLOCK)];
        for (int from = 0; from < array.length; from += block.length) {
            int count = Math.min(block.length, array.length - from);
            x.read(from, count, block, 0);
            if (!Arrays.equals(block, 0, count, array, from, from + count)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void read(int from, int count, float[] into, int at) {
        point.read(from, count, into, at);
    }

    @Override
    public Parameters copy(int dimension) {
        Parameters copy = overwritten ? null : point.copy(dimension);
        VarHandle.acquireFence();
        return overwritten ? null : copy;
    }
}
