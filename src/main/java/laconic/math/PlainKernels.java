package laconic.math;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.Arrays;

/** The portable {@link Kernels}: scalar loops over blocks that fit the processor's first cache. */
final class PlainKernels implements Kernels {

    private static final int BLOCK = 1024;

    /** The fewest floats for which a buffer view is faster than single reads. */
    private static final int VIEWED_FROM = 64;

    /** The bits of the double 1.0. */
    private static final long ONE = 0x3FF0000000000000L;

    private static final long GAMMA = SeededRandomness.GAMMA;

    private static final int EXPONENT_UNIT = 1 << 23;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    @Override
    public long put(double factor, double[] x, int from, int count, byte[] bytes, int at) {
        float[] block = block(count);
        long seen = 0;
        for (int done = 0; done < count; done += BLOCK) {
            int n = Math.min(BLOCK, count - done);
            for (int j = 0; j < n; j++) {
                block[j] = (float) (factor * x[from + done + j]);
            }
            seen += scan(block, n);
            put(block, n, bytes, at + 4 * done);
        }
        return seen;
    }

    @Override
    public long put(double[] x, double[] y, int from, int count, byte[] bytes, int at) {
        float[] block = block(count);
        long seen = 0;
        for (int done = 0; done < count; done += BLOCK) {
            int n = Math.min(BLOCK, count - done);
            for (int j = 0; j < n; j++) {
                block[j] = (float) (x[from + done + j] - y[from + done + j]);
            }
            seen += scan(block, n);
            put(block, n, bytes, at + 4 * done);
        }
        return seen;
    }

    @Override
    public long scan(byte[] bytes, int at, int count) {
        float[] block = block(count);
        long seen = 0;
        for (int done = 0; done < count; done += BLOCK) {
            int n = Math.min(BLOCK, count - done);
            get(bytes, at + 4 * done, n, block);
            seen += scan(block, n);
        }
        return seen;
    }

    @Override
    public long add(byte[] bytes, int at, int count, double rate, double[] v, int to) {
        float[] block = block(count);
        for (int done = 0; done < count; done += BLOCK) {
            int n = Math.min(BLOCK, count - done);
            get(bytes, at + 4 * done, n, block);
            for (int j = 0; j < n; j++) {
                v[to + done + j] += rate * block[j];
            }
        }
        return 0;
    }

    @Override
    public void addRounded(double[] z, int from, int count, float[] x, int to) {
        for (int j = 0; j < count; j++) {
            x[to + j] = (float) (x[to + j] + z[from + j]);
        }
    }

    @Override
    public long widen(float[] x, int from, int count, double[] into, int to) {
        int carry = 0;
        for (int j = 0; j < count; j++) {
            carry |= (Float.floatToRawIntBits(x[from + j]) & Integer.MAX_VALUE) + EXPONENT_UNIT;
            into[to + j] = x[from + j];
        }
        return carry >= 0 ? 0 : NOT_FINITE;
    }

    @Override
    public void drain(double[] part, int count, double inverse, double rate, double[] v, int to) {
        for (int j = 0; j < count; j++) {
            v[to + j] += rate * (part[j] * inverse);
            part[j] = 0;
        }
    }

    private static float[] block(int count) {
        return new float[Math.min(count, BLOCK)];
    }

    private static long scan(float[] value, int n) {
        int carry = 0;
        int some = 0;
        for (int j = 0; j < n; j++) {
            int magnitude = Float.floatToRawIntBits(value[j]) & Integer.MAX_VALUE;
            carry |= magnitude + EXPONENT_UNIT;
            some |= magnitude;
        }
        return (some == 0 ? 0 : SOME) + (carry >= 0 ? 0 : NOT_FINITE);
    }

    private static void put(float[] value, int n, byte[] bytes, int at) {
        if (n < VIEWED_FROM) {
            for (int j = 0; j < n; j++) {
                INT.set(bytes, at + 4 * j, Float.floatToRawIntBits(value[j]));
            }
        } else {
            view(bytes, at, n).put(value, 0, n);
        }
    }

    private static void get(byte[] bytes, int at, int n, float[] into) {
        if (n < VIEWED_FROM) {
            for (int j = 0; j < n; j++) {
                into[j] = Float.intBitsToFloat((int) INT.get(bytes, at + 4 * j));
            }
        } else {
            view(bytes, at, n).get(into, 0, n);
        }
    }

    private static FloatBuffer view(byte[] bytes, int at, int n) {
        return ByteBuffer.wrap(bytes, at, 4 * n).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer();
    }

    @Override
    public boolean even(double[] x, int from, int n, double factor, int most, long[] uniform, int[] level, int to) {
        return false;
    }

    @Override
    public int[] reaching(double[] x, int offset, int start, int end, double factor, long key) {
        int[] found = new int[2 * BLOCK];
        int count = 0;
        for (int from = start; from < end; from += BLOCK) {
            found = found.length < count + BLOCK ? Arrays.copyOf(found, 2 * found.length) : found;
            count = reaching(x, offset, from, Math.min(end, from + BLOCK), factor, key, found, count);
        }
        return Arrays.copyOf(found, count);
    }

    /** Skips the hash's last step for most entries: that step leaves the top 31 bits as they are, and these rule out nearly all. */
    private static int reaching(
            double[] x, int offset, int from, int to, double factor, long key, int[] into, int found) {
        int count = found;
        long counter = key + from * GAMMA;
        for (int j = from; j < to; j++) {
            counter += GAMMA;
            long z = (counter ^ counter >>> 30) * SeededRandomness.FIRST;
            z = (z ^ z >>> 27) * SeededRandomness.SECOND;
            double value = Math.abs(x[offset + j]) * factor;
            if (value + Double.longBitsToDouble(z >>> 12 | ONE) >= 2 - 0x1p-30) {
                into[count] = j;
                count += value + SeededRandomness.unit(z ^ z >>> 31) >= 1 ? 1 : 0;
            }
        }
        return count;
    }

    @Override
    public void narrow(double[] z, int from, int count, float[] x, int to) {
        for (int j = 0; j < count; j++) {
            x[to + j] = (float) z[from + j];
        }
    }

    @Override
    public void round(double[] x, int from, int to) {
        for (int j = from; j < to; j++) {
            x[j] = (float) x[j];
        }
    }

    @Override
    public long digest(double[] x, int start, int end) {
        long sum = 0;
        long counter = start * GAMMA;
        for (int j = start; j < end; j++) {
            counter += GAMMA;
            sum += SeededRandomness.mix(Double.doubleToRawLongBits(x[j]) + counter);
        }
        return sum;
    }

    @Override
    public int collect(
            double[] x, int offset, int from, int to, long bound, int[] position, long[] magnitude, int found) {
        int count = found;
        for (int j = from; j < to; j++) {
            long key = Double.doubleToRawLongBits(x[offset + j]) & Long.MAX_VALUE;
            if (key >= bound) {
                if (count == position.length) {
                    return -1;
                }
                position[count] = j;
                magnitude[count++] = key;
            }
        }
        return count;
    }
}
