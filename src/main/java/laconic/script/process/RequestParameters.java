package laconic.script.process;

import java.lang.invoke.VarHandle;
import java.util.Arrays;
import laconic.math.Ranges;
import laconic.script.vector.Parameters;
import laconic.script.vector.Precision;

/** The parameters of a request to a script. Another thread may read them while the worker overwrites them. */
final class RequestParameters implements Parameters {

    private final Parameters point;
    /** The backing array of a float32 copy, which a later request may reuse; else null. */
    private final float[] array;

    private final boolean isView;

    private volatile boolean overwritten;

    private RequestParameters(Parameters point, float[] array, boolean isView) {
        this.isView = isView;
        this.point = point;
        this.array = array;
    }

    /** A view of a point that stays as it is until the step ends. */
    static RequestParameters view(Parameters point) {
        return new RequestParameters(point, null, true);
    }

    /** @param spare the parameters of a finished request, whose array is reused; null for none */
    static RequestParameters copyOf(Parameters point, int dimension, RequestParameters spare) {
        if (point.precision() == Precision.FLOAT64) {
            double[] wide = new double[dimension];
            point.read(0, dimension, wide, 0);
            return new RequestParameters(Parameters.of(Ranges.of(wide)), null, false);
        }
        if (spare != null) {
            spare.overwritten = true;
        }
        float[] x = spare == null || spare.array == null ? new float[dimension] : spare.array;
        point.read(0, dimension, x, 0);
        return new RequestParameters(Parameters.of(x), x, false);
    }

    void onStepEnded() {
        overwritten |= isView;
    }

    /** Whether these copied parameters have the values of a point. */
    boolean equalsPoint(Parameters x, int dimension) {
        for (int from = 0; from < dimension; from += VectorTransfer.BLOCK) {
            int count = Math.min(VectorTransfer.BLOCK, dimension - from);
            if (!Arrays.equals(
                    precision().encode(this, from, count), precision().encode(x, from, count))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void read(long from, int count, float[] into, int at) {
        point.read(from, count, into, at);
    }

    @Override
    public void read(long from, int count, double[] into, int at) {
        point.read(from, count, into, at);
    }

    @Override
    public Precision precision() {
        return point.precision();
    }

    @Override
    public boolean isOverwritten() {
        VarHandle.acquireFence();
        return overwritten;
    }
}
