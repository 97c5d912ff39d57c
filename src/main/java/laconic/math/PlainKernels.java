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

    @Override
    public void addSigns(int[] below, int[] zero, int from, int count, long step, double[] v, int to) {
        // −0 changes nothing, not even another −0.
        double[] term = {Double.longBitsToDouble(step), Double.longBitsToDouble(step ^ Long.MIN_VALUE), -0.0};
        for (int w = 0; w < count; w++) {
            int signs = below[from + w];
            int zeros = zero[from + w];
            int start = to + w * Integer.SIZE;
            if (zeros == 0) {
                for (int b = 0; b < Integer.SIZE; b++, signs >>>= 1) {
                    v[start + b] += term[signs & 1];
                }
            } else {
                for (int b = 0; b < Integer.SIZE; b++, signs >>>= 1, zeros >>>= 1) {
                    v[start + b] += term[(signs & 1) + (zeros & 1)];
                }
            }
        }
    }

    @Override
    public void addSigns(byte[] below, int at, float step, float[] v, int to) {
        float[] term = {step, -step};
        for (int k = 0; k < SIGNS / Byte.SIZE; k++) {
            int signs = below[at + k];
            for (int b = 0; b < Byte.SIZE; b++) {
                v[to + k * Byte.SIZE + b] += term[signs >> b & 1];
            }
        }
    }

    /** Subtracting 1 from the bits of a double flips its sign bit only if it is ±0. So two words of sign bits also give the zeros. */
    @Override
    public void signs(double[] x, int from, int first, int count, int[] below, int[] zero, double[] sums) {
        double s0 = sums[0];
        double s1 = sums[1];
        double s2 = sums[2];
        double s3 = sums[3];
        for (int w = first; w < first + count; w++) {
            int start = from + w * Integer.SIZE;
            long signs = 0;
            long less = 0;
            for (int j = start; j < start + Integer.SIZE; j += 4) {
                s0 += Math.abs(x[j]);
                s1 += Math.abs(x[j + 1]);
                s2 += Math.abs(x[j + 2]);
                s3 += Math.abs(x[j + 3]);
                long a = Double.doubleToRawLongBits(x[j]);
                long b = Double.doubleToRawLongBits(x[j + 1]);
                long c = Double.doubleToRawLongBits(x[j + 2]);
                long d = Double.doubleToRawLongBits(x[j + 3]);
                signs = append(signs, a, b, c, d);
                less = append(less, a - 1, b - 1, c - 1, d - 1);
            }
            below[w] = Integer.reverse((int) (signs | less));
            zero[w] = Integer.reverse((int) (signs ^ less));
        }
        sums[0] = s0;
        sums[1] = s1;
        sums[2] = s2;
        sums[3] = s3;
    }

    /** Shifts four sign bits into a word from below. */
    private static long append(long word, long a, long b, long c, long d) {
        return (((word * 2 + (a >>> 63)) * 2 + (b >>> 63)) * 2 + (c >>> 63)) * 2 + (d >>> 63);
    }

    @Override
    public void project(double[] matrix, int at, int stride, double[] x, int from, int count, double[] sums, int to) {
        for (int k = 0; k < PROJECTED; k++) {
            addProducts(matrix, at + k * stride, x, from, count, sums, to + k * LANES);
        }
        addProducts(x, from, x, from, count, sums, to + PROJECTED * LANES);
    }

    private static void addProducts(double[] a, int at, double[] x, int from, int count, double[] sums, int to) {
        int whole = count - count % LANES;
        double s0 = sums[to];
        double s1 = sums[to + 1];
        double s2 = sums[to + 2];
        double s3 = sums[to + 3];
        for (int j = 0; j < whole; j += LANES) {
            s0 += a[at + j] * x[from + j];
            s1 += a[at + j + 1] * x[from + j + 1];
            s2 += a[at + j + 2] * x[from + j + 2];
            s3 += a[at + j + 3] * x[from + j + 3];
        }
        sums[to] = s0;
        sums[to + 1] = s1;
        sums[to + 2] = s2;
        sums[to + 3] = s3;
        for (int j = whole; j < count; j++) {
            sums[to + j - whole] += a[at + j] * x[from + j];
        }
    }

    @Override
    public void combine(
            double[] matrix, int at, int stride, double[] weights, int first, int gap, int count, double[] v, int to) {
        for (int k = 0; k < RANK; k += 4) {
            double w0 = weights[first + k * gap];
            double w1 = weights[first + (k + 1) * gap];
            double w2 = weights[first + (k + 2) * gap];
            double w3 = weights[first + (k + 3) * gap];
            int row = at + k * stride;
            for (int j = 0; j < count; j++) {
                v[to + j] += w0 * matrix[row + j]
                        + w1 * matrix[row + stride + j]
                        + w2 * matrix[row + 2 * stride + j]
                        + w3 * matrix[row + 3 * stride + j];
            }
        }
    }

    @Override
    public void addUnlessZero(
            double[] matrix,
            int at,
            int stride,
            double[] weights,
            int first,
            double rate,
            double[] x,
            int from,
            int count,
            double[] v,
            int to) {
        for (int j = 0; j < count; j++) {
            if (x[from + j] != 0) {
                double sum = rate * x[from + j];
                for (int k = 0; k < RANK; k += 2) {
                    sum += weights[first + k] * matrix[at + k * stride + j]
                            + weights[first + k + 1] * matrix[at + (k + 1) * stride + j];
                }
                v[to + j] += sum;
            }
        }
    }

    @Override
    public double drainSquares(double[] x, int from, int count, double[] v) {
        int whole = count - count % LANES;
        double[] sums = new double[LANES];
        addProducts(x, from, x, from, whole, sums, 0);
        double rest = 0;
        for (int j = from + whole; j < from + count; j++) {
            rest += x[j] * x[j];
        }
        for (int j = from; j < from + count; j++) {
            v[j] += x[j];
            x[j] = 0;
        }
        return sums[0] + sums[1] + sums[2] + sums[3] + rest;
    }

    @Override
    public boolean exceeds(double[] x, int from, int count, double bound) {
        for (int j = from; j < from + count; j++) {
            if (Math.abs(x[j]) > bound) {
                return true;
            }
        }
        return false;
    }
}
