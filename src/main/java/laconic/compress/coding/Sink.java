package laconic.compress.coding;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import laconic.math.Float32Summary;
import laconic.math.FloatSignKernels;
import laconic.math.Kernels;
import laconic.math.SignKernels;

/**
 * A growing output buffer for the wire format: writes little-endian numbers, minimal varints, and bits from the lowest up. Reused from
 * message to message.
 */
public final class Sink {

    static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private static final int FIRST_BYTES = 64;

    private byte[] bytes = new byte[FIRST_BYTES];
    private int position;
    private long pending;
    private int pendingBits;

    /** Bytes written so far. */
    public int position() {
        return position;
    }

    /** Forgets what was written from {@code position} on. */
    public void rewind(int position) {
        this.position = position;
        pending = 0;
        pendingBits = 0;
    }

    /** The bytes written. A full buffer is handed over without a copy, and a new buffer replaces it. */
    public byte[] toBytes() {
        if (position < bytes.length) {
            return Arrays.copyOf(bytes, position);
        }
        byte[] full = bytes;
        bytes = new byte[FIRST_BYTES];
        position = 0;
        return full;
    }

    /** Makes room for exactly {@code count} more bytes, the last ones of a message, so that {@link #toBytes} need not copy. */
    public void last(int count) {
        int needed = Math.addExact(position, count);
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, needed);
        }
    }

    /** The buffer, with room for {@code count} more bytes behind {@link #position}. */
    byte[] reserve(int count) {
        int needed = Math.addExact(position, count);
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, (int) Math.min(Integer.MAX_VALUE - 8, Math.max(needed, 2L * bytes.length)));
        }
        return bytes;
    }

    /** One byte, the low eight bits of {@code value}. */
    public void u8(int value) {
        reserve(1)[position++] = (byte) value;
    }

    /** An unsigned number, seven bits a byte from the lowest up, in the fewest bytes. */
    public void varint(int value) {
        int rest = value;
        while (rest >>> 7 != 0) {
            u8(rest | 0x80);
            rest >>>= 7;
        }
        u8(rest);
    }

    /** A signed number, as the varint of 0, -1, 1, -2, 2, … */
    public void zigzag(int value) {
        varint(value << 1 ^ value >> 31);
    }

    public void float32(float value) {
        INT.set(reserve(4), position, Float.floatToRawIntBits(value));
        position += 4;
    }

    public void float64(double value) {
        LONG.set(reserve(8), position, Double.doubleToRawLongBits(value));
        position += 8;
    }

    /** The first {@code count} words, four bytes each. */
    public void ints(int[] words, int count) {
        byte[] into = reserve(4 * count);
        for (int w = 0; w < count; w++) {
            INT.set(into, position + 4 * w, words[w]);
        }
        position += 4 * count;
    }

    /** The first {@code count} bits of some words, and zeros up to the end of a byte. */
    public void mask(int[] words, int count) {
        ints(words, count / Integer.SIZE);
        if (count % Integer.SIZE > 0) {
            bits(words[count / Integer.SIZE] & (1 << count) - 1, count % Integer.SIZE);
            align();
        }
    }

    /** Adds ± a step to a block of v, by the mask that was written last. */
    public void addLastSigns(FloatSignKernels kernels, float step, float[] v, int to) {
        kernels.addSigns(bytes, position - SignKernels.SIGNS / Byte.SIZE, step, v, to);
    }

    /** The bytes that another sink has. */
    public void append(Sink other) {
        System.arraycopy(other.bytes, 0, reserve(other.position), position, other.position);
        position += other.position;
    }

    /** Writes factor · x_j as {@link #float32} for {@code count} numbers. */
    public Float32Summary floats(double factor, double[] x, int from, int count) {
        last(Math.multiplyExact(4, count));
        int start = position;
        position += 4 * count;
        return new Float32Summary(
                Kernels.over(count, (kernels, j, n) -> kernels.put(factor, x, from + j, n, bytes, start + 4 * j)));
    }

    /** Writes all entries of x − y as {@link #float32}. */
    public Float32Summary floats(double[] x, double[] y) {
        last(Math.multiplyExact(4, x.length));
        int start = position;
        position += 4 * x.length;
        return new Float32Summary(
                Kernels.over(x.length, (kernels, j, n) -> kernels.put(x, y, j, n, bytes, start + 4 * j)));
    }

    /** Moves the position past {@code count} bytes that were written directly into the buffer. */
    public void skip(int count) {
        position += count;
    }

    /** The {@code count} ≤ 32 low bits of {@code value}; the bits above them are zero. {@link #align} ends a run of bits. */
    public void bits(int value, int count) {
        pending |= (value & 0xFFFFFFFFL) << pendingBits;
        pendingBits += count;
        if (pendingBits >= 32) {
            INT.set(reserve(4), position, (int) pending);
            position += 4;
            pending >>>= 32;
            pendingBits -= 32;
        }
    }

    /** {@code zeros} ≥ 0 zero bits and a one. */
    public void unary(int zeros) {
        int rest = zeros;
        while (rest >= 32) {
            bits(0, 32);
            rest -= 32;
        }
        bits(1 << rest, rest + 1);
    }

    /** n Rice codes: of each value ≥ 0 the quotient by 2^r in unary, then r ≤ 31 low bits; without a branch on whether a word is full. */
    void rice(int r, int[] value, int n) {
        byte[] bytes = reserve(4 * n + 4);
        int at = position;
        long word = pending;
        int filled = pendingBits;
        for (int i = 0; i < n; i++) {
            int quotient = value[i] >>> r;
            long rest = value[i] & (1L << r) - 1;
            if (quotient + r >= 32) {
                position = at;
                pending = word;
                pendingBits = filled;
                unary(quotient);
                bits((int) rest, r);
                bytes = reserve(4 * (n - i));
                at = position;
                word = pending;
                filled = pendingBits;
                continue;
            }
            word |= (1L << quotient | rest << quotient + 1) << filled;
            filled += quotient + 1 + r;
            INT.set(bytes, at, (int) word);
            at += (filled & 32) >>> 3;
            word >>>= filled & 32;
            filled &= 31;
        }
        position = at;
        pending = word;
        pendingBits = filled;
    }

    /** A number ≥ 1 in Elias' γ code: its length less one in unary, then its bits below the leading one. */
    public void gamma(int value) {
        int length = 31 - Integer.numberOfLeadingZeros(value);
        unary(length);
        bits(value ^ 1 << length, length);
    }

    /** Fills the last byte of a run of bits with zeros. */
    public void align() {
        reserve(4);
        while (pendingBits > 0) {
            bytes[position++] = (byte) pending;
            pending >>>= 8;
            pendingBits -= 8;
        }
        pending = 0;
        pendingBits = 0;
    }
}
